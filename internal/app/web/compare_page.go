package web

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/app/answering"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

const comparePath = "/compare"

// choice is a row of links, one of which is selected.
type choice struct {
	Name  string
	Links []chosenLink
}

type chosenLink struct {
	page.Link
	Here bool
}

// maxChoices is the number of links in a row.
const maxChoices = 20

// redirectDifference leads from a former address to Compare, which takes the same parameters.
func (s *Server) redirectDifference(w http.ResponseWriter, r *http.Request) error {
	return redirect(w, r, address(comparePath, r.URL.Query()))
}

// compare shows the answer of `compare` if the request has a baseline or a key. Otherwise it shows the answer of `report`.
func (s *Server) compare(w http.ResponseWriter, r *http.Request) error {
	o := options(r)
	if r.Form.Has("experiment") {
		return s.redirectTicked(w, r)
	}
	asked := Question{Command: "compare", Baseline: r.FormValue("baseline"), Selection: r.FormValue("select"), Notes: r.FormValue("notes") != ""}
	needsSides := o.Versus != "" || o.Margin != ""
	if needsSides && asked.Baseline == "" && o.By == "" { // the stores are the default sides
		o.By = "store"
		r.Form.Set("by", o.By)
	}
	if asked.Baseline == "" && o.By == "" {
		asked.Command = "report"
	}
	asked.Options = plot.Options{By: o.By, Versus: o.Versus, Margin: o.Margin, Metric: o.Metric}
	form := selectionForm{Action: comparePath, Select: asked.Selection, Button: "Compare"}
	form.Fields = fieldsOf(r, "baseline", "by", "vs", "margin", "metric", "notes")
	parts, err := s.compareParts(r, asked)
	return s.formPage(w, frame{Title: "Comparison", Here: "Compare"}, form, parts, err)
}

func (s *Server) compareParts(r *http.Request, asked Question) ([]part, error) {
	q, err := s.queryOf(r, &asked)
	if err != nil {
		return nil, err
	}
	view, err := s.answer(r.Context(), q, asked.Notes)
	if errors.As(err, new(*badRequest)) { // the sides cannot be formed
		return nil, inField(asked.sidesField(), err)
	}
	if err != nil {
		return nil, err
	}
	selected := asked.Selection
	if asked.Baseline != "" {
		selected = "(" + asked.Baseline + ") OR (" + selected + ")"
	}
	at := query(selected, asked.Options)
	if answering.IsBeforeAndAfter(q, view.result) { // the files have no field for a baseline's selection
		at.Set("by", "experiment")
		at.Set("vs", view.result.Differences[0].Sides[0].RunList[0].Value("experiment"))
	}
	links := []page.Link{
		{Name: "Charts", Address: address("/charts", url.Values{"select": {selected}})},
		{Name: "Run list", Address: to("/runs", selected)},
		{Name: "CSV", Address: to("/files/runs.csv", selected)},
		{Name: "HTML report", Address: address(reportPath, at)},
		{Name: "JSON", Address: address("/files/comparison.json", at)},
	}
	parts := []part{{"answer", view}, {"links", links}, {"command-line", s.Commands.Answer(asked)}}
	if asked.Baseline == "" {
		return slices.Insert(parts, 0, part{"choices", choicesOf(view.result, asked)}), nil
	}
	kind := answering.BeforeAndAfterKind(view.result)
	if !answering.IsBeforeAndAfter(q, view.result) || kind == "" {
		return parts, nil
	}
	drawn := &chartPage{}
	expression, ids, err := s.findSelected(r, selected)
	if err == nil {
		o := optionsFor(kind, plot.Options{Margin: asked.Options.Margin})
		err = drawn.explain(s.addChart(r.Context(), drawn, chartRequest{kind, o, expression, ids}))
	}
	drawn.Links = nil
	return append(parts, part{"lone-chart", drawn}), err
}

// sidesField returns the form field that decides the sides of a comparison, and so displays an error about them.
func (q Question) sidesField() string {
	switch {
	case q.Options.Versus != "":
		return "vs"
	case q.Options.By != "":
		return "by"
	}
	return "baseline"
}

// queryOf checks the fields of a question, and expands its selections.
func (s *Server) queryOf(r *http.Request, asked *Question) (q results.Query, _ error) {
	criteria, err := checkOptions(r)
	if err != nil {
		return q, err
	}
	selected, _, err := s.findSelected(r, asked.Selection)
	if err != nil {
		return q, inField("select", err)
	}
	asked.Selection = selected.String()
	if asked.Command == "report" {
		return answering.ReportQuery(selected, criteria), nil
	}
	q = answering.CompareQuery(criteria, asked.Options.Versus)
	switch {
	case asked.Baseline == "":
		q.Selection = selected
		q.By, err = keysOf(asked.Options.By)
		return q, err
	case asked.sidesField() != "baseline":
		return q, inField(asked.sidesField(), badRequestf("Clear either this field or the baseline: each chooses the sides."))
	case asked.Selection == "":
		return q, inField("select", badRequestf("Select the runs to compare with the baseline."))
	}
	q.Other = selected
	q.Selection, _, err = s.findSelected(r, asked.Baseline)
	if err == nil {
		asked.Baseline = q.Selection.String()
	}
	return q, inField("baseline", err)
}

// choicesOf returns the links that change the key and the baseline of a comparison.
func choicesOf(r *results.Result, asked Question) []choice {
	if _, rest := r.SplitSizing(); len(rest.Workloads) == 0 { // a sizing experiment has no baseline
		return nil
	}
	by := choice{Name: "Compare by"}
	against := choice{Name: "against"}
	add := func(c *choice, name, key, baseline string, here bool) {
		at := query(asked.Selection, plot.Options{By: key, Versus: baseline, Margin: asked.Options.Margin, Metric: asked.Options.Metric})
		if asked.Notes {
			at.Set("notes", "yes")
		}
		link := chosenLink{page.Link{Name: name, Address: address(comparePath, at)}, here}
		if len(c.Links) < maxChoices && !slices.Contains(c.Links, link) {
			c.Links = append(c.Links, link)
		}
	}
	for _, w := range r.Workloads {
		for _, key := range w.Keys {
			if selection.Differs(w.Runs, key) {
				add(&by, selection.Short(key), key, "", key == asked.Options.By)
			}
		}
	}
	for _, d := range r.Differences {
		for _, side := range d.Sides {
			add(&against, side.Name, asked.Options.By, side.Name, side.Name == r.Differences[0].Sides[0].Name)
		}
	}
	slices.SortFunc(against.Links, func(a, b chosenLink) int { return strings.Compare(a.Name, b.Name) })
	return slices.DeleteFunc([]choice{by, against}, func(c choice) bool { return len(c.Links) == 0 })
}
