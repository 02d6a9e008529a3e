package compose

import (
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// experimentNotes returns the leading notes, or all notes in the full output.
func (p Printer) experimentNotes(c *concluded.Comparison, omitted []int64) document.Block {
	if p.detailed() {
		return tables.LiteralLines(tables.NoteLines(c, slices.Sorted(maps.Keys(c.ExperimentNotes))))
	}
	newest, earlier := tables.NotedExperiments(c, omitted...)
	lines := tables.NoteLines(c, newest)
	if earlier > 0 {
		lines = append(lines, format.Capitalize(p.askForMore())+" for the notes on earlier experiments.")
	}
	return tables.LiteralLines(lines)
}

// Printer prints the answer about some runs: the verdict, a section for each workload, and what was omitted.
type Printer struct {
	// More names the option, or a page's control in quotes, that shows every workload, metric and warning.
	// If it is empty, the answer has them all.
	More string
	// Bars adds bars to the table of a sweep.
	Bars bool
	// Plot is a command that draws the results. The answer ends with it, unless another step is more urgent.
	Plot string
	// Metrics is a comma-separated list of further metrics to show. See [difference.Needs] for reading them.
	Metrics string
	// Scope chooses the results that the answer shows.
	Scope answer.Scope
}

// Print prints the answer. Its sides are the stores, or else the settings that vary.
func (p Printer) Print(w io.Writer, c *concluded.Comparison) error {
	return p.Document(c, nil, false).Write(w, document.Text)
}

// PrintWithTargets is like [Printer.Print], and adds the table of [tables.PrintTargets].
func (p Printer) PrintWithTargets(w io.Writer, c *concluded.Comparison) error {
	return p.Document(c, nil, true).Write(w, document.Text)
}

// PrintDecided prints the results of an experiment that ran until it was decided, followed by
// its interim analyses.
func (p Printer) PrintDecided(w io.Writer, c *concluded.Comparison, d *Decisions) error {
	err := p.Print(w, c)
	if err != nil {
		return err
	}
	return d.Print(w)
}

// PrintDifferences is like [Printer.Print], for the sides of judged differences.
func (p Printer) PrintDifferences(w io.Writer, all []*difference.Differences, c *concluded.Comparison) error {
	return p.Document(c, all, false).Write(w, document.Text)
}

// MarkdownDifferences is like [Printer.PrintDifferences] but prints Markdown, for example for a pull request. Without
// differences, it has the sides and the targets of [Printer.PrintWithTargets].
func (p Printer) MarkdownDifferences(w io.Writer, all []*difference.Differences, c *concluded.Comparison) error {
	return p.Document(c, all, all == nil).Write(w, document.Markdown)
}

// Document returns the answer, or the review that takes its place, and the user's notes on the experiments.
func (p Printer) Document(c *concluded.Comparison, asked []*difference.Differences, withTargets bool) (doc document.Document) {
	c = tables.WithOneVerdict(c)
	reviewed := c.Review != nil && asked == nil
	if reviewed {
		doc.Add(p.review(c))
	}
	rest := c
	if asked != nil && len(c.ComparedSizings) > 0 {
		doc.Add(p.comparedSizings(c))
		rest = c.WithoutComparedSizings()
	}
	var omitted []int64
	needsAnswer := !reviewed || p.detailed() || p.Metrics != ""
	onlySizings := rest != c && len(rest.Workloads) == 0
	if needsAnswer && !onlySizings {
		b := p.NewBuilder(rest, asked)
		b.targets = withTargets
		doc.Add(b.build().Document(), tables.SincePrevious(c))
		omitted = b.omittedExperiments
	}
	return append(doc, p.shortenedNotice(), p.experimentNotes(c, omitted))
}

// askForMore tells the reader to use [Printer.More].
func (p Printer) askForMore() string {
	if strings.HasPrefix(p.More, `"`) {
		return "choose " + p.More
	}
	return "add " + p.More
}

// shortenedNotice tells the reader how to see what a page had no room for.
func (p Printer) shortenedNotice() document.Block {
	return document.IfShortened{Block: document.Paragraph("Shortened to fit the screen: " + p.askForMore() + ", or select fewer runs.")}
}

func optional(rank int, block document.Block) document.Block {
	return document.Optional{Rank: rank, Full: block}
}

func optionalTable(rank int, block document.Block) document.Block {
	return document.Optional{Rank: rank, Full: block, Cut: true}
}
