package page

import (
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/rundetails"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// NewAccount builds a run's details page, with the same content as Show.
func NewAccount(r record.Account) Page {
	p := Page{Title: fmt.Sprintf("Run %d", r.ID), Lead: fmt.Sprintf("%s@%d on %s with %s and %s; %s, in experiment %d.",
		r.Workload, r.WorkloadVersion, r.Store, countIfKnown(r.Nodes, "node"), countIfKnown(r.Threads, "thread"), r.State, r.Experiment)}
	add := func(id, title string, s Section) {
		s.ID, s.Title = id, title
		p.Sections = append(p.Sections, s)
	}
	what := Section{Tables: []tables.Named{{Table: rundetails.RunFacts(r)}}}
	if r.Error != "" {
		why := "Why it failed"
		if r.State == record.Interrupted {
			why = "Why it was interrupted"
		}
		what.Groups = append(what.Groups, tables.Group{Name: why, Notes: []string{r.Error}})
	}
	if len(r.Warnings) > 0 {
		what.Groups = append(what.Groups, tables.Group{Name: "Warnings", Notes: warning.Lines(warning.OfRun(&r.Run))})
	}
	add("run", "Configuration", what)
	for _, part := range rundetails.RunParts(r) {
		s := Section{Tables: []tables.Named{{Table: part.Table}}}
		if part.Text != "" {
			s.Text = []string{part.Text}
		}
		if part.ID == "verified" {
			s.Files = histories(r)
		}
		add(part.ID, part.Title, s)
	}
	results := rundetails.MainResults(r)
	if len(results.Rows) > 0 {
		add("results", "Results", Section{Tables: []tables.Named{{Table: results}}})
	}
	if files := logs(r); len(files) > 0 {
		add("logs", "Logs", Section{Files: files})
	}
	return p
}

// histories returns the operation histories that demonstrate violations.
func histories(r record.Account) []File {
	var files []File
	for _, v := range r.Verdicts {
		if v.History != "" {
			files = append(files, File{fmt.Sprintf("Evidence that %s was violated in phase %s", v.Property, v.Phase), strings.TrimSpace(v.History)})
		}
	}
	return files
}

// logs returns the tails of the nodes' logs.
func logs(r record.Account) []File {
	var files []File
	for _, e := range r.Events {
		switch {
		case e.Kind != rundetails.LogKept:
		case strings.TrimSpace(e.Detail) == "":
			files = append(files, File{e.Node + " has logged nothing", ""})
		default:
			files = append(files, File{"The end of the log of " + e.Node, e.Detail})
		}
	}
	return files
}

// countIfKnown formats a count that is 0 if an imported file omitted it.
func countIfKnown(n int, noun string) string {
	if n == 0 {
		return "an unknown number of " + noun + "s"
	}
	return format.Count(n, noun)
}
