package page

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/tables"
)

const verdictID = "verdict"

// VerdictSection returns the section with which a page opens if thresholds or targets apply.
func VerdictSection(v *verdict.Verdict) Section {
	title, _ := compose.TitleAndLines(v)
	s := Section{ID: verdictID, Title: title, verdict: compose.PanelOf(v)}
	if len(v.Notes) > 0 {
		s.Groups = []tables.Group{{Name: "Notes", Notes: v.Notes}}
	}
	if v.Gate != nil && len(v.Gate.Results) > 0 {
		s.Collapsed = "All gated results, and notes"
		for _, own := range compose.GatedResults(v) {
			s.Tables = append(s.Tables, compose.PageTables(own)...)
		}
	}
	if v.Sizing != nil {
		if v.Sizing.Recommendation != "" {
			s.verdict.Lines = append(s.verdict.Lines, v.Sizing.Recommendation)
		}
		s.Tables = []tables.Named{{Name: tables.DescribeCandidates(v.Sizing), Table: tables.Candidates(v.Sizing)}}
		s.Tables = append(s.Tables, tables.Failovers(v.Sizing, v.Sizing.Candidates, true)...)
		s.Groups = []tables.Group{{Name: "Notes", Notes: slices.Concat(tables.SizingConditions(v.Sizing), v.Sizing.Details, v.Notes)}}
		if v.Sizing.Command != "" {
			s.Groups[0].Notes = append(s.Groups[0].Notes, tables.IntroduceCommand(v.Sizing))
			s.Code = []string{v.Sizing.Command}
		}
	}
	if all := tables.Capacities(v.Capacities); len(all) > 0 {
		s.Collapsed = "All steps"
		s.Tables = all
		s.Text = []string{tables.CapacityCaption}
	}
	return s
}
