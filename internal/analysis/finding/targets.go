package finding

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// Targets is the finding about who meets the required targets. It only groups the statuses that the
// judge of targets gave.
type Targets struct {
	Names      []string // from [StateTarget], in the order in which they were required
	Candidates []Candidate
	Shared     string // the conditions of all setups that a finding must carry, such as an emulated disk
	InMemory   bool   // some nodes kept their data on a filesystem in memory
}

// Candidate is one store in one setup.
type Candidate struct {
	Store    string
	Size     Position
	Settings string                 // the other settings that tell a store's setups apart, such as "size 1KB"
	Statuses map[string]gate.Status // by the name of the target
	Headroom float64                // the largest multiple of the load at which it meets them, if that was measured
}

// NewestJudged qualifies the sentences about the targets of several experiments.
const NewestJudged = "Each setup is judged in its newest experiment."

// StateTarget returns a target in words, such as "set p99 < 20 ms". The scope may be empty.
func StateTarget(scope string, m metric.Metric, limit float64, orEqual bool) string {
	signs := [2]string{"<", "≤"}
	if m.Better == metric.Higher {
		signs = [2]string{">", "≥"}
	}
	sign := signs[0]
	if orEqual {
		sign = signs[1]
	}
	value := format.Exact(limit)
	switch m.Unit {
	case metric.Nanoseconds:
		value = format.ExactDuration(time.Duration(limit))
	case metric.Bytes:
		value = format.ExactSize(limit)
	case metric.Fraction:
		value = format.Exact(100*limit) + " %"
	case metric.PerSecond:
		value += "/s"
	}
	return join(" ", strings.Trim(scope, "*/"), m.Name, sign, value)
}

// outcome returns the candidate's worst status, and the targets that have it. A target without a
// result is not judged.
func (c Candidate) outcome(targets []string) (worst gate.Status, names []string) {
	statuses := make([]gate.Status, len(targets))
	for i, name := range targets {
		status, judged := c.Statuses[name]
		if !judged {
			status = gate.TargetNotJudged
		}
		statuses[i] = status
	}
	worst = gate.Worst(statuses...)
	for i, name := range targets {
		if statuses[i] == worst {
			names = append(names, name)
		}
	}
	return worst, names
}

// targetGroup holds the stores that have one status for the same targets in the same setups.
type targetGroup struct {
	stores   []string
	targets  []string
	setups   []targetSetup
	measured []targetSetup // all setups of each of the stores
	headroom float64       // the least of any setup
}

// groups returns the candidates that have a status, the groups with the most setups first.
func (t Targets) groups(status gate.Status) (groups []targetGroup) {
	var byStore []targetGroup
	for _, c := range t.Candidates {
		own, targets := c.outcome(t.Names)
		if own != status {
			continue
		}
		i := slices.IndexFunc(byStore, func(g targetGroup) bool { return g.stores[0] == c.Store && slices.Equal(g.targets, targets) })
		if i < 0 {
			i = len(byStore)
			byStore = append(byStore, targetGroup{stores: []string{c.Store}, targets: targets, measured: t.setupsOf(c.Store), headroom: c.Headroom})
		}
		byStore[i].headroom = min(byStore[i].headroom, c.Headroom)
		byStore[i].setups = append(byStore[i].setups, c.setup())
	}
	for _, own := range byStore {
		i := slices.IndexFunc(groups, func(g targetGroup) bool {
			sameSetups := slices.Equal(g.setups, own.setups) && slices.Equal(g.measured, own.measured)
			return sameSetups && slices.Equal(g.targets, own.targets) && g.headroom == own.headroom
		})
		if i < 0 {
			groups = append(groups, own)
		} else {
			groups[i].stores = append(groups[i].stores, own.stores...)
		}
	}
	slices.SortStableFunc(groups, func(a, b targetGroup) int { return len(b.setups) - len(a.setups) })
	return groups
}

func (t Targets) setupsOf(store string) (setups []targetSetup) {
	for _, c := range t.Candidates {
		if c.Store == store {
			setups = append(setups, c.setup())
		}
	}
	return setups
}

// Sentences says who meets all targets, then who misses any, and then who is not judged.
func (t Targets) Sentences() (sentences []string) {
	w := targetWriter{Targets: t}
	for _, c := range t.Candidates {
		if !slices.Contains(w.setups, c.setup()) {
			w.setups = append(w.setups, c.setup())
		}
	}
	if len(t.groups(gate.TargetMissed)) > 1 && t.groups(gate.Passed) == nil && t.groups(gate.TargetNotJudged) == nil {
		// A list of different misses would leave the reader to work this out.
		sentences = append(sentences, "No setup meets "+textIf(len(t.Names) == 2, "both ")+w.nameTargets(t.Names)+".")
		w.lastTargets = t.Names
	}
	for _, status := range []gate.Status{gate.Passed, gate.TargetMissed, gate.TargetNotJudged} {
		var clauses []string
		for _, g := range condensed(t.groups(status)) {
			clauses = append(clauses, w.clause(status, g))
		}
		if len(clauses) > 0 {
			sentences = append(sentences, strings.Join(clauses, "; ")+".")
		}
	}
	return sentences
}

// condensed merges the last of many groups into one that names only their stores. It has no setups,
// and no targets unless they all have the same.
func condensed(groups []targetGroup) []targetGroup {
	if len(groups) <= mostNamed+1 {
		return groups
	}
	rest := targetGroup{targets: groups[mostNamed].targets}
	for _, g := range groups[mostNamed:] {
		rest.stores = append(rest.stores, g.stores...)
		if !slices.Equal(g.targets, rest.targets) {
			rest.targets = nil
		}
	}
	slices.Sort(rest.stores)
	rest.stores = slices.Compact(rest.stores)
	return append(groups[:mostNamed:mostNamed], rest)
}

// targetWriter remembers what the earlier clauses have named.
type targetWriter struct {
	Targets
	setups []targetSetup // of all stores

	started     bool
	lastTargets []string
	lastSetups  []targetSetup
}

func (w *targetWriter) clause(status gate.Status, g targetGroup) string {
	verbs := [2]string{"meets", "meet"}
	switch status {
	case gate.TargetMissed:
		verbs = [2]string{"misses", "miss"}
	case gate.TargetNotJudged:
		verbs = [2]string{"is not judged against", "are not judged against"}
	}
	where := describeSetups(g.setups, g.measured, w.setups)
	switch {
	case g.setups == nil:
		where = textIf(len(w.setups) > 1, "in some setups")
	case !w.started:
		where = join(", ", where, w.Shared, textIf(w.InMemory, "with data in memory"))
	case len(w.setups) == 1:
		where = ""
	case len(w.setups) == 2 && len(g.setups) == 2 && len(w.lastSetups) == 2:
		where = "on both"
	}
	text := join(" ", listStores(g.stores), verbs[min(len(g.stores)-1, 1)], w.nameTargets(g.targets), where)
	if g.headroom > 1 {
		text += ", up to at least " + StateMultiple(g.headroom)
	}
	w.started = true
	w.lastTargets = g.targets
	w.lastSetups = g.setups
	return text
}

func (w *targetWriter) nameTargets(targets []string) string {
	repeated := slices.Equal(targets, w.lastTargets)
	switch {
	case targets == nil:
		return "some targets"
	case repeated && len(targets) == 1:
		return "it"
	case repeated:
		return "them"
	case len(targets) <= mostNamed:
		return List(targets)
	case len(targets) == len(w.Names):
		return fmt.Sprintf("all %d targets", len(targets))
	}
	return fmt.Sprintf("%s and %d other targets", targets[0], len(targets)-1)
}

func listStores(stores []string) string {
	const most = 6
	if len(stores) > most {
		return fmt.Sprintf("%s and %d other stores", strings.Join(stores[:most-1], ", "), len(stores)-most+1)
	}
	return List(stores)
}
