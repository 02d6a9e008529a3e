// Package sharedconn helps the drivers that implement driver.ConnectionSharer.
package sharedconn

import (
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
)

const maxConnections = 10_000

// Option declares driver.OptionConnections. `byDefault` must never change, because a history would take a new default
// for a change of the setup. It is "" in a driver that was first released without the option.
func Option(byDefault string) driver.Option {
	return driver.Option{
		Name: driver.OptionConnections, Type: driver.Int, Default: byDefault,
		Help: "number of connections shared by all threads; 0, the default: one connection per thread",
	}
}

// Declare validates the option. If sessions share connections, it states so in g, and adds the
// capabilities that they then lack.
func Declare(g *driver.Guarantees, setup driver.Setup, store string, lacks ...driver.Capability) error {
	n := setup.Int(driver.OptionConnections)
	if n < 0 || n > maxConnections {
		return fmt.Errorf("%s.connections should be between 0 (one per thread) and %d", store, maxConnections)
	}
	if n > 0 {
		g.Connections = 0
		g.SharedConnections = n
		g.Lacks = append(g.Lacks, lacks...)
		g.Lacks = append(g.Lacks, driver.CapabilitySilence) // the other sessions need the connection
	}
	return nil
}
