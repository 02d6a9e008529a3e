package summary

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// JudgedRow is a row of the judged table, with its case. The case has no rivals if the summary does not rank the row.
type JudgedRow struct {
	finding.Case
	Series [][]string // the names of each side's series
	// Parts are the results that the row covers. One without an operation stands for its phase or client group.
	Parts []comparison.Part
}

// Results returns the rows of a metric as a chart draws them, which is with one throughput for each phase or client group.
// Only stores that are compared setup by setup are ranked in another metric than the primary one.
func (s *Summary) Results(metric string) (all []JudgedRow) {
	d := s.Differences
	isPrimary := metric == s.Metric.Name
	bySetup := s.Findings.BySetup.All != nil
	if len(s.Findings.Cases) == 0 || d.Table(metric) == nil || !isPrimary && !bySetup {
		return nil
	}
	t := d.Table(metric)
	w := d.Workload
	places := newPlacer(d)
	add := func(row *difference.Cells, name string, parts []comparison.Part, ranked bool) {
		ranking := rank(d, t.RunMetric, row)
		if len(ranking.Entries) == 0 {
			return
		}
		ranking.Name = name
		r := JudgedRow{Case: places.caseOf(ranking), Parts: parts}
		r.Metric = metric
		if len(parts) > 1 {
			r.Place[slices.Index(places.axes, finding.OperationAxis)] = ""
		}
		if !ranked {
			r.Case = finding.Case{Place: r.Place}
		}
		for side := range row.Cells {
			r.Series = append(r.Series, d.SeriesOf(row, side))
		}
		all = append(all, r)
	}
	decidedBySetup := isPrimary && bySetup
	for i := 0; decidedBySetup && i < len(d.BySetup.Setups); i++ {
		for _, r := range d.BySetup.Setups[i].Results {
			add(r.Cells, r.Label, partsOfResult(r, t.Definition().Additive), true)
		}
	}
	isRanked := w.CoversPart(t.RunMetric)
	if isPrimary {
		isRanked = w.PrimaryFor(t.RunMetric)
	}
	for _, row := range t.AllRows() {
		part := row.Part()
		covered := []comparison.Part{part}
		name := RowName(w, comparison.Part{Phase: row.Phase, Group: row.Group, Op: row.Op, Name: row.Name})
		if t.Definition().Additive {
			covered = moreslices.Filter(w.Counted(), func(p comparison.Part) bool { return p.Phase == row.Phase && p.Group == row.Group })
			isTotal := len(covered) > 1 && row.Op == "" || len(covered) == 1 && row.Op == covered[0].Op
			if !isTotal {
				continue
			}
			part.Op = ""
		}
		ranked := slices.ContainsFunc(covered, isRanked)
		if !ranked || !decidedBySetup {
			add(row, name, []comparison.Part{part}, ranked)
		}
	}
	return all
}

func partsOfResult(r *difference.UnitResult, additive bool) (parts []comparison.Part) {
	for _, op := range r.Operations {
		part := comparison.Part{Phase: op.Phase}
		if !additive {
			part.Op = op.Op
		}
		parts = append(parts, part)
	}
	return slices.Compact(parts)
}
