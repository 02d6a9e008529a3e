// Package trend joins the two analyses over time, for views that show every setup. Its lines are those of package
// history, which has all results. Its changes are those that the tables of package overtime mark, and those that
// only the list of package history has. It finds no change itself.
package trend

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
)

// Trends is the lines of one workload.
type Trends struct {
	Series    []*comparison.HistorySeries
	Groups    []Group        // the most important first
	Doubtful  map[int64]bool // by ID, the runs of invalid and incomplete results
	Valueless []string       // names the lines that belong to a group, but have no value

	history *comparison.History
	lines   []*Line
}

// Line is one metric of one operation of a series.
type Line struct {
	Identity
	Series    *comparison.HistorySeries
	Metric    comparison.Metric
	Operation overtime.Operation
	Steps     []Step // in time order
	Tested    bool   // it has enough results to find a change

	listed *comparison.HistoryLine // nil if only a table has the operation, such as the sum of a mix
	tabled map[int]stats.Estimate  // by point
}

// Step is a change of a line.
type Step struct {
	At            int // the series' first point at the new level
	Before, After float64
	Label         string // such as "+48 %"
	Gradual       bool   // it began at At
	Unexplained   bool   // nothing recorded changed with it

	kind stepKind
}

type stepKind int

const (
	rose stepKind = iota
	fell
	movedRelatively // it did not follow the other stores
	followedConditions
)

// Of returns the trends of some metrics or, if there are none, of the primary metric and of the others that alone have
// a change. The tables know no margin, so `strict` says whether that of the history applies to their changes too.
func Of(l *comparison.Workload, h *comparison.History, metrics []string, strict bool) *Trends {
	t := &Trends{Series: SeriesOf(h, l.Name), Doubtful: map[int64]bool{}, history: h}
	identities := Identify(h, l.Name, "")
	for _, s := range t.Series {
		for _, listed := range s.Lines {
			line := &Line{Identity: identities[s], Series: s, Metric: listed.Metric, Tested: listed.Searched, listed: listed}
			line.Operation = overtime.Operation{Phase: listed.Part.Phase, Group: listed.Part.Group, Op: listed.Part.Op, Name: listed.Part.Name}
			t.lines = append(t.lines, line)
		}
	}
	t.nameOperations()
	join := t.newJoin(len(metrics) == 0, strict)
	for _, table := range overtime.TablesOf(h.OverTime) {
		join.add(table)
	}
	for _, line := range t.lines {
		line.addListedSteps()
	}
	t.group(l, metrics)
	return t
}

// Changed reports whether any line of a group has a step.
func (t *Trends) Changed() bool { return len(t.Groups) > 0 && t.Groups[0].largestChange() > 0 }

// MarksNewestLevel reports whether a step has too few results after it to be on the history's list.
func (t *Trends) MarksNewestLevel() bool {
	return slices.ContainsFunc(t.lines, func(l *Line) bool {
		return slices.ContainsFunc(l.Steps, func(s Step) bool { return len(l.Series.Points)-s.At < history.FewestInLevel })
	})
}

// Name names the store and its variant.
func (l *Line) Name() string { return strings.TrimSuffix(l.Series.Store+", "+l.Variant, ", ") }

// Values returns an estimate for each point of the series. Its N is 0 if the point has no value.
func (l *Line) Values() []stats.Estimate {
	values := make([]stats.Estimate, len(l.Series.Points))
	for i := range values {
		values[i] = l.tabled[i]
		if l.listed != nil {
			values[i] = l.Metric.Estimate(l.listed.Rows(i))
		}
	}
	return values
}

// results counts the points that have a value.
func (l *Line) results() int {
	if l.listed == nil {
		return len(l.tabled)
	}
	return len(slices.DeleteFunc(slices.Clone(l.listed.Values), math.IsNaN))
}

// addListedSteps adds the listed shifts for which no table has a mark.
func (l *Line) addListedSteps() {
	if l.listed == nil {
		return
	}
	marked := l.Steps
	for _, s := range l.listed.Shifts {
		step := Step{At: s.At, Before: s.Before, After: s.After, Label: strings.Replace(s.Label(), "-", "−", 1)}
		if s.After < s.Before {
			step.kind = fell
		}
		isSame := func(other Step) bool {
			return step.isNear(other) && (other.After < other.Before) == (s.After < s.Before)
		}
		if s.Change == nil || slices.ContainsFunc(marked, isSame) {
			continue
		}
		if s.Change.Conditions {
			step.kind = followedConditions
		}
		step.Gradual = s.End > 0
		step.Unexplained = len(s.Change.Events) == 0
		l.Steps = append(l.Steps, step)
	}
	slices.SortStableFunc(l.Steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
}

// isNear reports whether two steps of a series are too close to have a level between them.
func (s Step) isNear(other Step) bool {
	return max(s.At-other.At, other.At-s.At) < history.FewestInLevel
}

// size makes a halving as large as a doubling. It is positive, and finite for a step from zero.
func (s Step) size() float64 {
	const least = 1e-9
	return math.Abs(math.Log(max(s.After, least)/max(s.Before, least))) + least
}
