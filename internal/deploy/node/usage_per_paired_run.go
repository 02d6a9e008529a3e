package node

import (
	"context"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/model/record"
)

// Accounts divides the resource usage of a cluster among runs that take turns on it. A run
// is charged from the start of its turn until another run's turn on that cluster begins.
// Memory cannot be divided, so every run sees all of it.
type Accounts struct {
	read func(context.Context) map[string]usage

	mu      sync.Mutex
	charged int64                      // the run that had the latest turn
	last    map[string]usage           // by node
	totals  map[int64]map[string]usage // by run and node
}

// NewAccounts returns the accounts of a running cluster.
func NewAccounts(cluster *Cluster) *Accounts {
	return newAccounts(func(ctx context.Context) map[string]usage { return readUsage(ctx, withClient(cluster, nil, nil)) })
}

func newAccounts(read func(context.Context) map[string]usage) *Accounts {
	return &Accounts{read: read, last: map[string]usage{}, totals: map[int64]map[string]usage{}}
}

// Charge begins a turn of the run with the given ID. Usage that belongs to no run is charged to 0.
func (a *Accounts) Charge(ctx context.Context, run int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if run != a.charged {
		a.settle(ctx)
		a.charged = run
	}
}

// Sample is like [SampleBy], but reports only the part of the nodes' usage that was charged
// to a run.
func (a *Accounts) Sample(ctx context.Context, run int64, elapsed func() time.Duration, on host.Host, client []int, report func(record.NodeSecond)) {
	sampleReadings(ctx, elapsed, report, func() map[string]usage {
		used := a.of(ctx, run)
		for name, own := range readUsage(ctx, withClient(nil, on, client)) {
			own.sent, own.received = nil, nil // the runs' load generators share a host
			used[name] = own
		}
		return used
	})
}

// of returns a run's totals for the nodes that are running.
func (a *Accounts) of(ctx context.Context, run int64) map[string]usage {
	a.mu.Lock()
	defer a.mu.Unlock()
	used := a.settle(ctx)
	for name, now := range used {
		total := a.total(run, name)
		total.RSSBytes, total.started = now.RSSBytes, now.started
		used[name] = total
	}
	return used
}

// settle charges the usage since the previous reading, and returns the new reading.
func (a *Accounts) settle(ctx context.Context) map[string]usage {
	used := a.read(ctx)
	if a.totals[a.charged] == nil {
		a.totals[a.charged] = map[string]usage{}
	}
	for name, now := range used {
		before, seen := a.last[name]
		a.last[name] = now
		grown := now.after(before, seen)
		total := a.total(a.charged, name)
		total.Add(grown.Usage)
		total.sent, total.received = machine.Sum(total.sent, grown.sent), machine.Sum(total.received, grown.received)
		a.totals[a.charged][name] = total
	}
	return used
}

// total returns a run's total for a node. Totals continue across the node's restarts, so they
// all have the same process ID.
func (a *Accounts) total(run int64, name string) usage {
	if total, found := a.totals[run][name]; found {
		return total
	}
	return usage{Usage: zeroUsage(), group: zeroUsage(), pid: -1, sent: new(int64), received: new(int64)}
}
