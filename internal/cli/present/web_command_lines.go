package present

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/app/web"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// commands builds the command lines that are equivalent to the web UI's pages.
type commands struct{ *cmdenv.App }

func (c commands) line(words ...string) string {
	var line strings.Builder
	line.WriteString("benchctl")
	for _, word := range words {
		if word != "" {
			line.WriteString(" " + escape.Shell(word))
		}
	}
	return nextcommand.InArchive(line.String(), c.ArchivePath)
}

func (c commands) Runs(selection string) string { return c.line("runs", selection) }

func (c commands) Show(run int64) string { return c.line("show", fmt.Sprint(run)) }

func (c commands) Query(query string) string {
	if strings.HasPrefix(query, "-") { // a comment would be taken for a flag
		query = " " + query
	}
	return c.line("sql", query)
}

func (c commands) Check(store string) string { return "benchctl plugin check " + escape.Shell(store) }

func (c commands) Answer(q web.Question) string {
	words := slices.Concat([]string{q.Command, q.Baseline, q.Selection}, valueFlags(q.Options), []string{format.If(q.Notes, notesFlag)})
	if q.AsFiles {
		words = append(words, "-o", "review")
	}
	return c.line(words...)
}

// valueFlags returns the flags that have a value.
func valueFlags(o plot.Options) (words []string) {
	for _, flag := range []struct{ name, value string }{
		{"--over", o.Over},
		{"--by", o.By},
		{"--vs", o.Versus},
		{"--margin", o.Margin},
		{"--metric", o.Metric},
		{"--change", format.If(o.Change != 0, strconv.Itoa(o.Change))},
	} {
		if flag.value != "" {
			words = append(words, flag.name, flag.value)
		}
	}
	return words
}

func (c commands) Plot(kind, selection string, o plot.Options) string {
	words := []string{"plot", kind, selection}
	terms := strings.Split(selection, " ")
	needsQuotes := func(term string) bool { return escape.Shell(term) != term || strings.HasPrefix(term, "-") }
	if !slices.ContainsFunc(terms, needsQuotes) {
		words = append(words[:2], terms...)
	}
	words = append(words, valueFlags(o)...)
	if o.Published {
		words = append(words, "--published")
	}
	if o.Brief {
		words = append(words, "--brief")
	}
	if o.Floor {
		words = append(words, "--floor")
	}
	return c.line(append(words, "-o", DefaultPlotFile(kind))...)
}
