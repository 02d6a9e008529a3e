package raftembed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/raftembed/internal/raftstore"
)

var features = driver.Features{
	EphemeralKeys:  driver.BuiltIn,
	SequentialKeys: driver.BuiltIn,
	Watches:        driver.BuiltIn,
	CompareAndSet:  driver.BuiltIn,
	Transactions:   driver.BuiltIn,
	Locks:          driver.ByDriver,
	Sessions:       driver.ByDriver,
	StrongestReads: driver.Linearizable,
	DefaultReads:   driver.Linearizable,
}

func (*raftembed) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{Durability: driver.DurableFsync, HeldBy: driver.Majority, Reads: setup.Reads, Features: features}
	err := cmp.Or(setup.CheckEndpoints(7000), setup.CheckQuorum("raftembed"), setup.CheckReads("raftembed", driver.Linearizable, driver.Sequential))
	if err != nil {
		return g, err
	}
	switch {
	case setup.Duration("heartbeat") < 10*time.Millisecond || setup.Duration("election") < setup.Duration("heartbeat"):
		return g, errors.New("raftembed.heartbeat should be at least 10ms, and raftembed.election at least raftembed.heartbeat")
	case setup.Int("snapshot-threshold") < 1:
		return g, errors.New("raftembed.snapshot-threshold should be at least 1")
	case setup.Duration(driver.OptionSessionTimeout) < time.Second:
		return g, errors.New("raftembed.session-timeout should be at least 1s")
	}
	for _, endpoint := range setup.Endpoints {
		if strings.Contains(endpoint, "://") { // a URL may contain a password
			return g, errors.New("an endpoint has a scheme: raftembed takes host:port")
		}
	}
	if !setup.External && setup.Nodes > 1 {
		g.FailureDetection = "heartbeat timeout " + setup.Duration("heartbeat").String()
		g.FailureDetectionOption = "heartbeat"
		g.FailureTimeout = setup.Duration("heartbeat")
	}
	if !setup.Bool("sync") {
		g.Durability = driver.DurableMemory
	} else if setup.External {
		client := raftstore.Client{Endpoints: setup.Endpoints, Timeout: driver.AskWithin}
		switch syncs, err := client.Syncs(ctx); {
		case err != nil:
			g.Durability = driver.NotKnown
			g.Notes = append(g.Notes, fmt.Sprintf("cannot determine whether the nodes fsync their logs: %v", err))
		case !syncs:
			g.Durability = driver.DurableMemory
		}
	}
	if separate(setup) {
		g.Connections = 1
	} else {
		g.Notes = append(g.Notes, "nodes and load generator share one process; writes reach the leader by a function call, without a network")
	}
	return g, nil
}
