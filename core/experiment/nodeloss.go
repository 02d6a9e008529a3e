package experiment

import (
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/node"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/warning"
)

// losses are the nodes that end by themselves while the load of a run is on, or do
// not answer when it has ended: hung ones, and those inside the plugin, whose end
// nobody reports. The figures are then of another cluster than was asked for.
type losses struct {
	mu     sync.Mutex
	on     bool // the load is on
	zero   time.Time
	phases []begun
	nodes  []node.Event // the first of each node
}

// begun is a phase and when it began, from the run's zero.
type begun struct {
	name string
	at   time.Duration
}

// load notes that the load is on, or that it has ended.
func (l *losses) load(on bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.on = on
}

func (l *losses) started(zero time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.zero = zero
}

func (l *losses) phase(name string, at time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.phases = append(l.phases, begun{name, at})
}

// add takes the end of a node, and returns how many have been lost. counts is
// false if that is no loss of the run, or one that is known.
func (l *losses) add(e node.Event) (n int, counts bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.on || l.known(e.Node) {
		return 0, false
	}
	l.nodes = append(l.nodes, e)
	return len(l.nodes), true
}

func (l *losses) known(name string) bool {
	return slices.ContainsFunc(l.nodes, func(e node.Event) bool { return e.Node == name })
}

// silent takes the names of nodes that did not answer when the load had ended,
// and returns how many have been lost. counts is false if all are known.
func (l *losses) silent(names []string) (n int, counts bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, name := range names {
		if !l.known(name) {
			l.nodes, counts = append(l.nodes, node.Event{Node: name}), true
		}
	}
	return len(l.nodes), counts
}

// warnings reports each lost node.
func (l *losses) warnings() []record.Warning {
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

// phaseAt returns the phase at a time and the offset into it. Before the load, the name is empty.
func (l *losses) phaseAt(at time.Time) (name string, offset time.Duration) {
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
