package teststores

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/memory"
)

// sized is a driver that accepts one cluster size, and says so only when it is asked about a setup.
type sized struct {
	driver.Driver
	name  string
	nodes int
}

// NewSized returns a memory store that accepts only the given number of nodes.
func NewSized(name string, nodes int) driver.Driver { return sized{memory.Driver(), name, nodes} }

func (s sized) Info() driver.Info {
	info := s.Driver.Info()
	info.Name = s.name
	info.MaxNodes = 0
	info.Options = nil
	return info
}

func (s sized) inner(setup driver.Setup) driver.Setup {
	setup.Nodes, setup.Options = 1, map[string]string{"delay": "0s"}
	return setup
}

func (s sized) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	if setup.Nodes != s.nodes {
		return driver.Guarantees{}, fmt.Errorf("%s runs on %d, not %d", s.name, s.nodes, setup.Nodes)
	}
	return s.Driver.Guarantees(ctx, s.inner(setup))
}

func (s sized) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	return s.Driver.Open(ctx, s.inner(setup))
}
