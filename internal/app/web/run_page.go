package web

import (
	"encoding/json"
	"fmt"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/rundetails"
)

// run shows everything about a run.
func (s *Server) run(w http.ResponseWriter, r *http.Request) error {
	id, err := s.numbered(r)
	if err != nil {
		return err
	}
	account, err := s.Archive.Account(r.Context(), id)
	if err != nil {
		return err
	}
	p := page.NewAccount(account)
	about := &p.Sections[0].Tables[0]
	started, took := rundetails.StartedRow(account)
	about.Show = func(row, column int) template.HTML {
		if column == 0 || about.Rows[row][0] != started {
			return ""
		}
		return timeOf(account.StartedAt) + template.HTML(template.HTMLEscapeString(took))
	}
	servers, err := s.serverSections(r.Context(), account)
	if err != nil {
		return err
	}
	p.Sections = slices.Concat(p.Sections, servers, []page.Section{s.repeatSection(r, account)})
	if err := s.begin(w, frame{Title: p.Title, Lead: p.Lead, Here: "Runs"}); err != nil {
		return err
	}
	if err := execute(w, "links", relatedLinks(account)); err != nil {
		return err
	}
	above, below := arrangeRun(account, p.Sections)
	if err := execute(w, "sections", above); err != nil {
		return err
	}
	if err := s.streamCharts(w, r, account); err != nil {
		return err
	}
	if err := execute(w, "sections", below); err != nil {
		return err
	}
	return s.end(w)
}

// arrangeRun divides a run's sections, of which the configuration is the first, into those above and below its
// charts. Only the problems that invalidate the results precede them.
func arrangeRun(a record.Account, sections []page.Section) (above, below []page.Section) {
	violated := slices.ContainsFunc(a.Verdicts, func(v record.Verdict) bool { return v.Result == record.Violated })
	invalid := slices.ContainsFunc(warning.OfRun(&a.Run), func(w record.Warning) bool {
		return w.Severity == record.SeverityInvalid
	})
	problems := sections[0].Groups
	sections[0].Groups = nil
	take := func(ids ...string) (taken []page.Section) {
		for _, id := range ids {
			i := slices.IndexFunc(sections, func(s page.Section) bool { return s.ID == id })
			if i >= 0 {
				taken = append(taken, sections[i])
				sections = slices.Delete(sections, i, i+1)
			}
		}
		return taken
	}
	if violated {
		above = take("verified")
	}
	above = append(above, take("results", "failures", "faults")...)
	below = take("operations", "values") // these long tables would displace the timeline
	below = append(below, sections...)
	switch {
	case len(problems) == 0:
	case invalid || a.Error != "" || len(above) == 0:
		above = slices.Insert(above, 0, page.Section{ID: "problems", Title: "Problems", Groups: problems})
	default:
		above[len(above)-1].Groups = problems
	}
	return above, below
}

// relatedLinks returns links to a run's experiment, history and workload.
func relatedLinks(a record.Account) []page.Link {
	of := fmt.Sprintf("experiment:%d", a.Experiment)
	series := term("store", a.Store)
	if a.Threads > 0 {
		series += fmt.Sprintf(" threads:%d", a.Threads)
	}
	series += " " + term("workload", a.Workload)
	if a.Nodes > 0 {
		series += fmt.Sprintf(" nodes:%d", a.Nodes)
	}
	links := []page.Link{
		{Name: "Runs in this experiment", Address: to("/runs", of)},
		{Name: "Results of this experiment", Address: experimentAddress(a.Experiment)},
		{Name: "History", Address: to("/charts/history", series)},
		{Name: "Workload " + a.Workload, Address: "/workloads/" + a.WorkloadSHA256},
	}
	if a.State == record.Running {
		links = append([]page.Link{{Name: "Watch", Address: "/live"}}, links...)
	}
	return links
}

// runChartKinds lists the chart kinds on a run's page.
var runChartKinds = []string{"timeline", "heatmap", "cdf", "fairness"}

// streamCharts streams a run's charts as they are drawn.
func (s *Server) streamCharts(w http.ResponseWriter, r *http.Request, a record.Account) error {
	if a.State == record.Running || a.Origin != nil {
		return nil
	}
	for _, name := range runChartKinds {
		if err := flushWithProgress(w, "Drawing: "+name+"…"); err != nil {
			return err
		}
		figures, err := s.cachedChart(a, name, func() ([]page.Chart, error) { return s.drawRunChart(r, a.ID, name) })
		if err != nil {
			return err
		}
		if err := execute(w, "sections", figureSections(figures)); err != nil {
			return err
		}
	}
	return nil
}

// drawRunChart draws one kind of chart for a run, if the run has the data for it.
func (s *Server) drawRunChart(r *http.Request, run int64, name string) ([]page.Chart, error) {
	kind, err := kindOf(name)
	if err != nil {
		return nil, err
	}
	c, err := concluded.OfRead(reader.SingleRun(r.Context(), s.Archive, run, plot.NeedsOf(kind)))
	if err != nil || len(c.Workloads) == 0 {
		return nil, err
	}
	d := &deck.Drawing{From: s.Archive, Program: s.Program, Inline: true, Link: func(chosen plot.Chosen, _ *concluded.Workload) []page.Link {
		return files(chosen.Name, url.Values{"run": {strconv.FormatInt(run, 10)}})
	}}
	return d.Kinds(r.Context(), c.Workloads[0], "", plot.Chosen{Kind: kind})
}

// figureSections wraps each figure in a section.
func figureSections(figures []page.Chart) []page.Section {
	var sections []page.Section
	for i := range figures {
		f := &figures[i]
		section := page.Section{ID: f.Kind, Title: f.Title, Figure: f}
		if f.Missing != "" {
			section.Figure, section.Text = nil, []string{f.Missing}
		}
		sections = append(sections, section)
	}
	return sections
}

// repeatSection builds the section with a run's plan and the commands that repeat it.
func (s *Server) repeatSection(r *http.Request, a record.Account) page.Section {
	section := page.Section{ID: "again", Title: "Plan and commands", Code: []string{s.Commands.Show(a.ID)}}
	if a.Command != "" {
		section.Text = []string{"The first command prints this page, the second repeats the run's experiment."}
		section.Code = append(section.Code, a.Command)
	}
	e, err := s.Archive.Experiment(r.Context(), a.Experiment)
	if err != nil {
		return section // omit the plan
	}
	plan, err := design.Decode(e.Plan)
	if err != nil {
		return section // an older plan format
	}
	if a.Position >= 0 && a.Position < len(plan.Runs) {
		if text, err := json.MarshalIndent(plan.Runs[a.Position], "", "  "); err == nil {
			section.Files = append(section.Files, page.File{Name: "Run plan", Text: string(text)})
		}
	}
	if plan.Source != "" {
		section.Files = append(section.Files, page.File{Name: "Experiment file " + plan.Name, Text: plan.Source})
	}
	return section
}
