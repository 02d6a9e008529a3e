package web

import (
	"errors"
	"net/http"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// difference compares two selections, such as the runs before and after a change.
func (s *Server) difference(w http.ResponseWriter, r *http.Request) error {
	other, err := s.selected(r)
	if err != nil {
		return err
	}
	baseline, err := s.parseSelection(r, r.FormValue("baseline"))
	if err != nil {
		return err
	}
	if strings.TrimSpace(r.FormValue("baseline")) == "" {
		return badRequestf("The parameter `baseline` is missing: it selects the runs to compare with.")
	}
	margin, metrics := r.FormValue("margin"), r.FormValue("metric")
	criteria, err := requestedCriteria(margin, metrics)
	if err != nil {
		return err
	}
	q := results.Query{Selection: baseline, Other: other, Criteria: criteria, Needs: difference.Needs{Params: true}, OverTime: metrics == ""}
	result, err := results.Of(r.Context(), s.Archive, q)
	switch {
	case errors.Is(err, difference.ErrSides):
		return &badRequest{err.Error()}
	case err != nil:
		return explainNoRuns(err)
	}
	chosen, err := result.Lead(r.Context(), s.Archive, q)
	if err != nil {
		return err
	}
	before, after := baseline.String(), other.String()
	links := []page.Link{
		{Name: "Runs before", Address: to("/runs", before)},
		{Name: "Runs after", Address: to("/runs", after)},
		{Name: "Charts of both", Address: to("/compare", either(baseline, other))},
	}
	d := &deck.Drawing{From: s.Archive, Program: s.Program, Selection: either(baseline, other), Inline: true, LinkSlide: linksOfSlide}
	sections, err := d.OverTime(r.Context(), s.Archive, result.Comparison)
	if err != nil {
		return err
	}
	sections = append(sections, page.DifferenceSections(result.Differences, result.Comparison, metrics)...)
	sections = append(sections,
		page.Section{ID: "command", Title: "Command", Code: []string{s.withCriteria(s.commandLine("compare", before, after), margin, metrics)}})
	return s.page(w, frame{Title: "Comparison", Lead: strings.Join(chosen.Missing, " "), Here: "Compare"}, part{"links", links}, part{"sections", sections})
}

// either returns the selection of the runs that are in one of two selections.
func either(a, b *selection.Expression) string {
	if b.String() == "" {
		return ""
	}
	return "(" + a.String() + ") OR (" + b.String() + ")"
}
