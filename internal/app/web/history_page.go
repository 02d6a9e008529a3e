package web

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
)

const historyPath = "/charts/history"

// history shows the answer of `history`, and the chart of `plot history`.
func (s *Server) history(w http.ResponseWriter, r *http.Request) error {
	form := selectionForm{Action: historyPath, Select: r.FormValue("select"), Button: "Show", Fields: fieldsOf(r, "margin", "metric", "over", "notes")}
	parts, err := s.historyParts(r)
	return s.formPage(w, frame{Title: "History", Here: "History"}, form, parts, err)
}

func (s *Server) historyParts(r *http.Request) ([]part, error) {
	criteria, err := checkOptions(r)
	if err != nil {
		return nil, err
	}
	expression, ids, err := s.findSelected(r, r.FormValue("select"))
	if err != nil {
		return nil, inField("select", err)
	}
	h, err := results.HistoryOf(r.Context(), s.Archive, expression, criteria)
	if err != nil {
		return nil, explainNoRuns(err)
	}
	o := optionsFor("history", options(r))
	asked := Question{Command: "history", Selection: expression.String(), Notes: r.FormValue("notes") != ""}
	asked.Options = plot.Options{Margin: o.Margin, Metric: o.Metric}
	view := &answerView{Warnings: describeUnmatched(h.Missing)}
	printer := answerStyle(asked.Notes).History(h)
	whole := compose.NewHistory(h.History)
	if change := whole.ChangeDocument(o.Change); change != nil {
		view.add(change)
		asked.Notes = true // only then does the command print the table of each change
	} else {
		view.add(printer.HistoryDocument(whole, asked.Notes))
	}
	drawn := &chartPage{}
	err = drawn.explain(s.addChart(r.Context(), drawn, chartRequest{"history", o, expression, ids}))
	if err != nil {
		return nil, err
	}
	drawn.Links = []page.Link{
		{Name: "The selected runs", Address: to("/runs", asked.Selection)},
		{Name: "Their other charts", Address: address("/charts", url.Values{"select": {asked.Selection}})},
	}
	// The tables of a long history would push the chart far down, so it follows the headline and its warnings.
	rest := view.Blocks[min(1, len(view.Blocks)):]
	for len(rest) > 0 && rest[0].Kind == "list" {
		rest = rest[1:]
	}
	view.Blocks = view.Blocks[:len(view.Blocks)-len(rest)]
	return []part{
		{"answer", view},
		{"choices", choicesOfHistory(h, asked.Selection, o)},
		{"lone-chart", drawn},
		{"answer-rest", rest},
		{"command-line", s.Commands.Answer(asked)},
	}, nil
}

// choicesOfHistory links to the chart and the comparison of each change, and to the history of each workload. A chart
// keeps the selection, because a narrower one could have other changes.
func choicesOfHistory(h *results.History, selected string, o plot.Options) []choice {
	charts := choice{Name: "Chart of change"}
	comparisons := choice{Name: "Compare before and after change"}
	workloads := choice{Name: "Workloads"}
	shownChange := o.Change // 0 if the chart shows all changes
	for i, c := range h.Changes[:min(len(h.Changes), maxChoices)] {
		o.Change = i + 1
		number := strconv.Itoa(o.Change)
		charts.Links = append(charts.Links, chosenLink{page.Link{Name: number, Address: address(historyPath, query(selected, o))}, o.Change == shownChange})
		at := query("("+c.Before+") OR ("+c.After+")", plot.Options{})
		if c.Comparable {
			at = query(c.After, plot.Options{Metric: c.ExtraMetric})
			at.Set("baseline", c.Before)
		}
		comparisons.Links = append(comparisons.Links, chosenLink{Name: number, Address: address(comparePath, at)})
	}
	o.Change = 0
	if shownChange != 0 {
		charts.Links = append(charts.Links, chosenLink{Name: "all", Address: address(historyPath, query(selected, o))})
	}
	for _, topic := range h.Topics() {
		own := withTerm(selected, term("workload", topic.Workload))
		link := chosenLink{Name: topic.Workload, Address: address(historyPath, query(own, o))}
		if !slices.Contains(workloads.Links, link) {
			workloads.Links = append(workloads.Links, link)
		}
	}
	if len(workloads.Links) < 2 {
		workloads.Links = nil
	}
	return slices.DeleteFunc([]choice{charts, comparisons, workloads}, func(c choice) bool { return len(c.Links) == 0 })
}
