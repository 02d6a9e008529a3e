package web

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// compared is a comparison together with the request parameters that produced it.
type compared struct {
	*conclusion.Comparison
	differences        []*difference.Differences
	selected, by, base string
	margin, metric     string   // as the request gave them
	missing            []string // see results.Choice
}

// read compares the selected runs by the requested keys, or by the default key.
func (s *Server) read(r *http.Request, e *selection.Expression, ids []int64) (compared, error) {
	of := compared{selected: e.String(), by: r.FormValue("by"), base: r.FormValue("vs"), margin: r.FormValue("margin"), metric: r.FormValue("metric")}
	criteria, err := requestedCriteria(of.margin, of.metric)
	if err != nil {
		return of, err
	}
	q := results.Query{
		Selection: e,
		IDs:       ids,
		Needs:     plot.NeedsOf(plot.All...),
		Contrast:  of.by == "",
		Versus:    of.base,
		Criteria:  criteria,
		OverTime:  true,
		Review:    true,
	}
	if of.by != "" {
		q.By = strings.Split(of.by, ",")
	}
	result, err := results.Of(r.Context(), s.Archive, q)
	switch {
	case errors.Is(err, difference.ErrSides):
		return of, &badRequest{err.Error()}
	case err != nil:
		return of, explainNoRuns(err)
	}
	chosen, err := result.Lead(r.Context(), s.Archive, q)
	if err != nil {
		return of, err
	}
	of.missing = chosen.Missing
	if of.Comparison, of.differences = result.Comparison, result.Differences; len(of.Workloads) == 0 {
		return of, &notFound{"There is nothing to compare: " + of.WhyEmpty() + "."}
	}
	return of, nil
}

// requestedCriteria parses the margin and the metrics of a request.
func requestedCriteria(margin, metrics string) (difference.Criteria, error) {
	criteria, err := difference.WithMargin(margin)
	if err != nil {
		return criteria, badRequestf("%s.", err)
	}
	if metrics != "" {
		criteria.Metrics = []string{metrics}
	}
	return criteria, checkMetrics(metrics)
}

// checkBy rejects keys that runs cannot be compared by.
func checkBy(keys string) error {
	for _, name := range strings.Split(keys, ",") {
		if key, known := selection.Lookup(name); keys != "" && (!known || key.Of == selection.Operations) {
			return badRequestf("%s.", selection.NoKeyOfRuns(name))
		}
	}
	return nil
}

// address returns the URL of this comparison with other keys or another baseline.
func (c compared) address(path, by, base string) string {
	query := url.Values{}
	for name, value := range map[string]string{"select": c.selected, "by": by, "vs": base, "margin": c.margin, "metric": c.metric} {
		if value != "" {
			query.Set(name, value)
		}
	}
	return address(path, query)
}

// choice is a row of links, one of which is selected.
type choice struct {
	Name  string
	Links []chosenLink
}

type chosenLink struct {
	page.Link
	Here bool
}

// choices returns the links that change the comparison key and the baseline.
func (c compared) choices() []choice {
	by, with := choice{Name: "Compare by"}, choice{Name: "against"}
	var keys, sides []string
	if _, rest := c.SplitSizing(); len(rest.Workloads) == 0 { // a sizing experiment has no baseline
		return nil
	}
	for _, l := range c.Workloads {
		for _, key := range l.Keys {
			if selection.Differs(l.Runs, key) && !slices.Contains(keys, key) {
				keys = append(keys, key)
			}
		}
	}
	for _, d := range c.differences {
		for _, side := range d.Sides {
			if !slices.Contains(sides, side.Name) {
				sides = append(sides, side.Name)
			}
		}
	}
	slices.Sort(sides)
	for _, key := range keys {
		here := c.by == key || c.by == "" && len(c.differences) > 0 && slices.Equal(c.differences[0].By, []string{key})
		by.Links = append(by.Links, chosenLink{page.Link{Name: selection.Short(key), Address: c.address("/compare", key, "")}, here})
	}
	const few = 20
	for _, side := range sides[:min(len(sides), few)] {
		here := len(c.differences) > 0 && c.differences[0].Sides[0].Name == side
		with.Links = append(with.Links, chosenLink{page.Link{Name: side, Address: c.address("/compare", c.by, side)}, here})
	}
	return slices.DeleteFunc([]choice{by, with}, func(c choice) bool { return len(c.Links) < 2 })
}

// review builds the design review page for a comparison.
func (s *Server) review(ctx context.Context, c compared, inline bool) (page.Page, error) {
	d := &deck.Drawing{
		From:      s.Archive,
		Program:   s.Program,
		Selection: c.selected,
		By:        c.by,
		Versus:    c.base,
		Margin:    c.margin,
		Metric:    c.metric,
		Inline:    inline,
	}
	if inline {
		d.LinkSlide = linksOfSlide
		d.Link = func(k plot.Chosen, l *conclusion.Workload) []page.Link {
			k.Options.By, k.Options.Versus = "", ""
			if k.Name == "verdict" {
				k.Options.By, k.Options.Versus, k.Options.Margin, k.Options.Metric = c.by, c.base, c.margin, c.metric
			}
			if k.Name == "history" {
				k.Options.By = "series"
			}
			selected := c.ofWorkload(l)
			if l.AboutSizing() && len(c.SelectedOf()) > 1 && !strings.Contains(selected, selection.Last+":") { // the review's need not be the newest
				selected = withTerm(selected, fmt.Sprintf("experiment:%d", l.Sizings()[0].Experiment))
			}
			at := query(selected, k.Options)
			return append(files(k.Name, at), page.Link{Name: "Open", Address: address("/charts/"+k.Name, at)})
		}
	}
	page, err := deck.Page(ctx, s.Archive, c.Comparison, c.differences, deck.Asked{
		Versus: c.base, Archive: s.Archive.Path(), Command: s.withCriteria(s.Commands.Report(c.selected, c.base), c.margin, c.metric),
	}, d)
	page.Lead = c.lead(page)
	return page, err
}

// lead returns the first lines of a page.
func (c compared) lead(page page.Page) string {
	return strings.TrimSpace(strings.Join(c.missing, " ") + " " + page.Lead)
}

// withCriteria adds a margin and metrics to a command line. Valid values need no shell
// quoting.
func (s *Server) withCriteria(command, margin, metrics string) string {
	for _, flag := range []struct{ name, value string }{{s.MarginFlag, margin}, {s.MetricFlag, metrics}} {
		if flag.name != "" && flag.value != "" {
			command += " " + flag.name + " " + strings.Join(strings.Fields(flag.value), "")
		}
	}
	return command
}

// ofWorkload narrows the selection to one workload.
func (c compared) ofWorkload(l *conclusion.Workload) string {
	if len(c.Workloads) == 1 {
		return c.selected
	}
	if strings.Contains(c.selected, selection.Last+":") { // adding a term would change the runs that `last:N` selects
		ids := make([]string, len(l.Runs))
		for i, run := range l.Runs {
			ids[i] = strconv.FormatInt(run.ID, 10)
		}
		return "run:" + strings.Join(ids, ",")
	}
	return withTerm(c.selected, fmt.Sprintf("%s workload-version:%d", term("workload", l.Name), l.Version))
}

// compare shows the results of the selected runs and their differences.
func (s *Server) compare(w http.ResponseWriter, r *http.Request) error {
	selected := r.FormValue("select")
	if ticked := r.Form["experiment"]; len(ticked) > 0 {
		selected = withTerm(selected, "experiment:"+strings.Join(ticked, ","))
	}
	expression, err := s.parseSelection(r, selected)
	if err != nil {
		return err
	}
	if err := checkBy(r.FormValue("by")); err != nil {
		return err
	}
	margin, metrics := r.FormValue("margin"), r.FormValue("metric")
	if _, err := requestedCriteria(margin, metrics); err != nil {
		return err
	}
	ids, err := s.find(r.Context(), expression)
	if err != nil {
		return err
	}
	text, by, base := expression.String(), r.FormValue("by"), r.FormValue("vs")
	form := selectionForm{Action: "/compare", Select: text, Button: "Compare", Command: s.Commands.Report(text, base)}
	if by != "" {
		form.Command = s.Commands.Compare(text, by, base)
		form.Fields = []field{{Name: "by", Label: "by", Value: by}}
	}
	form.Command = s.withCriteria(form.Command, margin, metrics)
	form.Fields = append(form.Fields, field{Name: "margin", Label: "margin", Value: margin}, metricField(metrics))
	if err := s.begin(w, frame{Title: "Comparison", Here: "Compare"}); err != nil {
		return err
	}
	if err := execute(w, "choosing", form); err != nil {
		return err
	}
	if err := flushWithProgress(w, "Comparing runs and drawing charts…"); err != nil {
		return err
	}
	c, err := s.read(r, expression, ids)
	if err != nil {
		return err
	}
	if err := execute(w, "choices", c.choices()); err != nil {
		return err
	}
	if err := execute(w, "links", []page.Link{
		{Name: "HTML report", Address: c.address("/files/report.html", by, base)}, {Name: "JSON", Address: c.address("/files/comparison.json", by, base)},
		{Name: "CSV", Address: c.address("/files/runs.csv", "", "")}, {Name: "Run list", Address: to("/runs", text)},
	}); err != nil {
		return err
	}
	page, err := s.review(r.Context(), c, true)
	if err != nil {
		return err
	}
	if err := execute(w, "lead", page.Lead); err != nil {
		return err
	}
	if err := execute(w, "sections", page.Opening()); err != nil {
		return err
	}
	if err := execute(w, "contents", page.Rest()); err != nil {
		return err
	}
	if err := execute(w, "sections", page.Rest()); err != nil {
		return err
	}
	return s.end(w)
}
