package cli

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

func newSized(name string, nodes int) driver.Driver { return sized{memory.Driver(), name, nodes} }

func (d sized) Info() driver.Info {
	info := d.Driver.Info()
	info.Name, info.MaxNodes, info.Options = d.name, 0, nil
	return info
}

func (d sized) inner(setup driver.Setup) driver.Setup {
	setup.Nodes, setup.Options = 1, map[string]string{"delay": "0s"}
	return setup
}

func (d sized) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	if setup.Nodes != d.nodes {
		return driver.Guarantees{}, fmt.Errorf("%s runs on %d, not %d", d.name, d.nodes, setup.Nodes)
	}
	return d.Driver.Guarantees(ctx, d.inner(setup))
}

func (d sized) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	return d.Driver.Open(ctx, d.inner(setup))
}
