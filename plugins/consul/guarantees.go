package consul

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

const (
	// maxSteps is the maximum number of operations in a transaction. Each key needs two.
	maxSteps = 64
	// largestRequest is the default of kv_max_value_size and txn_max_req_len.
	largestRequest = 512 << 10
)

// valueWithin returns the largest value that fits in a request of the given size.
// Transactions encode values as base64 inside JSON.
func valueWithin(request int) int { return request/4*3 - request/32 }

var features = driver.Features{
	EphemeralKeys:  driver.BuiltIn,  // sessions with the behavior delete
	SequentialKeys: driver.ByDriver, // a counter key and a retry loop
	Watches:        driver.BuiltIn,  // blocking queries
	CompareAndSet:  driver.BuiltIn,
	Transactions:   driver.BuiltIn,
	Locks:          driver.BuiltIn, // acquire and release
	Sessions:       driver.ByDriver,
	StrongestReads: driver.Linearizable,
	DefaultReads:   driver.Sequential, // the leader answers without a quorum check
}

func (consul) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{
		Durability: driver.DurableFsync, HeldBy: driver.Majority, Reads: setup.Reads, Connections: 1,
		LeaseConnections: 1, WatchConnections: 1,
		WatchCoalesces: true, LargestValue: valueWithin(largestRequest), LargestTransaction: maxSteps / 2,
		Features: features, NativeLocks: driver.LocksStored,
	}
	_, invalidAccess := newStore(setup)
	err := cmp.Or(
		checkSchemes(setup),
		setup.CheckEndpoints(8500),
		invalidAccess,
		serverConfig.Check(setup),
		setup.CheckQuorum(name),
		setup.CheckReads(name, driver.Linearizable, driver.Sequential, driver.Stale),
	)
	if err != nil {
		return g, err
	}
	const minTimeout = 2 * time.Second
	switch timeout := setup.Duration(driver.OptionSessionTimeout); {
	case timeout < minTimeout, timeout > 2*maxTTL:
		return g, fmt.Errorf("consul.session-timeout should be at least %v and at most %v", minTimeout, 2*maxTTL)
	case setup.Duration(driver.OptionLockDelay) < 0, setup.Duration(driver.OptionLockDelay) > maxLockDelay:
		return g, fmt.Errorf("consul.lock-delay should be at least 0s and at most %v", maxLockDelay)
	case setup.Int(optionMultiplier) < 1 || setup.Int(optionMultiplier) > 10:
		return g, errors.New("consul.raft-multiplier should be at least 1 and at most 10")
	}
	if setup.Reads == driver.Sequential {
		g.Notes = append(g.Notes, "the leader serves reads without confirming its leadership, "+
			"so after a failover a session may briefly read older data than it has already seen")
	}
	if setup.External {
		err = inspect(ctx, setup, &g)
		return g, err
	}
	g.LargestValue = max(1, valueWithin(min(requestLimit(setup, "limits.kv_max_value_size"), requestLimit(setup, "limits.txn_max_req_len"))))
	if setup.Nodes > 1 {
		g.FailureDetection = fmt.Sprintf("heartbeat timeout %ds", setup.Int(optionMultiplier))
		g.FailureDetectionOption = optionMultiplier
		g.FailureTimeout = time.Duration(setup.Int(optionMultiplier)) * time.Second
	}
	if serverbinary.NeededHere(setup) {
		_, err = server(setup)
	}
	return g, err
}

func checkSchemes(setup driver.Setup) error {
	for _, endpoint := range setup.Endpoints {
		if scheme, _, ok := strings.Cut(endpoint, "://"); ok && scheme != "http" && scheme != "https" {
			return fmt.Errorf("endpoint %s has the scheme %s: write host:port, optionally after http:// or https://", endpoint, scheme)
		}
	}
	return nil
}
