package summary

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/format"
)

// detailLevel is the significance level of the regressions in a matrix whose sides are not shown to differ.
const detailLevel = 0.01

// regression is a result in which a side is significantly worse than another. Either of them may be the baseline.
type regression struct {
	difference.Compared
	worse, better int           // sides
	ratio         finding.Ratio // of the worse side to the better
	requested     bool          // the user named the metric
}

// hiddenRegressions returns the regressions that the headline's finding does not imply, the most
// important first.
func (s *Summary) hiddenRegressions(d *difference.Differences, claim finding.Setups, main finding.Finding) (hidden []finding.Regression) {
	var all []regression
	for _, c := range d.AllPairs() {
		if c.Versus > 0 && !isByStore(d) { // only stores have no natural baseline
			continue
		}
		r := regression{c, c.Side, c.Versus, c.Ratio(), !c.Primary && slices.Contains(d.Workload.Requested, c.Table.Name)}
		// A requested result is stated even if the sides are unlike, which the summary says too.
		unlike := r.requested && c.Verdict == difference.Different && c.Table.Better != "" && c.ReservedBy == "" && r.ratio.Known()
		if c.Verdict == difference.Better || unlike && r.ratio.Value < 1 {
			r.worse, r.better = c.Versus, c.Side
			r.ratio = r.ratio.Inverse()
		}
		if (c.Verdict == difference.Worse || c.Verdict == difference.Better || unlike) && s.hides(r, claim, main) {
			all = append(all, r)
		}
	}
	priority := func(r regression) int {
		switch {
		case r.requested && r.isLoss():
			return 0
		case r.requested:
			return 1
		case r.isLoss():
			return 2
		}
		return 3
	}
	slices.SortStableFunc(all, func(a, b regression) int {
		return cmp.Or(priority(a)-priority(b), cmp.Compare(b.ratio.Low, a.ratio.Low))
	})
	for _, r := range all {
		hidden = append(hidden, finding.Regression{
			Result:  r.nameIn(claim),
			Noun:    r.Table.Noun(),
			Worse:   r.worse,
			Better:  r.better,
			Ratio:   r.ratio,
			Medians: r.medians(),
			Covered: r.Primary || r.Table.Fault,
		})
	}
	return hidden
}

// isLoss reports whether a side is worse than a baseline that the user knows as one.
func (r regression) isLoss() bool {
	return r.Verdict == difference.Worse && (!isByStore(r.Of) || !r.Of.Default)
}

// isByStore reports whether the sides are stores. Those of two selections or archives have no key.
func isByStore(d *difference.Differences) bool { return len(d.By) > 0 && d.By[0] == "store" }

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
func (r regression) nameIn(s finding.Setups) string {
	if r.requested || len(s.Stores) < 2 || len(s.All) < 2 || s.MainSetup().Settings != "" {
		return r.Result()
	}
	named := !r.Table.Phase || len(r.Of.Workload.Phases) > 1
	return r.Table.Noun() + format.If(named, " of "+r.Row.Name) + " " + s.MainSetup().Size.String()
}

// hides reports whether a claim needs to be qualified by a regression. Unless the claim compares
// setups, its headline states the finding `main`.
func (s *Summary) hides(r regression, claim finding.Setups, main finding.Finding) bool {
	behind, news := main.LeadOver(r.worse), true
	if claim.All != nil {
		behind, news = r.relateTo(claim)
	}
	switch {
	case !news, metric.Of(r.Table.Name).Anomaly && !r.ratio.Known(): // anomalies have their own clause
		return false
	case r.Row.Op == "" && !r.Table.Phase: // a total repeats its operations
		return false
	case r.requested && (behind == 0 || r.isLoss()):
		return true
	case !r.BeyondMargin():
		return false
	case s.Metric.Definition().Group == metric.Search && !r.Primary: // each side ran at its own rate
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
func (r regression) relateTo(s finding.Setups) (behind float64, news bool) {
	key := r.Of.By[0]
	worse := r.Of.Sides[r.worse].RunList[0].Value(key)
	differ := false
	for _, p := range s.MainPairs() {
		differ = differ || p.Ratio.Deficit() > 0
		if p.Behind == worse {
			behind = max(behind, p.Ratio.Deficit())
		}
	}
	if r.requested {
		return behind, true
	}
	inMain := func(series string) bool { return slices.Contains(s.MainSetup().Series, series) }
	main := slices.ContainsFunc(r.Of.SeriesOf(r.Row, r.worse), inMain) || slices.ContainsFunc(r.Of.SeriesOf(r.Row, r.better), inMain)
	// The total of a mixed phase can hide an operation that separate clients run.
	ranked := r.Primary && (!r.Table.Definition().Additive || !r.Of.Workload.Mixed())
	// Several setups have hundreds of results, so chance findings need a stricter level.
	credible := differ || len(s.All) == 1 || r.Adjusted <= detailLevel
	return behind, main && !ranked && credible
}
