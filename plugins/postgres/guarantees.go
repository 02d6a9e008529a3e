package postgres

import (
	"cmp"
	"context"
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

var features = driver.Features{
	EphemeralKeys:  driver.ByDriver, // rows with a lease that the driver renews
	SequentialKeys: driver.ByDriver, // a counter row
	Watches:        driver.ByDriver, // LISTEN and NOTIFY carry the events, but the writers must send them
	CompareAndSet:  driver.BuiltIn,
	Transactions:   driver.BuiltIn,
	Locks:          driver.BuiltIn, // advisory locks
	Sessions:       driver.ByDriver,
	StrongestReads: driver.Sequential, // a deposed primary goes on answering
	DefaultReads:   driver.Sequential,
}

// Guarantees leaves FailureDetection empty, because PostgreSQL itself never promotes a standby.
func (postgres) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{Durability: driver.NotKnown, HeldBy: driver.NotKnown, Features: features, Ineffective: map[string]string{}}
	setup, err := withURLOptions(setup)
	if err != nil {
		return g, err
	}
	err = cmp.Or(
		setup.CheckExternal(name),
		checkDatabase(setup),
		checkTLS(setup),
		serverConfig.Check(setup),
		checkIsolation(setup),
		setup.CheckReads(name, driver.ReadConsistencies...),
		declareClient(&g, setup),
	)
	if err != nil {
		return g, err
	}
	if setup.External {
		err = declareExisting(ctx, &g, setup)
	} else {
		err = declareDeployed(&g, setup)
	}
	return g, err
}

// declareDeployed checks that the servers can be deployed, and declares the guarantees of their settings.
func declareDeployed(g *driver.Guarantees, setup driver.Setup) error {
	if setup.Nodes > maxNodes {
		return fmt.Errorf("%s runs on 1 to %d nodes, not %d", name, maxNodes, setup.Nodes)
	}
	_, err := findServer(setup)
	if err != nil && serverbinary.NeededHere(setup) {
		return err
	}
	writes := durabilityOf(plannedSettings(setup), setup.Nodes)
	g.Durability, g.Window = writes.Durability, writes.Window
	g.HeldBy = writes.HeldBy
	g.Notes = append(g.Notes, writes.Notes...)
	g.NoFailover = setup.Nodes > 1
	return declareVariables(g, setup)
}
