package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clientlibrary"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

const (
	maxQuota    = 1 << 20 // in GiB; larger than any disk, but does not overflow when converted to bytes
	maxElection = 50 * time.Second
)

var features = driver.Features{
	EphemeralKeys:  driver.BuiltIn,  // leases
	SequentialKeys: driver.ByDriver, // a counter key and a retry loop
	Watches:        driver.BuiltIn,
	CompareAndSet:  driver.BuiltIn,
	Transactions:   driver.BuiltIn,
	Locks:          driver.BuiltIn, // the Lock service
	Sessions:       driver.ByDriver,
	StrongestReads: driver.Linearizable,
	DefaultReads:   driver.Linearizable,
}

func (etcd) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{Durability: driver.DurableFsync, HeldBy: driver.Majority, Reads: setup.Reads, Connections: 1, TLS: clustertls.Enabled(setup)}
	err := cmp.Or(
		setup.CheckEndpoints(2379),
		checkSchemes(setup.Endpoints),
		setup.CheckExternal(name),
		clustertls.Check(name, setup),
		checkVariables(setup),
		setup.CheckQuorum(name),
		setup.CheckReads(name, driver.Linearizable, driver.Sequential),
	)
	if err != nil {
		return g, err
	}
	switch {
	case setup.Duration("heartbeat") < 10*time.Millisecond || setup.Duration("election") < 5*setup.Duration("heartbeat"):
		return g, errors.New("etcd.heartbeat should be at least 10ms, and etcd.election at least five times etcd.heartbeat")
	case setup.Duration("heartbeat")%time.Millisecond != 0 || setup.Duration("election")%time.Millisecond != 0:
		return g, errors.New("etcd.heartbeat and etcd.election should be whole milliseconds")
	case setup.Duration("election") > maxElection:
		return g, fmt.Errorf("etcd.election should be at most %v, the longest election timeout that etcd accepts", maxElection)
	case setup.Int("quota") < 1 || setup.Int("quota") > maxQuota:
		return g, fmt.Errorf("etcd.quota should be at least 1 and at most %d", maxQuota)
	case setup.Duration(driver.OptionSessionTimeout) < 2*time.Second:
		return g, errors.New("etcd.session-timeout should be at least 2s, the shortest lease that etcd grants")
	}
	g.ClientLibrary = libraryName()
	g.Features = features
	g.NativeLocks = driver.LocksStored
	g.LockTimer = watchResyncPeriod
	err = cmp.Or(sharedconn.Declare(&g, setup, name), clientlibrary.CheckSetting(setup, name, optionKeepAlive, shortestKeepAlive))
	if err != nil {
		return g, err
	}
	if serverbinary.NeededHere(setup) {
		if _, err := setup.Server(name, "binary", commandServer); err != nil {
			return g, err
		}
	}
	if err := checkFlags(ctx, setup); err != nil {
		return g, err
	}
	var note string
	limits := deployedLimits(setup)
	if setup.External {
		limits, err = inspect(ctx, setup)
		if err != nil {
			return g, err
		}
		g.Durability, note = externalDurability(ctx, setup)
	} else {
		if err := declareSettings(&g, setup); err != nil {
			return g, err
		}
		g.Durability, note = deployedDurability(setup)
		if setup.Nodes > 1 {
			g.FailureDetection = "election timeout " + setup.Duration("election").String()
			g.FailureDetectionOption = "election"
			g.FailureTimeout = setup.Duration("election")
		}
	}
	g.LargestValue = max(1, intSetting(setup, "max-request-bytes", defaultRequestBytes)-requestOverhead)
	g.LargestTransaction = intSetting(setup, "max-txn-ops", limits.transaction)
	granted := time.Duration(max(limits.lease, leaseSeconds(setup))) * time.Second
	if granted != setup.Duration(driver.OptionSessionTimeout) {
		g.SessionTimeout = granted
	}
	if limits.lease > leaseSeconds(setup) {
		g.Notes = append(g.Notes, fmt.Sprintf("the servers grant no lease shorter than %ds, so ephemeral keys outlive etcd.session-timeout", limits.lease))
	}
	if note != "" {
		g.Notes = append(g.Notes, note)
	}
	if setup.Reads == driver.Sequential {
		g.Notes = append(g.Notes, "after a failover, a session may read older data than it has already seen")
	}
	return g, nil
}

func checkSchemes(endpoints []string) error {
	for _, endpoint := range endpoints {
		if scheme, _, ok := strings.Cut(endpoint, "://"); ok && !slices.Contains([]string{"http", "https", "unix", "unixs"}, scheme) {
			return fmt.Errorf("endpoint %s has an unsupported scheme: use http, https, unix or unixs", endpoint)
		}
	}
	return nil
}
