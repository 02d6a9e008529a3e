package plot

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// setupValues gives a chart the same numbers as the table of setups.
type setupValues struct {
	l        *conclusion.Workload
	bySeries map[string]storeResults    // empty unless the summary compares setups
	aligned  map[string]finding.Aligned // the series that omit some rounds
}

// storeResults holds the results of a setup, and the index of one store in them.
type storeResults struct {
	results  []finding.SetupResult
	store    int
	narrowed bool // the results omit some rounds of the series
}

// panelValues supplies the values of one panel.
type panelValues struct {
	marked bool // an earlier row has the marks of the same requests
	figure workload.Figure
	of     func(*comparison.Series) stats.Estimate
	parts  []comparison.Part // that each value is of
}

// addTargets draws the targets that apply to all parts behind the values.
func (v panelValues) addTargets(p *chart.Panel, l *conclusion.Workload, of workload.Figure) {
	for _, limit := range placedLimits(l, of, v.parts) {
		if limit.places == nil {
			addTarget(p, limit)
		}
	}
}

func newSetupValues(l *conclusion.Workload) *setupValues {
	l = summarized(l)
	v := &setupValues{l: l, bySeries: map[string]storeResults{}, aligned: map[string]finding.Aligned{}}
	v.use(l.Summarize().Findings.BySetup.All)
	return v
}

// use takes the values of some setups from their results.
func (v *setupValues) use(setups []finding.Setup) {
	for _, setup := range setups {
		for store, name := range setup.Series {
			v.bySeries[name] = storeResults{setup.Results, store, setup.OtherRounds != nil}
		}
	}
}

// resultWith returns the result that covers a part. A part without an operation stands for its phase.
func resultWith(results []finding.SetupResult, part comparison.Part) (finding.SetupResult, bool) {
	covers := func(op finding.Operation) bool { return op.Phase == part.Phase && (part.Op == "" || op.Op == part.Op) }
	for _, r := range results {
		if slices.ContainsFunc(r.Operations, covers) {
			return r, true
		}
	}
	return finding.SetupResult{}, false
}

func isThroughput(of workload.Figure) bool {
	return of == workload.FigureThroughput || of == workload.FigurePerThread
}

// align omits the rounds that some of the series lack, and reports whether there were any. Series that
// have no round in common keep all of theirs, because they would otherwise not be drawn.
func (v *setupValues) align(series []*comparison.Series) (narrowed, disjoint bool) {
	rounds := v.l.Summary.Findings.Rounds
	if rounds == nil {
		return false, false
	}
	var names []string
	for _, s := range series {
		if s != nil {
			names = append(names, s.Name)
		}
	}
	aligned := rounds.Align(names)
	for name, a := range aligned {
		if len(a.Runs) == 0 && !v.bySeries[name].narrowed {
			return false, true
		}
	}
	maps.Copy(v.aligned, aligned)
	for name := range aligned {
		if !v.bySeries[name].narrowed { // its results are those of all rounds
			delete(v.bySeries, name)
		}
	}
	return len(aligned) > 0, false
}

// separately returns a panel for each part. Phases never share a value, because their average was not measured.
func (v *setupValues) separately(of workload.Figure, parts []comparison.Part) (panels []panelValues) {
	for _, part := range parts {
		value := func(s *comparison.Series) stats.Estimate { return v.ofPart(s, of, part) }
		panels = append(panels, panelValues{figure: of, parts: answered(of, part), of: value})
	}
	return panels
}

func (v *setupValues) ofPart(s *comparison.Series, of workload.Figure, part comparison.Part) stats.Estimate {
	own := v.bySeries[s.Name]
	result, found := resultWith(own.results, comparison.Part{Phase: part.Phase})
	if found && !result.Combined && of == workload.FigureThroughput && string(of) == v.l.Primary().Name {
		return result.Estimates[own.store] // it omits the operations that are only background load
	}
	aligned, narrowed := v.aligned[s.Name]
	if narrowed && groupOf(of) != metric.Search {
		return aligned.Value(string(of), finding.Operation{Phase: part.Phase, Op: part.Op})
	}
	return answer(s, of, part)
}

// withRunsDrawn returns a workload without the runs that align has omitted.
func (v *setupValues) withRunsDrawn(l *conclusion.Workload) *conclusion.Workload {
	narrowed := l.Copy()
	narrowed.Series = nil
	kept := map[*comparison.Run]bool{}
	for _, whole := range l.Series {
		s := *whole
		aligned, omits := v.aligned[s.Name]
		if omits && len(aligned.Runs) > 0 {
			s.Rows = slices.DeleteFunc(slices.Clone(s.Rows), func(r *comparison.Row) bool { return !slices.Contains(aligned.Runs, r.RunID) })
			s.Runs = len(comparison.RunsOf(s.Rows))
		}
		for _, row := range s.Rows {
			kept[row.Run] = true
		}
		narrowed.Series = append(narrowed.Series, &s)
	}
	narrowed.Runs = slices.DeleteFunc(slices.Clone(l.Runs), func(r *comparison.Run) bool { return !kept[r] })
	return narrowed
}
