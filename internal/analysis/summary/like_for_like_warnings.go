package summary

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// primaryConditions compares the guarantees, transports and premises of the sides in their primary results.
func primaryConditions(d *difference.Differences, rankings []Ranking) finding.Conditions {
	var cases [][]*comparison.Conditions
	// Sides without a value count too, because the conclusion names them.
	for _, row := range d.Table(d.Primary).Rows {
		if !row.Cells[len(row.Cells)-1].Primary {
			continue
		}
		sides := make([]*comparison.Conditions, len(row.Cells))
		for side, cell := range row.Cells {
			if cell.Ran {
				sides[side] = &row.Samples[side].Under
			}
		}
		cases = append(cases, sides)
	}
	c := d.CompareConditions(cases)
	for _, w := range d.Caveats {
		if warning.UnlikeWork(w.Code) {
			c.UnlikeWork = append(c.UnlikeWork, w.Message)
		}
		if comparison.IsOfPremise(w) && slices.ContainsFunc(rankings, Ranking.hasUnequalPremises) {
			c.Premises = append(c.Premises, w.Message)
		}
	}
	return c
}

func (r Ranking) hasUnequalPremises() bool {
	return slices.ContainsFunc(r.Row.Samples, func(a difference.Sampled) bool {
		return slices.ContainsFunc(r.Row.Samples, func(b difference.Sampled) bool { return a.Premise.Against(b.Premise) != "" })
	})
}
