package pages

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/selection"
)

func experimentAddress(id int64) string { return fmt.Sprintf("/experiments/%d", id) }

// experiment shows an experiment's summary, with the scorecard if it has one, and its command.
func (s *Server) experiment(w http.ResponseWriter, r *http.Request) error {
	text := r.PathValue("experiment")
	id, err := strconv.ParseInt(text, 10, 64)
	if err != nil || id < 1 {
		return &notFound{fmt.Sprintf("Invalid experiment ID %q.", text)}
	}
	e, err := s.Archive.Experiment(r.Context(), id)
	if err != nil {
		return err
	}
	selected := fmt.Sprintf("experiment:%d", id)
	expression, err := selection.Parse(selected)
	if err != nil {
		return err
	}
	var c compared
	ids, _, err := comparison.Find(r.Context(), s.Archive, expression)
	if err == nil {
		c, err = s.read(r, expression, ids)
	}
	parts := []part{{"links", []report.Link{{Name: "Runs", Address: to("/", selected)}, {Name: "Charts and details", Address: to("/compare", selected)},
		{Name: "HTML report", Address: to("/files/report.html", selected)}}}}
	var noRuns *comparison.NoRuns
	var noResults *notFound
	switch {
	case errors.As(err, &noRuns):
		parts = []part{{"nothing", "The experiment has no runs."}}
	case errors.As(err, &noResults):
		parts = []part{{"links", []report.Link{{Name: "Runs", Address: to("/", selected)}}}, {"nothing", noResults.Error()}}
	case err != nil:
		return err
	case c.Verdict != nil && c.Verdict.Sizing != nil:
		page, err := s.review(r.Context(), c, true)
		if err != nil {
			return err
		}
		return s.page(w, frame{Title: fmt.Sprintf("Experiment %d", id), Here: "Experiments"}, append(parts, part{"sections", page.Sections})...)
	default:
		parts = append(parts, part{"sections", []report.Section{c.summary()}})
	}
	if c.Comparison != nil && c.Verdict != nil {
		parts = slices.Insert(parts, 0, part{"sections", []report.Section{report.VerdictSection(c.Verdict)}})
	}
	parts = append(parts, part{"sections", []report.Section{{ID: "command", Title: "Command", Code: []string{e.Command}}}})
	return s.page(w, frame{Title: fmt.Sprintf("Experiment %d", id), Here: "Experiments"}, parts...)
}

// summary returns the report's summary, linked to the pages that show its evidence.
func (c compared) summary() report.Section {
	section := report.SummarySection(c.Comparison)
	if sentence := report.SincePrevious(c.Comparison); sentence != "" {
		section.Conclusion.Others = append(section.Conclusion.Others, sentence)
	}
	results := func(l *comparison.Workload) string {
		one := c
		one.selected = c.ofWorkload(l)
		return one.address("/compare", c.by, c.base)
	}
	if len(c.Workloads) > 1 {
		for i, l := range c.Workloads {
			section.Conclusion.Findings[i].Workload.Address = results(l)
		}
	}
	if card := section.Scorecard(); card != nil {
		card.Link = func(row comparison.ScorecardRow, cell comparison.ScorecardCell) string {
			switch {
			case row.Metric != "" && cell.State != comparison.ScorecardFailed:
				return results(row.Workload)
			case len(cell.Runs) > 0:
				return runList(cell.Runs)
			}
			return to("/compare", c.selected)
		}
	}
	return section
}

// runList returns the URL that lists some runs. It lists at most a page of them, which keeps
// the URL short.
func runList(runs []int64) string {
	var ids []string
	for _, run := range runs[:min(len(runs), perPage)] {
		ids = append(ids, strconv.FormatInt(run, 10))
	}
	return to("/", "run:"+strings.Join(ids, ","))
}
