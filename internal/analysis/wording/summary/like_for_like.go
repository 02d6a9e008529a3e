package summary

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// adviseFairSettings makes the next command the one that the experiment's plan found to be fair, if it found one.
func (s *Summary) adviseFairSettings(w *comparison.Workload, experiments []record.Experiment) {
	i := slices.IndexFunc(experiments, func(e record.Experiment) bool { return e.ID == w.Runs[0].Experiment })
	if i < 0 || s.Differences == nil || !s.unlike && !slices.ContainsFunc(s.Differences.Caveats, comparison.IsAboutPremise) {
		return
	}
	plan, err := design.Decode(experiments[i].Plan)
	if err != nil || plan.FairSettings == nil {
		return
	}
	s.Command = nextcommand.WithSettings(nextcommand.WithShippedSuite(experiments[i].Command), string(plan.FairSettings.Reads), plan.FairSettings.Options)
	s.Findings.MakesFair = s.Command != ""
}

// ranksNoStores reports whether the sides are stores of which no two are like for like in any case.
// More repeats cannot change that.
func (s *Summary) ranksNoStores() bool {
	ranks := func(c finding.Case) bool { return !c.Incomparable }
	return s.unlike && slices.Equal(s.Differences.By, []string{"store"}) && !slices.ContainsFunc(PlainCases(s.Ranking), ranks)
}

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
	for _, caveat := range d.Caveats {
		if warning.UnlikeWork(caveat.Code) {
			c.UnlikeWork = append(c.UnlikeWork, caveat.Message)
		}
		if comparison.IsAboutPremise(caveat) && slices.ContainsFunc(rankings, Ranking.hasUnequalPremises) {
			c.Premises = append(c.Premises, caveat.Message)
		}
	}
	return c
}

func (r Ranking) hasUnequalPremises() bool {
	return slices.ContainsFunc(r.Row.Samples, func(a difference.Sampled) bool {
		return slices.ContainsFunc(r.Row.Samples, func(b difference.Sampled) bool { return a.Premise.Against(b.Premise) != "" })
	})
}
