package monitor

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/node"
)

// This file measures the CPU time of the busiest node in a phase. docs/reference/metrics.md describes the method.

// After the load has stopped, the nodes get time to finish their deferred work.
const (
	settleStep    = 5 * time.Millisecond // the kernel updates the clock of a running thread only at each tick
	settledCores  = 0.25                 // a node that uses less has finished
	settleShare   = 10                   // the wait is at most this fraction, 1/n, of the time under load
	longestSettle = 250 * time.Millisecond
)

// MaxIdleCores limits the CPU usage that counts as idle. A node that is steadily busier between
// its slices is working off a backlog.
const MaxIdleCores = 0.05

// CPUClocks is a Cluster whose nodes' CPU times can be read: see node.Cluster.CPUTimes.
type CPUClocks interface {
	CPUTimes(ctx context.Context) ([]node.CPUTime, error)
}

var _ CPUClocks = (*node.Cluster)(nil)

// cpuState says what a run's cluster is doing for the run.
type cpuState int

const (
	released   cpuState = iota // nothing: the phase has not begun, or another run has the cluster
	loaded                     // the run's load is executing
	justPaused                 // another cluster has the first slice since the run's own
	longPaused                 // other clusters have further slices
)

// CPUAccount sums the CPU time of each node of a cluster in the current phase of one run. Outside
// a phase, its methods do nothing.
type CPUAccount struct {
	mu        sync.Mutex
	clocks    CPUClocks // nil outside a phase
	failure   error     // why the result is unknown
	state     cpuState
	last      []node.CPUTime
	lastAt    time.Time
	nodes     []nodeAccount
	paused    time.Duration // in all
	unsettled time.Duration // the time under load since the nodes last settled
}

type nodeAccount struct {
	loaded, paused time.Duration // CPU time
	idleCores      []float64     // the CPU usage in each long pause
}

// Begin starts a phase.
func (a *CPUAccount) Begin(ctx context.Context, clocks CPUClocks) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.clocks = clocks
	a.failure = nil
	a.state = released
	a.last = nil
	a.paused = 0
	a.unsettled = 0
	a.enter(ctx, loaded)
}

// Resume is called before each of the run's slices.
func (a *CPUAccount) Resume(ctx context.Context) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.state != loaded {
		a.enter(ctx, loaded)
	}
}

// Pause is called before each slice on another cluster.
func (a *CPUAccount) Pause(ctx context.Context) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch a.state {
	case loaded:
		a.enter(ctx, justPaused)
	case justPaused:
		a.enter(ctx, longPaused)
	}
}

// Release is called before another run uses the cluster, or before it is scraped. No load may be running.
func (a *CPUAccount) Release(ctx context.Context) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.state == released {
		return
	}
	wasLoaded := a.state == loaded
	a.enter(ctx, a.state)
	if wasLoaded {
		a.settle(ctx)
	}
	a.state = released
}

// settle waits until the nodes have finished their deferred work, or the time for it is over.
func (a *CPUAccount) settle(ctx context.Context) {
	deadline := time.Now().Add(min(a.unsettled/settleShare, longestSettle))
	for a.failure == nil && ctx.Err() == nil {
		time.Sleep(settleStep)
		if a.enter(ctx, loaded) < settledCores || !time.Now().Before(deadline) {
			break
		}
	}
	a.unsettled = 0
}

// End ends the phase, and returns the CPU time of the node that used most. Unless the account was
// released, the load may still be running.
func (a *CPUAccount) End(ctx context.Context) (busiest time.Duration, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.state != released {
		a.enter(ctx, released)
	}
	a.clocks = nil
	if a.failure != nil {
		return 0, a.failure
	}
	for _, n := range a.nodes {
		idle := time.Duration(n.idle() * float64(a.paused))
		busiest = max(busiest, n.loaded+max(n.paused-idle, 0))
	}
	return busiest, nil
}

// idle returns the cores that the node uses without any load. The lower median ignores bursts of deferred work.
func (n nodeAccount) idle() float64 {
	if len(n.idleCores) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(n.idleCores))
	return min(sorted[(len(sorted)-1)/2], MaxIdleCores)
}

// enter books the CPU time since the last reading under the current state, and changes the state. It
// returns the most cores that a node used in that period.
func (a *CPUAccount) enter(ctx context.Context, next cpuState) (maxCores float64) {
	if a.clocks == nil || a.failure != nil {
		return 0
	}
	times, err := a.clocks.CPUTimes(ctx)
	if err != nil {
		a.failure = err
		return 0
	}
	now := time.Now()
	if a.last == nil {
		a.nodes = make([]nodeAccount, len(times))
	} else {
		maxCores, a.failure = a.book(times, now.Sub(a.lastAt))
	}
	a.last = times
	a.lastAt = now
	a.state = next
	return maxCores
}

func (a *CPUAccount) book(times []node.CPUTime, period time.Duration) (maxCores float64, err error) {
	for i, now := range times {
		used := now.Used - a.last[i].Used
		if now.PID != a.last[i].PID || used < 0 {
			return 0, fmt.Errorf("a process of node %s ended during the phase", now.Node)
		}
		cores := float64(used) / float64(max(period, 1))
		maxCores = max(maxCores, cores)
		n := &a.nodes[i]
		switch a.state {
		case loaded:
			n.loaded += used
		case justPaused:
			n.paused += used
		case longPaused:
			n.paused += used
			n.idleCores = append(n.idleCores, cores)
		}
	}
	switch a.state {
	case loaded:
		a.unsettled += period
	case justPaused, longPaused:
		a.paused += period
		a.unsettled = 0
	}
	return maxCores, nil
}
