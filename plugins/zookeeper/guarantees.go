package zookeeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

var features = driver.Features{
	EphemeralKeys:  driver.BuiltIn,
	SequentialKeys: driver.BuiltIn,
	Watches:        driver.BuiltIn,
	CompareAndSet:  driver.BuiltIn,
	Transactions:   driver.BuiltIn,  // multi
	Locks:          driver.ByDriver, // a recipe on ephemeral sequential znodes
	Sessions:       driver.BuiltIn,
	StrongestReads: driver.Sequential, // sync is not a quorum read
	DefaultReads:   driver.Sequential,
}

func (zookeeper) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{
		Durability: driver.DurableFsync, HeldBy: driver.Majority, Reads: setup.Reads, Connections: 1, TLS: clustertls.Enabled(setup),
		// A one-shot watch sees only the latest state when it is set again, not the
		// intermediate changes.
		WatchCoalesces: true,
		ClientLibrary:  libraryName(),
		Features:       features,
	}
	err := cmp.Or(
		checkAddresses(setup),
		setup.CheckEndpoints(2181),
		setup.CheckExternal(name),
		clustertls.Check(name, setup),
		checkConfig(setup),
		setup.CheckQuorum(name),
		setup.CheckReads(name, driver.Linearizable, driver.Sequential),
	)
	if err != nil {
		return g, err
	}
	// A connection is one ZooKeeper session, so ephemeral znodes would outlive the thread that owns them.
	err = sharedconn.Declare(&g, setup, name, driver.CapabilityCreateEphemeral, driver.CapabilityEphemeralSequential, driver.CapabilityAbandon)
	if err != nil {
		return g, err
	}
	timeout, tick := setup.Duration(driver.OptionSessionTimeout), setup.Duration("tick-time")
	shortest := time.Duration(configInt(setup, "minSessionTimeout", int(2*tick.Milliseconds()))) * time.Millisecond
	longest := time.Duration(configInt(setup, "maxSessionTimeout", int(longestSession(setup).Milliseconds()))) * time.Millisecond
	outOfBounds := timeout < shortest || timeout > longest
	customBounds := shortest != 2*tick || longest != longestSession(setup)
	switch {
	case tick < 100*time.Millisecond:
		return g, errors.New("zookeeper.tick-time should be at least 100ms")
	case outOfBounds && customBounds && tick%time.Millisecond == 0: // a fractional tick gets its own error below
		return g, fmt.Errorf("zookeeper.session-timeout should be between %v and %v (minSessionTimeout, maxSessionTimeout)", shortest, longest)
	case !setup.External && timeout < shortest:
		return g, fmt.Errorf("zookeeper.session-timeout should be at least twice zookeeper.tick-time (%v), the least that the servers allow", tick)
	case setup.Int("snap-count") < 2 || setup.Int("snap-count") > math.MaxInt32:
		return g, fmt.Errorf("zookeeper.snap-count should be at least 2 and at most %d", math.MaxInt32)
	case setup.Duration("flush-delay") < 0:
		return g, errors.New("zookeeper.flush-delay should not be negative")
	}
	for _, option := range []string{"tick-time", "flush-delay", driver.OptionSessionTimeout} {
		if d := setup.Duration(option); d%time.Millisecond != 0 || d > maxDuration {
			return g, fmt.Errorf("zookeeper.%s should be whole milliseconds and at most %v", option, maxDuration)
		}
	}
	if serverbinary.NeededHere(setup) {
		if _, _, err := findInstallation(setup); err != nil {
			return g, err
		}
	}
	alone := setup.Nodes == 1
	if setup.External {
		s, err := newStore(setup)
		if err == nil {
			alone, err = s.inspect(ctx, &g)
		}
		if err != nil {
			return g, err
		}
	} else {
		g.Durability, g.Notes = deployedDurability(setup)
		g.Notes = append(g.Notes, javaNotes(ctx, setup)...)
		g.Heap = deployedHeap(setup)
		if err := declareSettings(&g, setup); err != nil {
			return g, err
		}
	}
	if !setup.External && !alone {
		ticks := configInt(setup, "syncLimit", syncLimit)
		g.FailureDetection = failureDetection(ticks, tick)
		g.FailureDetectionOption = "tick-time"
		g.FailureTimeout = time.Duration(ticks) * tick
	}
	g.LargestValue = largestValue(setup)
	if setup.Reads == driver.Linearizable {
		g.Notes = append(g.Notes, driver.NoteSyncedReads)
	}
	if setup.Reads == driver.Linearizable && !alone {
		// docs/stores/zookeeper.md explains this weaker guarantee.
		g.Reads = driver.Sequential
		g.Notes = append(g.Notes, "reads are not declared linearizable: on the leader, a sync does not wait for writes that a follower has just acknowledged",
			"--reads sequential gives the same guarantee with one request")
	}
	if setup.Reads == driver.Sequential {
		g.Notes = append(g.Notes, "each read is one request, without a sync")
	}
	return g, nil
}

// failureDetection describes how long followers wait for an unresponsive leader.
func failureDetection(ticks int, tick time.Duration) string {
	return fmt.Sprintf("sync limit %v (%d ticks of %v)", time.Duration(ticks)*tick, ticks, tick)
}

// maxDuration limits the duration options. Servers store some of them as 32-bit
// milliseconds and add several together.
const maxDuration = 24 * time.Hour
