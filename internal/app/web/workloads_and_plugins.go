package web

import (
	"fmt"
	"html/template"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

// definition is a workload with the runs that used it.
type definition struct {
	*workload.Definition
	sha256 string
	runs   int
	stores []string
}

// definitions returns the shipped and archived workloads, sorted by name.
func (s *Server) definitions(r *http.Request) ([]definition, error) {
	shipped, err := workloads.All()
	if err != nil {
		return nil, err
	}
	by := map[string]*definition{}
	for _, d := range shipped {
		by[d.SHA256()] = &definition{Definition: d, sha256: d.SHA256()}
	}
	archived, err := s.Archive.WorkloadsAsRun(r.Context())
	if err != nil {
		return nil, err
	}
	for _, w := range archived {
		if by[w.SHA256] != nil && !w.UsersText {
			continue
		}
		// A workload without a definition that this release can parse is listed by its name.
		d, err := workload.ParseArchived(w.Name, w.Source, w.SHA256)
		if err != nil {
			d = &workload.Definition{Name: w.Name, Version: w.Version, Summary: "defined in a format that this version of benchctl does not support"}
			if w.Version == 0 {
				d.Summary = "imported from another tool, so only its results are archived"
			}
		}
		by[w.SHA256] = &definition{Definition: d, sha256: w.SHA256}
	}
	uses, err := s.Archive.Uses(r.Context())
	if err != nil {
		return nil, err
	}
	for _, u := range uses {
		if d := by[u.WorkloadSHA256]; d != nil {
			d.runs += u.Runs
			d.stores = append(d.stores, u.Store)
		}
	}
	all := make([]definition, 0, len(by))
	for _, key := range slices.Sorted(maps.Keys(by)) {
		all = append(all, *by[key])
	}
	slices.SortStableFunc(all, func(a, b definition) int { return strings.Compare(a.Name, b.Name) })
	return all, nil
}

// workloads lists the workloads with their run counts and stores.
func (s *Server) workloads(w http.ResponseWriter, r *http.Request) error {
	all, err := s.definitions(r)
	if err != nil {
		return err
	}
	columns := []tables.Column{{Name: "workload"}, {Name: "description"}, {Name: "runs", Right: true}, {Name: "stores"}}
	t := tables.Named{Folds: true, Columns: columns}
	for _, d := range all {
		t.Rows = append(t.Rows, []string{d.Ref(), d.Summary, format.Integer(d.runs), strings.Join(d.stores, ", ")})
	}
	t.Show = func(row, column int) template.HTML {
		switch d := all[row]; {
		case column == 0:
			return link("/workloads/"+d.sha256, d.Ref())
		case column == 2 && d.runs > 0:
			return link(to("/runs", workloadSelection(d)), t.Rows[row][column])
		}
		return ""
	}
	return s.page(w, frame{Title: "Workloads", Lead: "Built-in workloads and those used by archived runs.", Here: "Workloads"}, part{"table", t})
}

// workloadSelection returns the selection that matches a workload's runs.
func workloadSelection(d definition) string {
	return fmt.Sprintf("%s workload-version:%d", term("workload", d.Name), d.Version)
}

// workload shows a definition.
func (s *Server) workload(w http.ResponseWriter, r *http.Request) error {
	all, err := s.definitions(r)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(d definition) bool { return d.sha256 == r.PathValue("sha256") })
	if i < 0 {
		return &notFound{"There is no such workload: see the Workloads page."}
	}
	d := all[i]
	about := page.Section{ID: "about", Title: "Overview", Groups: []tables.Group{{Notes: []string{"sha256 " + d.sha256}}}}
	if d.Source != "" {
		about.Groups[0].Notes = append([]string{"source: " + d.Source}, about.Groups[0].Notes...)
	}
	if d.Description != "" {
		about.Text = []string{d.Description}
	}
	sections := []page.Section{about}
	if len(d.Params) > 0 {
		t := tables.Table{Columns: []tables.Column{{Name: "parameter"}, {Name: "type"}, {Name: "default"}, {Name: "meaning"}}}
		for _, p := range d.Params {
			t.Rows = append(t.Rows, []string{p.Name, string(p.Type), p.Default, p.Help})
		}
		sections = append(sections, page.Section{ID: "parameters", Title: "Parameters", Tables: []tables.Named{{Table: t, Folds: true}}})
	}
	if text := d.Text(); len(text) > 0 {
		sections = append(sections, page.Section{ID: "text", Title: "Text", Code: []string{string(text)}})
	}
	parts := []part{{"sections", sections}}
	if d.runs > 0 {
		parts = append([]part{{"links", []page.Link{
			{Name: "Its " + format.Count(d.runs, "run"), Address: to("/runs", workloadSelection(d))},
			{Name: "Compare them", Address: to("/compare", workloadSelection(d))},
		}}}, parts...)
	}
	return s.page(w, frame{Title: d.Ref(), Lead: d.Summary, Here: "Workloads"}, parts...)
}

// plugins lists the plugins that runs used, with their verification statistics.
func (s *Server) plugins(w http.ResponseWriter, r *http.Request) error {
	proven, err := s.Archive.Proven(r.Context())
	if err != nil {
		return err
	}
	title := frame{Title: "Plugins", Here: "Plugins", Lead: "Plugins used by archived runs, with their verification results."}
	runs, err := s.Archive.CountRuns(r.Context())
	switch {
	case err != nil:
		return err
	case runs == 0:
		return s.page(w, title, part{"nothing", noRuns})
	case len(proven) == 0:
		return s.page(w, title, part{"nothing", "The archive has only imported results, from " + format.Count(runs, "run") + ", and those name no plugin."})
	}
	t := tables.Named{Folds: true, Columns: []tables.Column{
		{Name: "store"}, {Name: "plugin"}, {Name: "sha256"}, {Name: "runs", Right: true}, {Name: "complete", Right: true}, {Name: "failed", Right: true},
		{Name: "checks passed", Right: true}, {Name: "violated", Right: true}, {Name: "inconclusive", Right: true}, {Name: "last run"},
	}}
	var stores []string
	for _, p := range proven {
		t.Rows = append(t.Rows, []string{
			p.Store, p.PluginVersion, fmt.Sprintf("%.12s", p.PluginSHA256), format.Integer(p.Runs), format.Integer(p.Complete), format.Integer(p.Failed),
			format.Integer(p.Held), format.Integer(p.Violated), format.Integer(p.Undecided), "",
		})
		if !slices.Contains(stores, p.Store) {
			stores = append(stores, p.Store)
		}
	}
	t.Show = func(row, column int) template.HTML {
		p := proven[row]
		switch t.Columns[column].Name {
		case "runs":
			selected := term("store", p.Store)
			if p.PluginSHA256 != "" {
				selected += " " + term("plugin", fmt.Sprintf("%.12s", p.PluginSHA256))
			}
			return link(to("/runs", selected), t.Rows[row][column])
		case "last run":
			return timeOf(p.Last)
		}
		return ""
	}
	check := page.Section{ID: "check", Title: "More tests", Text: []string{"These commands run a plugin's conformance tests:"}}
	for _, store := range stores {
		check.Code = append(check.Code, s.Commands.Check(store))
	}
	return s.page(w, title, part{"table", t}, part{"sections", []page.Section{check}})
}
