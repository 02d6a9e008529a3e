// Package sharedconn helps the drivers that implement driver.ConnectionSharer.
package sharedconn

import (
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
)

const maxConnections = 10_000

// Option is the declaration of driver.OptionConnections.
var Option = driver.Option{
	Name: driver.OptionConnections, Type: driver.Int, Default: "0",
	Help: "number of connections shared by all threads; 0: one connection per thread",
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
	}
	return nil
}
