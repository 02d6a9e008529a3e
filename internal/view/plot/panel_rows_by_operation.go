package plot

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// partRows repeats the rows of the setups for each operation, phase or fault.
type partRows struct {
	setupRows
	parts []comparison.Part
}

// panel returns a panel with the names of the rows.
func (r partRows) panel(heading string, unit metric.Unit) chart.Panel {
	p := chart.Panel{YLabel: heading, Y: LinearScale(unit)}
	for _, part := range r.parts {
		if part.Op == comparison.AnyFault && len(r.names) > 1 { // the setups name their faults
			part.Name = ""
		}
		for _, setup := range r.names {
			p.Groups = append(p.Groups, joinWords(part.Name, setup))
		}
	}
	return p
}

// inPartRows is like [inRows], for every part.
func inPartRows[T any](r partRows, of func(*comparison.Series, comparison.Part) T) [][]T {
	placed := make([][]T, len(r.stores))
	for _, part := range r.parts {
		for i, own := range inRows(r.setupRows, func(s *comparison.Series) T { return of(s, part) }) {
			placed[i] = append(placed[i], own...)
		}
	}
	return placed
}

// addTargets draws the targets on a metric across the rows that they apply to.
func (r partRows) addTargets(p *chart.Panel, w *concluded.Workload, of workload.MetricName) {
	var byRow []comparison.Part
	for _, part := range r.parts {
		byRow = append(byRow, slices.Repeat(answered(of, part), len(r.names))...)
	}
	addTargets(p, w, of, byRow...)
}

// explainWhiskers adds a note to a figure of bars without leads.
func explainWhiskers(f *chart.Figure) {
	if f.Intervals() {
		addNotes(f, "whiskers are 95 % confidence intervals")
	}
}
