package finding

import (
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Hardware says whether the best store of the main setup depends on the emulated latencies.
type Hardware struct {
	Axes
	Where      string      // the settings that the conditions share
	Conditions []Condition // at least two, the lowest latencies first
}

// Axes says which of the emulated latencies vary.
type Axes struct {
	Disk, Network bool
	InMemory      bool // there is no real disk under the emulated one
}

// Condition is the main setup under one combination of latencies.
type Condition struct {
	hardware.Latencies
	Setup Setup
}

// lead is the outcome of a condition, as far as a sentence about the hardware states it.
type lead struct {
	outcome    Outcome
	leader     int    // unless the outcome is undecided or a tie
	operations string // those that the leader leads in, unless they are all
	opposed    bool   // the operations have different leaders
}

func (c Condition) lead() lead {
	findings := leadersFirst(Group(c.Setup.Cases()))
	switch first := findings[0]; {
	case Opposed(c.Setup.Cases()):
		return lead{outcome: Inconclusive, opposed: true}
	case first.Outcome == Differs:
		return lead{outcome: Differs, leader: first.Cases[0].Leader, operations: c.Setup.nameOperations(first)}
	case len(findings) > 1:
		return lead{outcome: Inconclusive}
	default:
		return lead{outcome: first.Outcome}
	}
}

// Depends reports whether different stores lead under different conditions. Each of them is then
// significantly ahead of all its rivals, so a lead that merely vanishes is no dependence.
func (h *Hardware) Depends() bool {
	leaders := map[int]bool{}
	for _, c := range h.Conditions {
		if l := c.lead(); l.outcome == Differs {
			leaders[l.leader] = true
		}
	}
	return len(leaders) > 1
}

// Name names one condition, as in "on this disk" or "with emulated 3 ms fsyncs".
func (a Axes) Name(l hardware.Latencies) string { return a.name([]hardware.Latencies{l}) }

// name names conditions, which are in ascending order. It implies nothing beyond them.
func (a Axes) name(all []hardware.Latencies) string {
	var here string
	if a.isNative(all[0]) {
		here = a.nameNative()
		all = all[1:]
	}
	if len(all) == 0 {
		return here
	}
	values := func(of func(hardware.Latencies) time.Duration) string {
		if len(all) > mostNamed {
			return format.ExactDuration(of(all[0])) + " to " + format.ExactDuration(of(all[len(all)-1]))
		}
		var texts []string
		for _, l := range all {
			texts = append(texts, format.ExactDuration(of(l)))
		}
		return List(texts)
	}
	var emulated string
	switch {
	case !a.Network:
		emulated = values(hardware.Latencies.Storage) + storageNoun(all[0])
	case !a.Disk:
		emulated = values(func(l hardware.Latencies) time.Duration { return l.Distance }) + " round trips"
	case len(all) > 2:
		return join(" and ", here, "under "+format.Count(len(all), "emulated condition"))
	default:
		var texts []string
		for _, l := range all {
			texts = append(texts, a.Label(l))
		}
		emulated = strings.Join(texts, ", or ")
	}
	return join(" and ", here, "with emulated "+emulated)
}

// storageNoun follows a latency. Only the model of a disk is called a disk.
func storageNoun(l hardware.Latencies) string {
	if l.Disk > 0 {
		return " disks"
	}
	return " fsyncs"
}

// nameNative names the condition without added latencies.
func (a Axes) nameNative() string {
	switch {
	case !a.Disk:
		return "on this network"
	case a.InMemory:
		return inMemory
	case a.Network:
		return "on this machine"
	}
	return "on this disk"
}

// isNative reports whether none of the varying latencies is added.
func (a Axes) isNative(l hardware.Latencies) bool {
	return (!a.Disk || l.Storage() == 0) && (!a.Network || l.Distance == 0)
}

// Label names a condition on the axis of a chart.
func (a Axes) Label(l hardware.Latencies) string {
	switch {
	case a.isNative(l):
		return strings.TrimPrefix(a.Name(l), "on ")
	case !a.Network:
		return format.ExactDuration(l.Storage())
	case !a.Disk:
		return format.ExactDuration(l.Distance)
	}
	storage := format.If(l.Storage() > 0, format.ExactDuration(l.Storage())+storageNoun(l))
	distance := format.If(l.Distance > 0, format.ExactDuration(l.Distance)+" round trips")
	return join(" + ", storage, distance)
}

// stretch is a sequence of conditions with the same outcome.
type stretch struct {
	lead
	under []hardware.Latencies
	cases []Case
}

func (h *Hardware) stretches() (all []stretch) {
	for _, c := range h.Conditions {
		l := c.lead()
		if last := len(all) - 1; last < 0 || all[last].lead != l {
			all = append(all, stretch{lead: l})
		}
		s := &all[len(all)-1]
		s.under = append(s.under, c.Latencies)
		s.cases = append(s.cases, c.Setup.Cases()...)
	}
	return all
}

// state names the leader of each stretch. A stretch without one is left out between two leaders.
func (h *Hardware) state(w writer) string {
	all := h.stretches()
	if h.Depends() {
		all = slices.DeleteFunc(all, func(s stretch) bool { return s.outcome != Differs })
	}
	if len(all) > mostNamed { // the first and the last leader, or else the two ends
		last := all[len(all)-1]
		for _, s := range all[1:] {
			if s.outcome == Differs && (all[0].outcome != Differs || s.leader != all[0].leader) {
				last = s
			}
		}
		all = []stretch{all[0], last}
	}
	var clauses []string
	for i, s := range all {
		where := h.name(s.under)
		operations := prefix(" ", s.operations)
		// A store that was set apart from the ranking may be better than the leader.
		apart := slices.ContainsFunc(s.cases, func(c Case) bool { return len(c.Outsiders) > 0 })
		leads := "leads" + format.If(apart, " the comparable stores")
		switch {
		case s.outcome != Differs:
			clauses = append(clauses, where+", "+s.stateOpen(w))
		case i == 0:
			clauses = append(clauses, w.Sides[s.leader]+" "+leads+operations+" "+where)
		case all[i-1].outcome == Differs && all[i-1].leader != s.leader:
			clauses = append(clauses, where+", "+w.Sides[s.leader]+" does"+operations)
		default:
			clauses = append(clauses, where+", "+w.Sides[s.leader]+" "+leads+operations)
		}
	}
	return w.sentence(join(", ", h.Where, strings.Join(clauses, "; ")))
}

// stateOpen states a stretch without a leader.
func (s stretch) stateOpen(w writer) string {
	if s.opposed {
		return "the lead depends on the operation"
	}
	return w.stateFinding(Finding{s.outcome, s.cases})
}
