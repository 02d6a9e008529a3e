package present

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/app/web"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// commands builds the command lines that are equivalent to the web UI's pages.
type commands struct{ *cmdenv.App }

var _ web.CommandLiner = commands{}

func (c commands) line(words ...string) string {
	line := "benchctl"
	for _, word := range words {
		if word != "" {
			line += " " + escape.Shell(word)
		}
	}
	if c.ArchivePath != c.DefaultArchivePath() {
		line += " --archive " + escape.Shell(c.ArchivePath)
	}
	return line
}

// CommandLine implements [web.CommandLiner].
func (c commands) CommandLine(words ...string) string { return c.line(words...) }

func (c commands) Runs(selection string) string { return c.line("runs", selection) }

func (c commands) Show(run int64) string { return c.line("show", fmt.Sprint(run)) }

func (c commands) Query(query string) string { return c.line("sql", query) }

func (c commands) Check(store string) string { return "benchctl plugin check " + escape.Shell(store) }

func (c commands) Compare(selection, by, versus string) string {
	words := []string{"compare", "--by", by}
	if versus != "" {
		words = append(words, "--vs", versus)
	}
	return c.line(append(words, selection)...)
}

func (c commands) Report(selection, versus string) string {
	words := []string{"report", selection, "-o", "review"}
	if versus != "" {
		words = append(words, "--vs", versus)
	}
	return c.line(words...)
}

func (c commands) Plot(kind, selection string, o plot.Options) string {
	words := []string{"plot", kind, selection}
	terms := strings.Split(selection, " ")
	needsQuotes := func(term string) bool { return escape.Shell(term) != term || strings.HasPrefix(term, "-") }
	if !slices.ContainsFunc(terms, needsQuotes) {
		words = append(words[:2], terms...)
	}
	valueFlags := []struct{ name, value string }{
		{"--over", o.Over},
		{"--by", o.By},
		{"--vs", o.Versus},
		{"--margin", o.Margin},
		{"--metric", o.Metric},
	}
	for _, flag := range valueFlags {
		if flag.value != "" {
			words = append(words, flag.name, flag.value)
		}
	}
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
