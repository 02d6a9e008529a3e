// Package load defines a Load, which is a workload with its parameters bound. It validates
// loads and generates their operations, keys, values and arrival times from a seed. It
// executes nothing and does not depend on the workload file format.
package load

import (
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// A Load is a workload with every parameter bound: exactly what the threads of a
// run execute. Its JSON form is what a plugin receives.
type Load struct {
	Name    string  `json:"name"`
	Version int     `json:"version"`
	Keys    Keys    `json:"keys"`
	Values  Values  `json:"values"`
	Phases  []Phase `json:"phases"`

	// Groups, if set, determines the number of threads in the run. Each group's keys and
	// values replace those of the load.
	Groups []Group `json:"groups,omitempty"`
	// Pool, if above 0, makes the threads of a load without groups share one [Schedule] in each open loop. It
	// is the number of threads that its rates need, and the default for a run. Plugins ignore the number.
	Pool int `json:"pool,omitempty"`
	// Leader is the 1-based number of the endpoint that is the leader at the run start.
	// benchctl sets it if it deployed the cluster and has identified the leader.
	Leader int `json:"leader,omitempty"`

	// Clients, if set, is the number of sessions that stand for the application's clients. Session
	// n carries watcher n, the key of live client n, and the requests of some of the threads.
	Clients int `json:"clients,omitempty"`
	// SerialSessions means that a session can have only one request in flight. A client's session
	// then carries one thread, and each further thread has its own. benchctl sets it.
	SerialSessions bool `json:"serial_sessions,omitempty"`

	// LargeData gives deployed servers the same default options as a bulk fill does. Plugins ignore it.
	LargeData bool `json:"large_data,omitempty"`
	// SessionTimeout, if set, is the default of the option session-timeout for deployed servers. Plugins ignore it.
	SessionTimeout time.Duration `json:"session_timeout_ns,omitempty"`

	// FullSpeed, if set, is executed after the fills. benchctl sets it for a fresh JIT-compiled cluster.
	FullSpeed *FullSpeed `json:"full_speed,omitempty"`

	// ClimbLimits apply to the phases with [Phase.Climbs]. benchctl derives them from the targets.
	ClimbLimits []ClimbLimit `json:"climb_limits,omitempty"`
}

// Ops returns the operations that the load needs, in numeric order: those in its mixes,
// plus watch if it has watchers.
func (l *Load) Ops() []sample.Op {
	var ops []sample.Op
	for _, phase := range l.Phases {
		for _, share := range phase.Mix {
			if !slices.Contains(ops, share.Op) {
				ops = append(ops, share.Op)
			}
		}
	}
	if slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.Watchers > 0 }) {
		ops = append(ops, sample.OpWatch)
	}
	slices.Sort(ops)
	return ops
}

// Writes reports whether the load can change anything in the store.
func (l *Load) Writes() bool {
	writes := func(op sample.Op) bool { return op.Writes() || op == sample.OpOpenSession }
	writesBesidesMix := func(p Phase) bool { return p.Fill || p.LiveClients > 0 || p.Failover }
	return slices.ContainsFunc(l.Ops(), writes) || slices.ContainsFunc(l.Phases, writesBesidesMix) || l.Compacts()
}

// Watchers returns how many watchers the load needs in addition to its threads.
func (l *Load) Watchers() int {
	watchers := 0
	if len(l.Groups) > 0 {
		for _, m := range l.Members(0) {
			watchers += m.Watchers
		}
		return watchers
	}
	for _, phase := range l.Phases {
		watchers = max(watchers, phase.Watchers)
	}
	return watchers
}

// Duration returns the total duration of the timed phases, and whether there are untimed
// phases too. A rate search contributes its duration once per step, and an automatic
// warm-up contributes its maximum duration.
func (l *Load) Duration() (total time.Duration, others bool) {
	for _, phase := range l.Phases {
		total += phase.Duration()
		others = others || phase.For == 0
	}
	return total, others
}

// Duration returns how long the phase lasts, or 0 if it is not timed.
func (p Phase) Duration() time.Duration {
	if p.Searches() {
		return p.For * time.Duration(p.Steps)
	}
	return p.For
}

// Validate checks a load from an outside source, such as JSON, by the same rules as a
// workload file.
func (l *Load) Validate() error {
	if len(l.Groups) > 0 {
		if broken := l.GroupsBreach(); broken != nil {
			return broken
		}
	} else if broken := l.Keys.Breach(); broken != nil {
		return fmt.Errorf("keys: %w", broken)
	}
	if broken := l.Values.Breach(); broken != nil {
		return fmt.Errorf("values: %w", broken)
	}
	if len(l.Phases) == 0 || len(l.Phases) > MaxPhases {
		return fmt.Errorf("the workload has %d phases: want 1 to %d", len(l.Phases), MaxPhases)
	}
	for _, phase := range l.Phases {
		if broken := phase.Breach(l); broken != nil {
			return fmt.Errorf("phase %s: %w", phase.Name, broken)
		}
	}
	if broken := l.SessionsBreach(); broken != nil {
		return broken
	}
	if l.FullSpeed != nil {
		return l.FullSpeed.validate()
	}
	return nil
}
