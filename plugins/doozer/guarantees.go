package doozer

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

var features = driver.Features{
	SequentialKeys: driver.ByDriver, // the revision of a write to a counter file
	Watches:        driver.BuiltIn,
	CompareAndSet:  driver.BuiltIn,
	Sessions:       driver.ByDriver,
	StrongestReads: driver.Sequential,
	DefaultReads:   driver.Sequential,
}

func (doozer) Guarantees(_ context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{
		Durability: driver.DurableMemory, HeldBy: driver.Majority, Reads: driver.Sequential,
		Connections: 1, LargestValue: largestValue, Features: features,
		Notes: []string{"set and delete each take two requests, a read and a write, and do not detect a concurrent delete between them"},
	}
	if setup.Nodes > 1 {
		g.Notes = append(g.Notes, "a server serves reads from its own replica, which may be stale")
		if !setup.External {
			g.FailureDetection = "no leader, fill delay 100ms" // doozerd's default
		}
	}
	err := cmp.Or(checkSchemes(setup), setup.CheckEndpoints(8046), setup.CheckQuorum(name), setup.CheckReads(name, driver.Linearizable, driver.Sequential))
	if err == nil && serverbinary.NeededHere(setup) {
		_, err = server(setup)
	}
	return g, err
}

func checkSchemes(setup driver.Setup) error {
	for _, endpoint := range setup.Endpoints {
		if strings.Contains(endpoint, "://") || strings.HasPrefix(endpoint, "doozer:?") { // such a URI may contain a secret
			return errors.New("an endpoint has a scheme: write host:port")
		}
	}
	return nil
}
