package finding

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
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
	Store    string // for a reader
	Size     Position
	Voters   bool                    // the cluster has further members, which do not vote
	Settings string                  // the other settings that tell a store's setups apart, such as "size 1KB"
	Statuses map[string]judge.Status // by the name of the target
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
	words := slices.Compact([]string{strings.Trim(scope, "*/"), m.Name, sign, value})
	return join(" ", words...)
}

// outcome returns the candidate's worst status, and the targets that have it. A target without a
// result is not judged.
func (c Candidate) outcome(targets []string) (worst judge.Status, names []string) {
	statuses := make([]judge.Status, len(targets))
	for i, name := range targets {
		status, judged := c.Statuses[name]
		if !judged {
			status = judge.TargetNotJudged
		}
		statuses[i] = status
	}
	worst = judge.Worst(statuses...)
	for i, name := range targets {
		if statuses[i] == worst {
			names = append(names, name)
		}
	}
	return worst, names
}

// targetGroup holds the stores that have one status for the same targets in the same setups.
type targetGroup struct {
	stores, targets []string
	where           string // empty for all setups of each store
}

// groups returns the stores that have a status, first those that have it in all their setups.
func (t Targets) groups(status judge.Status) (groups []targetGroup) {
	for _, c := range t.Candidates {
		worst, targets := c.outcome(t.Names)
		if worst != status {
			continue
		}
		own := moreslices.Filter(t.Candidates, func(other Candidate) bool { return other.Store == c.Store })
		alike := moreslices.Filter(own, func(other Candidate) bool {
			worst, names := other.outcome(t.Names)
			return worst == status && slices.Equal(names, targets)
		})
		where := describeSetups(alike, own)
		i := slices.IndexFunc(groups, func(g targetGroup) bool { return g.where == where && slices.Equal(g.targets, targets) })
		if i < 0 {
			groups = append(groups, targetGroup{[]string{c.Store}, targets, where})
		} else if !slices.Contains(groups[i].stores, c.Store) {
			groups[i].stores = append(groups[i].stores, c.Store)
		}
	}
	// The key is 0 for a group that covers all setups, and 1 for any other.
	slices.SortStableFunc(groups, func(a, b targetGroup) int { return min(len(a.where), 1) - min(len(b.where), 1) })
	return groups
}

// sharedSize returns the node and thread counts that all candidates have.
func sharedSize(all []Candidate) (size Position) {
	for dim, value := range all[0].Size {
		size[dim] = format.If(every(all, func(c Candidate) bool { return c.Size[dim] == value }), value)
	}
	return size
}

// describeSetups names or counts some setups of a store. It returns "" for all of them.
func describeSetups(some, all []Candidate) string {
	if len(some) == len(all) {
		return ""
	}
	for _, dim := range []Dimension{Nodes, Threads} {
		values, rest := exclusiveValues(some, all, func(c Candidate) string { return c.Size[dim] })
		if len(rest) == 0 {
			return dim.Place(values...)
		}
	}
	if len(some) > maxNamed {
		return fmt.Sprintf("in %d of %d setups", len(some), len(all))
	}
	var names []string
	for _, c := range some {
		for dim, value := range sharedSize(all) {
			c.Size[dim] = format.If(value == "", c.Size[dim])
		}
		names = append(names, join(" ", c.Size.Describe(c.Voters), prefix("with ", c.Settings)))
	}
	return cmp.Or(List(nonEmpty(names...)), "in some setups")
}

// targetVerbs has the singular and the plural for each status, in the order of the sentences.
var targetVerbs = []struct {
	status judge.Status
	verbs  [2]string
	before string // precedes the targets, which need no repeating then
}{
	{judge.Passed, [2]string{"meets", "meet"}, ""},
	{judge.TargetMissed, [2]string{"misses", "miss"}, ""},
	{judge.Inconclusive, [2]string{"is too close to call", "are too close to call"}, "for "},
	{judge.TargetNotJudged, [2]string{"is not judged", "are not judged"}, "against "},
}

// clauses says who meets all targets and who does not.
func (t Targets) clauses() (clauses []string) {
	var last []string
	for _, v := range targetVerbs {
		groups := t.groups(v.status)
		for _, g := range groups[:min(len(groups), maxClauses)] {
			var targets string
			switch {
			case !slices.Equal(g.targets, last):
				targets = v.before + t.name(g.targets)
			case v.before != "": // the verb needs no object
			case len(last) == 1:
				targets = "it"
			default:
				targets = "them"
			}
			last = g.targets
			clauses = append(clauses, join(" ", joinFewNames(g.stores), v.verbs[min(len(g.stores)-1, 1)], targets, g.where))
		}
		if len(groups) > maxClauses {
			clauses = append(clauses, "Further setups "+v.verbs[1]+" "+v.before+"targets too")
		}
	}
	return clauses
}

// Titles returns the ways to state the finding about all candidates in one line, the most specific first.
func (t Targets) Titles() []string {
	if len(t.Candidates) == 0 {
		return nil
	}
	counted := format.If(t.count(judge.TargetNotJudged) == 0, t.statePlainly()) // a count would read as if the others had missed
	return nonEmpty(strings.Join(t.clauses(), "; "), counted)
}

// Sentences says who meets all targets and who does not, and then under which conditions. The first is short.
func (t Targets) Sentences() []string {
	sentences := withFullStops(t.clauses())
	if len(sentences) == 0 {
		return nil
	}
	if !isShort(sentences[0]) || len(sentences) > 1 && t.count(judge.Passed) == 0 {
		sentences = slices.Insert(sentences, 0, t.statePlainly()+".")
	}
	voters := slices.ContainsFunc(t.Candidates, func(c Candidate) bool { return c.Voters })
	conditions := join(", ", sharedSize(t.Candidates).Describe(voters), t.Shared, format.If(t.InMemory, "with data in memory"))
	return nonEmpty(append(sentences, format.If(conditions != "", "Measured "+conditions+"."))...)
}

func (t Targets) count(status judge.Status) (n int) {
	for _, c := range t.Candidates {
		worst, _ := c.outcome(t.Names)
		if worst == status {
			n++
		}
	}
	return n
}

func (t Targets) statePlainly() string {
	targets := " the target" + format.If(len(t.Names) > 1, "s")
	switch passed := t.count(judge.Passed); {
	case passed == len(t.Candidates):
		return "Every setup meets" + targets
	case passed > 0:
		return fmt.Sprintf("%d of %d setups meet%s", passed, len(t.Candidates), format.If(passed == 1, "s")+targets)
	case t.count(judge.TargetMissed) == len(t.Candidates):
		return "No setup meets" + targets
	}
	return "No setup is known to meet" + targets
}

func (t Targets) name(targets []string) string {
	switch {
	case len(targets) <= maxNamed:
		return List(targets)
	case len(targets) == len(t.Names):
		return fmt.Sprintf("all %d targets", len(targets))
	}
	return fmt.Sprintf("%s and %d other targets", targets[0], len(targets)-1)
}

// WhoMeets says which of some stores or clusters meet their target. `open` counts those that were not judged.
func WhoMeets(noun, targets string, met []string, missed, open int) string {
	meet := " meet" + format.If(len(met) == 1, "s") + " " + targets
	switch all := len(met) + missed + open; {
	case len(met) == 0 && open == 0:
		return "No " + noun + " meets " + targets
	case len(met) == 0:
		return "No " + noun + " is known to meet " + targets
	case len(met) == all && all == 2:
		return "Both " + noun + "s" + meet
	case len(met) == all && all > 2:
		return "All " + format.Count(all, noun) + meet
	case len(met) > 2:
		return format.Integer(len(met)) + " of " + format.Count(all, noun) + meet
	}
	return format.If(missed > 0 && open == 0, "Only ") + List(met) + meet
}
