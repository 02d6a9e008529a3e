package comparison

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/workload"
)

// addConcerns adds to the headline what its finding would otherwise hide: lost leases, stale reads,
// failed operations, and a side that is significantly worse in another result.
func (s *Summary) addConcerns(l *Workload) {
	facts := append(s.anomalyConcerns(l), l.failuresClause(s.Differences))
	but := func(regression string) string {
		clauses := slices.DeleteFunc(append(slices.Clone(facts), regression), func(c string) bool { return c == "" })
		return nameIf(len(clauses) > 0, ", but "+strings.Join(clauses, ", and "))
	}
	hidden := s.hiddenRegressions(l)
	s.Headline += but(writer{Summary: s, bare: true}.regression(hidden))
	s.Brief = strings.TrimSuffix(s.Brief, ".") + but(writer{Summary: s}.regression(hidden)) + "."
	if s.Matrix.HasFindings() {
		if concerns := but(writer{Summary: s}.regression(hidden)); concerns != "" {
			s.Sentences = slices.Insert(s.Sentences, 1, "But"+strings.TrimPrefix(concerns, ", but")+".")
		}
		return
	}
	// The sentences already cover all cases, and open with the impact of faults.
	hidden = slices.DeleteFunc(hidden, func(r regression) bool { return r.Primary || r.Table.fault })
	finding := &s.Sentences[0]
	if len(s.Ranking) > 0 && s.anomaly == "" && s.lead(l) != "" {
		finding = &s.Sentences[1]
	}
	*finding = strings.TrimSuffix(*finding, ".") + but(writer{Summary: s}.regression(hidden)) + "."
}

// regression is a result in which a side is significantly worse than another. Either of them
// may be the baseline, because the default baseline is just the side that measured best.
type regression struct {
	Compared
	worse, better int   // sides
	ratio         Ratio // of the worse side to the better
	requested     bool  // the user named the metric
}

// hiddenRegressions returns the regressions that the headline's finding does not imply, the most
// important first.
func (s *Summary) hiddenRegressions(l *Workload) (all []regression) {
	if len(s.Ranking) == 0 {
		return nil
	}
	for _, c := range s.Differences.withAllMetrics().Compared() {
		r := regression{c, c.Side, 0, ratioOf(c.Cell, c.Table.Metric), !c.Primary && slices.Contains(l.requested, c.Table.Name)}
		// A requested result is stated even if the sides are unlike, which the summary says too.
		unlike := r.requested && c.Verdict == Different && c.Table.Better != "" && r.ratio.Known()
		if c.Verdict == Better || unlike && r.ratio.Value < 1 {
			r.worse, r.better, r.ratio = 0, c.Side, r.ratio.Inverse()
		}
		if (c.Verdict == Worse || c.Verdict == Better || unlike) && s.hides(r) {
			all = append(all, r)
		}
	}
	weight := func(r regression) int {
		return slices.Index([]bool{r.requested && r.Verdict == Worse, r.requested, r.Verdict == Worse, true}, true)
	}
	slices.SortStableFunc(all, func(a, b regression) int { return cmp.Or(weight(a)-weight(b), cmp.Compare(b.ratio.Low, a.ratio.Low)) })
	return all
}

// hides reports whether the headline's finding needs to be qualified by a regression.
func (s *Summary) hides(r regression) bool {
	behind := 0.0 // the largest ratio by which the headline puts the worse side behind
	for _, ranking := range s.headlined {
		for _, e := range ranking.Entries {
			if e.side == r.worse && e.Ratio != nil && e.Ratio.Behind() {
				behind = max(behind, e.Ratio.High)
			}
		}
	}
	news := true
	if s.Matrix.HasFindings() {
		behind, news = s.Matrix.hides(r)
	}
	switch {
	case !news, metric.Of(r.Table.Name).Anomaly && !r.ratio.Known(): // anomalies have their own clause
		return false
	case r.Row.Op == "" && !r.Table.phase: // a total repeats its operations
		return false
	case r.requested && (behind == 0 || r.Verdict == Worse):
		return true
	case !r.beyondMargin():
		return false
	case s.Metric.Name == string(workload.FigureRate) && !r.Primary: // each side ran at its own rate
		return false
	case behind == 0:
		return true
	}
	// A slower store is usually worse in other metrics too. For a change to one store, only a
	// still larger regression is news.
	return !r.Primary && !slices.Contains(r.Of.By, "store") && r.ratio.Low > behind*(1+s.Margin)
}

// withAllMetrics returns judged differences in every metric that was read, so that a summary is
// the same with and without the tables.
func (d *Differences) withAllMetrics() *Differences {
	l := d.Workload
	more := len(l.requested) > 0 || l.Runs[0].costs != nil || slices.ContainsFunc(l.Rows, func(r *Row) bool { return r.P50NS > 0 || r.P99NS > 0 })
	if !d.primaryOnly || !more {
		return d
	}
	all := &Differences{Workload: l, Ref: d.Ref, By: d.By, Sides: d.Sides, Primary: d.Primary, Keys: d.Keys, index: d.index}
	all.addTables(l.Metrics())
	Criteria{Margin: d.Margin}.Judge([]*Differences{all})
	return all
}

// beyondMargin reports whether the whole interval of a significant difference lies beyond the
// margin. This keeps headlines from naming chance findings among the many secondary results.
// Fractions are excluded: the margin is relative and their baseline is usually zero. Failed
// operations and lost leases have their own clause or warning.
func (c Compared) beyondMargin() bool {
	return c.Table.Unit != Fraction && min(math.Abs(c.Difference.Low), math.Abs(c.Difference.High)) > c.Of.Margin
}

// regression describes the first regression in a clause, which also names the other metrics in
// which the same side is worse. It returns "" if there is no regression.
func (w writer) regression(all []regression) string {
	if len(all) == 0 {
		return ""
	}
	r := all[0]
	text := fmt.Sprintf("%s is %sworse on %s", r.result(), nameIf(r.ratio.Known(), r.ratio.Factor()+" "), w.name(r.worse))
	if len(r.Of.Sides) > 2 {
		text += " than on " + w.name(r.better)
	}
	text += w.interval([]Ratio{r.ratio})
	var others []string
	for _, o := range all[1:] {
		if noun := o.Table.noun(); o.worse == r.worse && o.Table != r.Table && !slices.Contains(others, noun) {
			others = append(others, noun)
		}
	}
	switch len(others) {
	case 0:
		return text
	case 1:
		return text + ", as is " + others[0]
	}
	return text + ", as are " + list(others)
}

// operationFailures counts the failures of one operation in one series, on one side.
type operationFailures struct {
	failureCount
	series   *Series
	side     string // empty without sides
	shared   bool   // other sides have runs of the series too, as in two archives
	op       string
	expected bool // a fault was injected in the phase
}

func (f operationFailures) clause() string {
	return fmt.Sprintf("%s of %s operations failed", f.failureCount, f.op)
}

// failuresClause describes the worst failures for a headline, or returns "". It names their
// series if no other series has such failures.
func (l *Workload) failuresClause(d *Differences) string {
	all := l.failures(d)
	worst, found := worstFailures(all)
	if !found {
		return ""
	}
	if _, others := worstFailures(slices.DeleteFunc(all, func(f operationFailures) bool { return f.series == worst.series && f.side == worst.side })); others {
		return "up to " + worst.clause()
	}
	if worst.shared {
		return worst.clause() + " on " + worst.side
	}
	return worst.clause() + nameIf(len(l.Series) > 1, " on "+l.shortNames()(worst.series))
}

// failures lists the operations that failed, separately for each side of d, which may be nil.
func (l *Workload) failures(d *Differences) (all []operationFailures) {
	sideOf := func(*Run) string { return "" }
	if d != nil && d.index != nil {
		sideOf = func(r *Run) string {
			if at, sided := d.index.places[r]; sided {
				return d.Sides[at.side].Name
			}
			return ""
		}
	}
	for _, s := range l.Series {
		for _, o := range s.Operations {
			if o.Errors == 0 {
				continue
			}
			var sides []operationFailures
			for _, r := range o.Rows {
				side := sideOf(r.Run)
				i := slices.IndexFunc(sides, func(f operationFailures) bool { return f.side == side })
				if i < 0 {
					i, sides = len(sides), append(sides, operationFailures{series: s, side: side, op: r.part().Label()})
				}
				f := &sides[i]
				f.failed, f.total = f.failed+r.Errors, f.total+r.Ops+r.Errors
				f.expected = f.expected || r.hasFaultsIn(r.Phase)
			}
			for _, f := range sides {
				if f.shared = len(sides) > 1; f.failed > 0 {
					all = append(all, f)
				}
			}
		}
	}
	return all
}

// worstFailures returns the highest error rate that no fault explains, unless it is too low for
// a headline.
func worstFailures(all []operationFailures) (worst operationFailures, found bool) {
	for _, f := range all {
		if !f.expected && f.rate() > max(worst.rate(), defaultErrorRate.share) {
			worst, found = f, true
		}
	}
	return worst, found
}
