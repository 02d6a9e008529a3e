package comparison

import (
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/design"
)

// RepeatsUntilHeadline reports whether some rows come from an experiment that repeats until its
// headline is decided.
func RepeatsUntilHeadline(rows []*Row) bool {
	return slices.ContainsFunc(rows, func(r *Row) bool { return r.ComparedRun != nil && r.Budget > 0 })
}

// repeats counts the results that have too few repeats for a confidence interval.
type repeats struct {
	few, groups int        // the results with too few repeats, and all results
	fewRuns     int        // those of the few that would have too few even without reused clusters
	min         int        // the lowest repeat count among them
	medians     bool       // some of the few are medians
	affects     []Affected // the results with too few repeats
}

func repeatsOf(w *Workload) repeats {
	return countFew(w, enoughRepeats)
}

// noteParametric says that geometric means have their intervals only by assuming normal noise. It is for
// a workload that has no warning about too few repeats.
func noteParametric(wl *Workload) []Caveat {
	r := countFew(wl, func([]*Row, bool) int { return stats.Enough })
	if r.fewRuns == 0 {
		return nil
	}
	w := r.warning("confidence intervals that do not assume normal noise", stats.Enough, "")
	w.Severity = record.SeverityNote
	return NewCaveat(w, r.affected()...)
}

func countFew(w *Workload, enoughFor func(rows []*Row, geometric bool) int) repeats {
	r := repeats{min: math.MaxInt}
	for _, s := range w.Series {
		for _, o := range s.Operations {
			r.groups++
			geometric := usesGeometricMean(o.Rows) && len(w.Faults) == 0
			enough := enoughFor(o.Rows, geometric)
			if n := countRepeats(o.Rows); n < enough {
				r.few++
				r.min = min(r.min, n)
				r.medians = r.medians || !geometric
			}
			if len(o.Rows) < enough {
				r.fewRuns++
				r.affects = append(r.affects, Affected{Series: s.Name, Phase: o.Phase, Group: o.Group, Op: o.Op})
			}
		}
	}
	return r
}

// enoughRepeats returns the number of repeats from which a result gets no warning. An experiment that
// repeats until its headline is decided is about ratios, which have an interval a round before the values do.
func enoughRepeats(rows []*Row, geometric bool) int {
	switch {
	case !geometric:
		return stats.Enough
	case RepeatsUntilHeadline(rows):
		return design.FewestRounds(rows[0].Setup.Paired)
	}
	return stats.FewestPaired
}

func (r repeats) and(more repeats) repeats {
	if r.groups == 0 {
		return more
	}
	return repeats{few: r.few + more.few, groups: r.groups + more.groups, min: min(r.min, more.min)}
}

// name returns the name of the interval that is shown with the values.
func (r repeats) name() string {
	switch {
	case r.few == 0:
		return fmt.Sprintf("%g %% interval", 100*stats.Confidence)
	case r.min == stats.Fewest && r.few == r.groups:
		return "range"
	case r.min == stats.Fewest:
		return fmt.Sprintf("%g %% interval, or range", 100*stats.Confidence)
	}
	return "interval"
}

func (r repeats) warnings(w *Workload) []Caveat {
	if r.fewRuns == 0 {
		return noteParametric(w)
	}
	confidence := ""
	if r.min == stats.Fewest {
		confidence = fmt.Sprintf("%g %%", 100*stats.RangeConfidence)
	}
	needed := stats.FewestPaired
	if r.medians {
		needed = stats.Enough
	}
	interval := "a confidence interval of each " + stats.AverageKinds{Geometric: !r.medians}.Singular()
	return NewCaveat(r.warning(interval, needed, confidence), r.affected()...)
}

func (r repeats) warning(interval string, needed int, confidence string) record.Warning {
	return warning.FewRepeats.New(
		warning.String("interval", interval),
		warning.Int("repeats", r.min),
		warning.Int("needed", needed),
		warning.Int("short", r.few).If(r.few < r.groups),
		warning.Int("results", r.groups),
		warning.String("confidence", confidence))
}

func (r repeats) affected() []Affected {
	if r.few == r.groups {
		return []Affected{Everything}
	}
	return r.affects
}
