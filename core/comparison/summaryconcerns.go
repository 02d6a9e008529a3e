package comparison

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/matrix"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// regression is a result in which a side is significantly worse than another. Either of them
// may be the baseline, because the default baseline is just the side that measured best.
type regression struct {
	Compared
	worse, better int           // sides
	ratio         finding.Ratio // of the worse side to the better
	requested     bool          // the user named the metric
}

// hiddenRegressions returns the regressions that the headline's finding does not imply, the most
// important first.
func (s *Summary) hiddenRegressions(d *Differences, claim finding.Claim, main finding.Finding) (hidden []finding.Regression) {
	var all []regression
	for _, c := range d.Compared() {
		r := regression{c, c.Side, 0, ratioOf(c.Cell, c.Table.Metric), !c.Primary && slices.Contains(d.Workload.requested, c.Table.Name)}
		// A requested result is stated even if the sides are unlike, which the summary says too.
		unlike := r.requested && c.Verdict == Different && c.Table.Better != "" && c.ReservedBy == "" && r.ratio.Known()
		if c.Verdict == Better || unlike && r.ratio.Value < 1 {
			r.worse, r.better, r.ratio = 0, c.Side, r.ratio.Inverse()
		}
		if (c.Verdict == Worse || c.Verdict == Better || unlike) && s.hides(r, claim, main) {
			all = append(all, r)
		}
	}
	weight := func(r regression) int {
		return slices.Index([]bool{r.requested && r.Verdict == Worse, r.requested, r.Verdict == Worse, true}, true)
	}
	slices.SortStableFunc(all, func(a, b regression) int { return cmp.Or(weight(a)-weight(b), cmp.Compare(b.ratio.Low, a.ratio.Low)) })
	for _, r := range all {
		hidden = append(hidden, finding.Regression{
			Result:  r.nameIn(claim),
			Noun:    r.Table.noun(),
			Worse:   r.worse,
			Better:  r.better,
			Ratio:   r.ratio,
			Medians: r.medians(),
			Covered: r.Primary || r.Table.fault,
		})
	}
	return hidden
}

// medians formats the results of the worse and the better side, or returns "" unless both are exact.
func (r regression) medians() string {
	worse := r.Row.Cells[r.worse].Estimate
	better := r.Row.Cells[r.better].Estimate
	if worse.N == 0 || better.N == 0 || worse.AtLeast || better.AtLeast || !r.ratio.Known() {
		return ""
	}
	unit := r.Table.Unit
	return unit.Format(worse.Value) + " against " + unit.Format(better.Value)
}

// nameIn names the result. It describes the main setup of a matrix in the headline's words.
func (r regression) nameIn(claim finding.Claim) string {
	m, _ := claim.(finding.Setups)
	if r.requested || len(m.Stores) < 2 || len(m.All) < 2 || m.MainSetup().Settings != "" {
		return r.result()
	}
	named := !r.Table.phase || len(r.Of.Workload.Phases) > 1
	return r.Table.noun() + phrase.If(named, " of "+r.Row.Name) + " " + m.MainSetup().Size.String()
}

// hides reports whether a claim needs to be qualified by a regression. Unless the claim compares
// setups, its headline states the finding `main`.
func (s *Summary) hides(r regression, claim finding.Claim, main finding.Finding) bool {
	behind, news := main.LeadOver(r.worse), true
	if m, is := claim.(finding.Setups); is {
		behind, news = r.relateTo(m)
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
	case s.Metric.definition().Group == metric.Search && !r.Primary: // each side ran at its own rate
		return false
	case behind == 0:
		return true
	}
	// A slower store is usually worse in other metrics too. For a change to one store, only a
	// still larger regression is news.
	return !r.Primary && !slices.Contains(r.Of.By, "store") && r.ratio.Low > behind*(1+s.Margin)
}

// relateTo returns the largest ratio by which the headline puts the worse side behind, and whether
// the regression can be news at all. Unless its metric was requested, it must concern the main
// setup, and a result that the claim does not rank.
func (r regression) relateTo(m finding.Setups) (behind float64, news bool) {
	key := r.Of.By[0]
	worse := r.Of.Sides[r.worse].runs[0].Value(key)
	differ := false
	for _, p := range m.MainPairs() {
		differ = differ || p.Ratio.Behind()
		if p.Ratio.Behind() && p.Behind == worse {
			behind = max(behind, p.Ratio.High)
		}
	}
	if r.requested {
		return behind, true
	}
	inMain := func(series string) bool { return slices.Contains(m.MainSetup().Series, series) }
	main := slices.ContainsFunc(r.Of.SeriesOf(r.Row, r.worse), inMain) || slices.ContainsFunc(r.Of.SeriesOf(r.Row, r.better), inMain)
	// The total of a mixed phase can hide an operation that separate clients run.
	ranked := r.Primary && (!r.Table.definition().Additive || !r.Of.Workload.Mixed())
	// Several setups have hundreds of results, so chance findings need a stricter level.
	return behind, main && !ranked && (differ || len(m.All) == 1 || r.Adjusted <= matrix.DetailLevel)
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
	return c.Table.Unit != metric.Fraction && min(math.Abs(c.Difference.Low), math.Abs(c.Difference.High)) > c.Of.Margin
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
	return finding.Failures{Rate: f.String(), Op: f.op}.String()
}

// unexpectedFailures returns the worst failures for a headline, or nil.
func (l *Workload) unexpectedFailures(d *Differences) *finding.Failures {
	all := l.failures(d)
	worst, found := worstFailures(all)
	if !found {
		return nil
	}
	others := slices.DeleteFunc(all, func(f operationFailures) bool { return f.series == worst.series && f.side == worst.side })
	f := &finding.Failures{Rate: worst.String(), Op: worst.op}
	_, f.Several = worstFailures(others)
	if worst.shared {
		f.On = worst.side
	} else if len(l.Series) > 1 {
		f.On = l.shortNames()(worst.series)
	}
	f.On = storename.Of(l.Runs).Series(f.On)
	return f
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
				f.shared = len(sides) > 1
				if f.failed > 0 {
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
