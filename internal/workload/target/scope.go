package target

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// Clients describes one group in one measured phase. Group is empty in a workload without
// groups.
type Clients struct {
	Phase, Group string
	Ops          []string // the operations that can have results
	Threads      int
	Offered      float64 // arrivals per second; 0 in a closed loop
	Search       bool    // the phase searches for a rate
	Faults       Faults
	Leases       bool // see load.Phase.HoldsLeases
	Pooled       bool // see load.Group.Pooled
	Background   bool // see load.Phase.Background
	// Origin is set for a phase that a sizing run has added, and names the phase that it repeats.
	Origin string
	// StandsIn makes the targets of Origin apply to an added phase. Otherwise a target applies only
	// if it names the added phase, or limits the impact of its faults.
	StandsIn bool
}

// ClientsOf lists the groups of each measured phase of a load.
func ClientsOf(l *load.Load, threads int) []Clients {
	var all []Clients
	for _, phase := range l.Phases {
		for _, m := range l.Members(threads) {
			own, present := phase.Of(m.Name)
			if phase.Warmup || !present {
				continue
			}
			mix := moreslices.Map(own.Mix, func(share load.Share) sample.Op { return share.Op })
			all = append(all, Clients{
				Phase: phase.Name, Group: m.Name, Ops: Recorded(mix, own.Watchers > 0), Threads: m.Threads,
				Offered: own.Offered(m.Threads), Search: own.Searches(), Faults: Planned(phase), Leases: phase.HoldsLeases(),
				Origin:     OriginOf(phase.Name),
				Pooled:     m.Pooled,
				Background: own.Background,
			})
		}
	}
	return all
}

// OriginOf returns the value of [Clients.Origin] for a phase.
func OriginOf(phase string) string {
	role := ramp.RoleOf(phase)
	if !role.Added() {
		return ""
	}
	return role.Origin
}

// Faults holds the records that the faults of a phase will have, without their measurements.
type Faults []record.Fault

// Planned returns the faults of a phase.
func Planned(phase load.Phase) (faults Faults) {
	for _, f := range phase.Faults {
		faults = append(faults, record.Fault{Phase: phase.Name, Action: string(f.Do), EndsPhase: phase.EndsWithFaults()})
	}
	return faults
}

// firstStep maps the later step of a recipe to the operations that a mix names.
var firstStep = map[sample.Op][]sample.Op{
	sample.OpCloseSession: {sample.OpOpenSession, sample.OpRegister},
	sample.OpUnlock:       {sample.OpLock},
	sample.OpBarrierLeave: {sample.OpBarrierEnter},
}

// records reports whether an operation that a mix names has samples of op.
func records(named, op sample.Op) bool { return named == op || slices.Contains(firstStep[op], named) }

// Recorded returns the names of the operations for which a mix can have results.
func Recorded(mix []sample.Op, watchers bool) []string {
	var names []string
	for _, op := range sample.Ops() {
		if slices.ContainsFunc(mix, func(named sample.Op) bool { return records(named, op) }) || watchers && op == sample.OpWatch {
			names = append(names, op.String())
		}
	}
	return names
}

// Scope is the part of a run that a target applies to.
type Scope struct {
	Clients []Clients
	Op      string // empty means every operation
}

// The kinds of names in a scope, in the order in which they are written.
const (
	phaseName = iota
	groupName
	opName
)

var kinds = [...]string{"phase", "group", "operation"}

// wildcard stands for all operations or all groups. Writing it prevents the preceding name
// from being read as an operation or a group.
const wildcard = "*"

func (c Clients) names(kind int) []string {
	switch {
	case kind == phaseName && c.StandsIn:
		return []string{c.Phase, c.Origin}
	case kind == phaseName:
		return []string{c.Phase}
	case kind == opName:
		return c.Ops
	case c.Group != "":
		return []string{c.Group}
	}
	return nil
}

// Resolve returns the part of a workload that the target applies to. It fails if there is
// no such part, or if that part cannot have the target's metric.
func (t Target) Resolve(all []Clients) (Scope, error) {
	s, err := t.Select(all)
	if err == nil {
		err = s.narrow(t.Metric)
	}
	if err != nil {
		return s, fmt.Errorf("target %.80q: %w", t, err)
	}
	return s, nil
}

// ignores reports whether the clients belong to an added phase or a background group that the
// target is not about.
func (t Target) ignores(c Clients) bool {
	switch t.Metric.Group {
	case metric.Latency, metric.ServiceTime, metric.Throughput, metric.PerThread, metric.Arrivals:
		if c.Background && !slices.Contains(t.names, c.Group) && !slices.Contains(t.names, sample.OpWatch.String()) {
			return true
		}
	}
	aboutFaults := t.Metric.Scope == metric.Fault && len(c.Faults) > 0
	return c.Origin != "" && !c.StandsIn && !aboutFaults && !slices.Contains(t.names, c.Phase)
}

// Select returns the part of a workload that the target's scope names, whether or not that part can
// have the metric. It needs only the names of the clients.
func (t Target) Select(all []Clients) (Scope, error) {
	all = moreslices.Filter(all, func(c Clients) bool { return !t.ignores(c) })
	finest := phaseName
	switch {
	case t.Metric.Scope == metric.Operation:
		finest = opName
	case t.Metric.Group == metric.Arrivals:
		finest = groupName
	}
	s := Scope{Clients: slices.Clone(all)}
	kind := finest // the names are matched from right to left, each to a coarser kind than the one before
	for _, name := range slices.Backward(t.names) {
		for kind >= 0 && name != wildcard && !slices.Contains(namesOf(all, kind), name) {
			kind--
		}
		if kind < 0 {
			return s, t.misplaced(name, all, finest)
		}
		if name != wildcard {
			s.Clients = slices.DeleteFunc(s.Clients, func(c Clients) bool { return !slices.Contains(c.names(kind), name) })
			if kind == opName {
				s.Op = name
			}
		}
		kind--
	}
	if len(s.Clients) == 0 {
		return s, errors.New("no measured phase has this combination")
	}
	return s, nil
}

// narrow keeps the phases that can have a metric.
func (s *Scope) narrow(m metric.Metric) error {
	var needs string
	switch {
	case m.Scope == metric.Fault:
		needs = m.FaultPhases()
		if m.Actions == nil && slices.ContainsFunc(s.Clients, func(c Clients) bool { return len(c.Faults) > 0 }) {
			needs += " and without `until-recovered`; otherwise, use the metric outage"
		}
		s.Clients = slices.DeleteFunc(s.Clients, func(c Clients) bool { return !slices.ContainsFunc(c.Faults, m.AppliesTo) })
	case m.Group == metric.Leases:
		needs = "a phase with `live-clients`, or with faults and ephemeral keys"
		s.Clients = slices.DeleteFunc(s.Clients, func(c Clients) bool { return !c.Leases })
	case m.Group == metric.Stale || m.Group == metric.StaleAge:
		needs = "a phase with get"
		s.Clients = slices.DeleteFunc(s.Clients, func(c Clients) bool { return !slices.Contains(c.Ops, sample.OpGet.String()) })
	case m.Group == metric.Search:
		needs = "a phase with a rate search (`until`)"
		s.Clients = slices.DeleteFunc(s.Clients, func(c Clients) bool { return !c.Search })
	case m.Group == metric.Arrivals:
		needs = "a phase or group with a `rate`"
		s.Clients = slices.DeleteFunc(s.Clients, func(c Clients) bool { return c.Offered == 0 })
	}
	if len(s.Clients) == 0 {
		return fmt.Errorf("%s needs %s", m.Name, needs)
	}
	return nil
}

func namesOf(all []Clients, kind int) (names []string) {
	for _, c := range all {
		names = append(names, c.names(kind)...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// misplaced explains why a name cannot be part of the target's scope.
func (t Target) misplaced(name string, all []Clients, finest int) error {
	var known []string
	for kind := range kinds {
		names := namesOf(all, kind)
		switch {
		case kind <= finest && (name == wildcard || slices.Contains(names, name)):
			return fmt.Errorf("name each of these at most once, in this order: %s", strings.Join(kinds[:finest+1], "/"))
		case slices.Contains(names, name):
			return fmt.Errorf("%s is not measured per %s: remove %q", t.Metric.Name, kinds[kind], name)
		}
		known = append(known, names...)
	}
	slices.Sort(known)
	known = slices.Compact(known)
	hint := usererr.DidYouMean(name, known)
	_, err := sample.ParseOp(name)
	if err == nil { // it is not misspelled, and a similar name is another operation
		hint = ""
	}
	return fmt.Errorf("there is no measured phase, group or operation %.40q%s; the workload has %s", name, hint, strings.Join(known, ", "))
}
