package web

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/view/page"
)

func experimentAddress(id int64) string { return fmt.Sprintf("/experiments/%d", id) }

// experiment shows an experiment's slides, its table and its command.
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
	var top opening
	var sections []page.Section
	c, err := s.readSelected(r, selected)
	if err == nil {
		const mostSlides = 12
		top, err = s.openingOf(r.Context(), c, mostSlides)
		top.Verdict, sections = c.answer(top.page)
		top.Links = slices.Insert(top.Links, 0, page.Link{Name: "Charts", Address: fmt.Sprintf("/charts?experiment=%d", id)})
	}
	top.explain(err)
	top.Violated, err = s.violatedRuns(r, selected)
	top.explain(err)
	listed := entryOf(results.Describe(r.Context(), s.Archive, id))
	if listed.Runs > 0 {
		top.Links = slices.Insert(top.Links, 0, page.Link{Name: "Runs", Address: to("/runs", selected)})
	} else if top.Nothing != "" {
		top.Nothing = "The experiment has no runs."
	}
	top.Title = fmt.Sprintf("Experiment %d", id)
	top.Lead = listed.Subject()
	top.Experiment = &listed
	sections = append(sections, page.Section{ID: "command", Title: "Command", Code: []string{e.Command}})
	title := frame{Title: top.Title, Here: "Results", OwnHeading: true}
	return s.page(w, title, part{"opening", top}, part{"sections", sections})
}

// answer returns the sections above and below an experiment's slides. A sizing's first slide states its verdict.
func (c compared) answer(p page.Page) (above, below []page.Section) {
	withID := func(id string) []page.Section {
		return slices.DeleteFunc(slices.Clone(p.Sections), func(s page.Section) bool { return s.ID != id })
	}
	verdict := withID("verdict")
	if c.Verdict != nil && len(verdict) == 0 { // the slides could not be drawn
		verdict = []page.Section{page.VerdictSection(c.Verdict)}
	}
	if c.Verdict != nil && c.Verdict.Sizing != nil {
		return nil, append(withID("review"), verdict...)
	}
	if len(c.Workloads) > 1 {
		below = withID("review")
	}
	return verdict, append(below, c.summary())
}

// summary returns the report's summary, linked to the pages that show its evidence.
func (c compared) summary() page.Section {
	section := page.SummarySection(c.Comparison)
	if sentence := page.SincePrevious(c.Comparison); sentence != "" {
		section.Conclusion.Others = append(section.Conclusion.Others, sentence)
	}
	results := func(l *conclusion.Workload) string {
		one := c
		one.selected = c.ofWorkload(l)
		return one.address("/compare", c.by, c.base)
	}
	if len(c.Workloads) > 1 {
		for i, l := range c.Workloads {
			section.Conclusion.Findings[i].Workload.Address = results(l)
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
	return to("/runs", "run:"+strings.Join(ids, ","))
}
