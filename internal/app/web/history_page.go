package web

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/analysis/historygate"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/terminal"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

const historyPath = "/charts/history"

// historyList is the data of the template "changes".
type historyList struct {
	*historygate.History
	Entries []historyEntry
}

// historyEntry is a change with the URLs of its chart and its comparison.
type historyEntry struct {
	*history.Change
	Number            int
	Chart, Comparison string
	Drawn             bool // the page shows this change's chart
}

// history lists the changes of the selected runs, and draws all of them or the requested one.
func (s *Server) history(w http.ResponseWriter, r *http.Request) error {
	expression, err := s.selected(r)
	if err != nil {
		return err
	}
	o, err := historyOptions(r)
	if err != nil {
		return err
	}
	ids, err := s.find(r.Context(), expression)
	if err != nil {
		return err
	}
	text := expression.String()
	form := selectionForm{
		Action: historyPath, Select: text, Button: "Show", Command: s.withCriteria(s.commandLine("history", text), o.Margin, o.Metric),
		Fields: []field{
			{Name: "margin", Label: labels["margin"], Value: o.Margin},
			metricField(o.Metric),
			{Name: "over", Label: labels["over"], Value: o.Over},
		},
	}
	if err := s.begin(w, frame{Title: "History", Here: "History"}); err != nil {
		return err
	}
	if err := execute(w, "choosing", form); err != nil {
		return err
	}
	if err := flushWithProgress(w, "Searching for changes…"); err != nil {
		return err
	}
	c, h, err := s.readHistory(r.Context(), expression, ids, o)
	if err != nil {
		return err
	}
	workloads := workloadChoice(c, text, o)
	d := &deck.Drawing{From: s.Archive, Program: s.Program, Selection: text, Inline: true}
	if !terminal.NewHistory(h).OnlySizings() {
		if err := execute(w, "changes", listOf(h, text, o)); err != nil {
			return err
		}
	}
	figure, err := historyFigure(c, h, o)
	sections, err := sectionsOf(d, figure, err, c.Workloads[0], "history", o, text)
	if err != nil {
		return err
	}
	sections[0].ID = "chart"
	if err := execute(w, "sections", append(sections, page.OverTimeSections(h.OverTime, h)...)); err != nil {
		return err
	}
	choices := []choice{otherKinds("history", text, false)}
	if len(workloads.Links) > 1 {
		choices = slices.Insert(choices, 0, workloads)
	}
	if err := execute(w, "choices", choices); err != nil {
		return err
	}
	return s.end(w)
}

// linksOfSlide returns the downloads of a slide on what changed, and a link to its other form.
func linksOfSlide(p chart.Provenance) []page.Link {
	byThreads := address(historyPath, query(p.Selection, plot.Options{By: "threads"})) + "#chart"
	return append(files(p.Kind, query(p.Selection, plot.OptionsOf(p))), page.Link{Name: "By nodes and threads", Address: byThreads})
}

// historyOptions reads and checks the options of a history.
func historyOptions(r *http.Request) (o plot.Options, err error) {
	o = plot.Options{By: r.FormValue("by"), Over: r.FormValue("over"), Margin: r.FormValue("margin"), Metric: r.FormValue("metric")}
	if text := r.FormValue("change"); text != "" {
		if o.Change, err = strconv.Atoi(text); err != nil || o.Change < 1 {
			return o, badRequestf("Invalid change %.20q: want its number in the list, from 1.", text)
		}
	}
	_, err = requestedCriteria(o.Margin, o.Metric)
	return o, err
}

// readHistory computes the history of the selected runs.
func (s *Server) readHistory(ctx context.Context, e *selection.Expression, ids []int64, o plot.Options) (*conclusion.Comparison, *historygate.History, error) {
	criteria, err := requestedCriteria(o.Margin, o.Metric)
	if err != nil {
		return nil, nil, err
	}
	needs := criteria.Needs()
	needs.Params = true // the subtitle gives their units
	c, err := results.ForHistory(ctx, s.Archive, ids, e, needs)
	if err != nil {
		return nil, nil, explainNoRuns(err)
	}
	if len(c.Workloads) == 0 {
		return nil, nil, &notFound{"There is nothing to draw: " + c.WhyEmpty() + "."}
	}
	kind, _ := plot.Find("history")
	for _, l := range c.Workloads {
		if err := kind.Read(ctx, s.Archive, l); err != nil {
			return nil, nil, err
		}
	}
	return c, c.MarkedHistory(criteria), nil
}

// historyFigure draws a history. If the options do not suit it, the error is a *badRequest.
func historyFigure(c *conclusion.Comparison, h *historygate.History, o plot.Options) (chart.Figure, error) {
	figure, err := plot.History(c, h, o)
	if errors.Is(err, plot.ErrHistory) {
		return figure, &badRequest{err.Error()}
	}
	return figure, err
}

// historyFile builds the figure for a download of the history chart.
func (s *Server) historyFile(r *http.Request, e *selection.Expression) (chart.Figure, error) {
	o, err := historyOptions(r)
	if err != nil {
		return chart.Figure{}, err
	}
	ids, err := s.find(r.Context(), e)
	if err != nil {
		return chart.Figure{}, err
	}
	c, h, err := s.readHistory(r.Context(), e, ids, o)
	if err != nil {
		return chart.Figure{}, err
	}
	return historyFigure(c, h, o)
}

// listOf links each change to its chart and its comparison. The chart keeps the selection, because
// a narrower one could have other changes.
func listOf(h *historygate.History, selected string, o plot.Options) historyList {
	list, drawn := historyList{History: h}, o.Change
	for i, c := range h.Changes {
		o.Change = i + 1
		entry := historyEntry{Change: c, Number: o.Change, Drawn: o.Change == drawn, Chart: address(historyPath, query(selected, o)) + "#chart"}
		if c.Comparable {
			at := url.Values{"baseline": {c.Before}, "select": {c.After}, "metric": {c.Effects[0].Name}}
			entry.Comparison = address("/difference", at)
		} else {
			entry.Comparison = to("/compare", "("+c.Before+") OR ("+c.After+")")
		}
		list.Entries = append(list.Entries, entry)
	}
	return list
}

// workloadChoice returns a link to the history of each workload.
func workloadChoice(c *conclusion.Comparison, selected string, o plot.Options) choice {
	o.Change = 0
	links := choice{Name: "Workloads"}
	for _, l := range c.Workloads {
		if n := len(links.Links); n == 0 || links.Links[n-1].Name != l.Name { // the versions of a workload are adjacent
			target := address(historyPath, query(withTerm(selected, term("workload", l.Name)), o))
			links.Links = append(links.Links, chosenLink{Link: page.Link{Name: l.Name, Address: target}})
		}
	}
	return links
}
