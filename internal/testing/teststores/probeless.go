package teststores

import (
	"context"
	"os"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

// Probeless is a driver whose nodes have no leader probe.
type Probeless struct {
	drivertest.Provisioned
	driver.LeaderFinder
}

// WithoutProbes removes the leader probes of a driver, which must be a [driver.LeaderFinder].
func WithoutProbes(d driver.Driver) Probeless {
	provision := func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for i := range nodes {
			nodes[i].Leads = driver.Probe{}
		}
		return nodes, err
	}
	return Probeless{drivertest.Provisioned{Driver: d, By: provision}, d.(driver.LeaderFinder)}
}

// ProbelessIfAsked removes a driver's leader probes if the variable FINDER is set. Its value says what
// remains: the driver's own LeaderFinder, a wrong one, or none.
func ProbelessIfAsked(d driver.Driver) driver.Driver {
	switch os.Getenv("FINDER") {
	case "own":
		return WithoutProbes(d)
	case "wrong":
		return Probeless{WithoutProbes(d).Provisioned, wrongFinder{}}
	case "none":
		return WithoutProbes(d).Provisioned
	}
	return d
}

type wrongFinder struct{}

func (wrongFinder) Leader(_ context.Context, setup driver.Setup) (int, error) {
	return len(setup.Endpoints), nil
}
