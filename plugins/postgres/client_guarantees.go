package postgres

import (
	"errors"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clientlibrary"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

// readsStandbys reports whether sessions have a second connection, to a standby, for their reads.
func readsStandbys(setup driver.Setup) bool { return setup.Reads == driver.Stale && setup.Nodes > 1 }

// declareClient validates the sessions' options, and declares the guarantees that follow from how sessions
// work. In addition to its sessions' connections, each open store has one to the primary.
func declareClient(g *driver.Guarantees, setup driver.Setup) error {
	if setup.Duration(driver.OptionSessionTimeout) < time.Second {
		return errors.New("postgres.session-timeout should be at least 1s")
	}
	// The primary answers without a quorum check, like another store's leader in a sequential mode. Such
	// reads are also linearizable, but only as long as nothing promotes a standby.
	g.Reads = setup.Reads
	g.Connections = 1
	g.WatchConnections = 1
	if readsStandbys(setup) {
		g.Connections = 2
	}
	g.NativeLocks = driver.LocksInMemory
	g.ClientLibrary = clientlibrary.Name("pgx", "github.com/jackc/pgx/v5")
	// Advisory locks are re-entrant, so they would not exclude the other sessions of a connection.
	if setup.Option(locksOption.Name) == storedLocks || setup.Int(driver.OptionConnections) > 0 {
		g.Lacks = append(g.Lacks, lockCapabilities...)
	}
	if setup.Option(locksOption.Name) == advisoryLocks && setup.Int(driver.OptionConnections) > 0 {
		g.Ineffective[locksOption.Name] = "shared connections always use stored locks, because advisory locks are re-entrant"
	}
	return sharedconn.Declare(g, setup, name)
}
