package monitor

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// Losses tracks lost nodes. A node is lost if it exits unexpectedly during the load, or is
// unresponsive after the load. The second check finds hung nodes, and nodes inside the
// plugin, whose exit is not reported. After a loss, the results describe a smaller cluster
// than was requested.
type Losses struct {
	mu     sync.Mutex
	on     bool // the load is running
	zero   time.Time
	phases []phaseStart
	nodes  []node.LifecycleEvent // first loss event of each node
}

// phaseStart is a phase and its offset from the run start.
type phaseStart struct {
	name string
	at   time.Duration
}

// SetLoading records whether the load is running.
func (l *Losses) SetLoading(on bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.on = on
}

// Start notes the run start.
func (l *Losses) Start(zero time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.zero = zero
}

// Phase notes the start of a phase.
func (l *Losses) Phase(name string, at time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.phases = append(l.phases, phaseStart{name, at})
}

// NoteExit records a node's exit and returns the number of lost nodes. The result `counts` is
// false if the load is not running or the node was already lost.
func (l *Losses) NoteExit(e node.LifecycleEvent) (n int, counts bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.on || l.known(e.Node) {
		return 0, false
	}
	l.nodes = append(l.nodes, e)
	return len(l.nodes), true
}

func (l *Losses) known(name string) bool {
	return slices.ContainsFunc(l.nodes, func(e node.LifecycleEvent) bool { return e.Node == name })
}

// NoteUnresponsive records nodes that were unresponsive after the load, and returns the number of
// lost nodes. The result `counts` is false if all the named nodes were already lost.
func (l *Losses) NoteUnresponsive(names []string) (n int, counts bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, name := range names {
		if !l.known(name) {
			l.nodes, counts = append(l.nodes, node.LifecycleEvent{Node: name}), true
		}
	}
	return len(l.nodes), counts
}

// Explain adds to a run's failure the first cause that a lost node has logged, and the driver's
// advice if that cause is a full heap. Both arguments may be nil.
func (l *Losses) Explain(failure error, heap *driver.Heap) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	i := slices.IndexFunc(l.nodes, func(e node.LifecycleEvent) bool { return e.Cause != "" })
	if failure == nil || i < 0 {
		return failure
	}
	lost := l.nodes[i]
	if !strings.Contains(failure.Error(), lost.Cause) {
		failure = fmt.Errorf("%w; %s exited: %s", failure, lost.Node, lost.Cause)
	}
	if heap != nil && strings.Contains(lost.Cause, "heap") {
		failure = fmt.Errorf("%w; %s", failure, heap.Advice)
	}
	return failure
}

// Warnings reports each lost node.
func (l *Losses) Warnings() []record.Warning {
	l.mu.Lock()
	defer l.mu.Unlock()
	var warnings []record.Warning
	for _, e := range l.nodes {
		if e.Kind == "" {
			warnings = append(warnings, warning.NodeUnresponsive.New(warning.Node(e.Node)))
			continue
		}
		phase, offset := l.phaseAt(e.At)
		warnings = append(warnings, warning.NodeExited.New(
			warning.Node(e.Node), warning.Detail(e.Detail), warning.Phase(phase), warning.Duration("at_ns", offset).If(phase != "")))
	}
	return warnings
}

// phaseAt returns the name of the phase that was running at the given time, and the offset
// into that phase. For a time before the load, the name is empty.
func (l *Losses) phaseAt(at time.Time) (name string, offset time.Duration) {
	if l.zero.IsZero() || at.Before(l.zero) || len(l.phases) == 0 {
		return "", 0
	}
	since := at.Sub(l.zero)
	in := l.phases[0]
	for _, p := range l.phases {
		if p.at <= since {
			in = p
		}
	}
	return in.name, max(0, since-in.at)
}
