package report

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/escape"
)

// OnePager is the short report that ends a suite: a scorecard, or the verdict of a gate.
type OnePager struct {
	Title      string
	Comparison *comparison.Comparison // nil if no run is complete
	Scorecard  *comparison.Scorecard
	Gate       *comparison.Gate
	Evidence   []string // for the causes of the gate's regressions and suspect results
	Missing    int      // planned runs that have no result
	Violated   int      // runs that failed verification
	Notes      []string
	Details    string // a command that prints more
}

// headline returns the title, prefixed with the gate's verdict if there is a gate.
func (p OnePager) headline() string {
	switch g := p.Gate; {
	case g == nil:
		return p.Title
	case len(g.With(comparison.GateRegressed)) > 0:
		return "Regression: " + p.Title
	case p.Violated > 0:
		return "Verification failed: " + p.Title
	case len(g.Unjudged) > 0 || p.Missing > 0:
		return "Incomplete: " + p.Title
	}
	return "No regression found: " + p.Title
}

// verdict returns the sentences that follow the headline of a gate.
func (p OnePager) verdict() (text string, regressions []string) {
	g := p.Gate
	for _, r := range g.With(comparison.GateRegressed) {
		regressions = append(regressions, r.String())
	}
	text = fmt.Sprintf("Of %s, %d regressed, %d passed and %d were inconclusive.", format.Count(len(g.Results), "gated result"),
		len(regressions), len(g.With(comparison.GatePassed)), len(g.With(comparison.GateInconclusive)))
	if len(g.Results) == 0 {
		return "No result could be judged.", nil
	}
	var sides []string
	for _, side := range g.Results[0].Of.Sides {
		sides = append(sides, side.Name+" is "+side.StoreVersion())
	}
	return text + " The " + strings.Join(sides, ", and the ") + ".", regressions
}

// suspects describes the results that are worse, but not certainly beyond their threshold.
func (p OnePager) suspects() (lines []string) {
	for _, r := range p.Gate.Results {
		if r.Suspect() {
			lines = append(lines, r.String())
		}
	}
	return lines
}

func (p OnePager) gateTable() Table {
	sides := p.Gate.Results[0].Of.Sides
	t := Table{Columns: []Column{{"status", false}, {"result", false}, {sides[0].Name, true}, {sides[1].Name, true},
		{"change", true}, {format.Confidence(p.Gate.Confidence) + " CI", false}, {"threshold", false}}}
	for _, status := range []comparison.GateStatus{comparison.GateRegressed, comparison.GateInconclusive, comparison.GatePassed} {
		for _, r := range p.Gate.With(status) {
			effect, interval := r.Change()
			limit := r.Threshold.String()
			perSecond := ""
			if r.Table.Unit == comparison.PerSecond {
				perSecond = "/s"
			}
			t.Rows = append(t.Rows, []string{string(status), r.Name(), figure(r.Table.Unit, r.Row.Cells[0].Estimate)[0] + perSecond,
				figure(r.Table.Unit, r.Estimate)[0] + perSecond, effect, interval, strings.TrimSpace(limit[strings.IndexAny(limit, "<>")+1:])})
		}
	}
	return t
}

func (p OnePager) notes() (notes []string) {
	if p.Violated > 0 {
		notes = append(notes, "verification failed in "+format.Count(p.Violated, "run"))
	}
	if p.Missing > 0 {
		notes = append(notes, "no result for "+format.Count(p.Missing, "planned run"))
	}
	if g := p.Gate; g != nil {
		for _, why := range g.Unjudged {
			notes = append(notes, "not judged: "+why)
		}
		if len(g.With(comparison.GateInconclusive)) > 0 {
			notes = append(notes, "an inconclusive result does not fail the gate, but may hide a regression: its interval includes the threshold, so it needs more repeats or a quieter machine")
		}
		notes = append(notes, fmt.Sprintf("intervals are corrected so that the whole gate raises a false alarm in less than %s of experiments", Margin(comparison.Significance)))
		notes = append(notes, p.invalidating()...)
	}
	notes = append(notes, p.Notes...)
	if p.Scorecard != nil {
		var versions []string
		for _, c := range p.Scorecard.Columns {
			if strings.HasPrefix(strings.ToLower(c.Version), c.Store) { // the version names the product
				c.Store = ""
			}
			versions = append(versions, strings.TrimSpace(c.Store+" "+c.Version))
		}
		notes = append(notes, "versions: "+strings.Join(slices.Compact(versions), ", "))
	}
	if p.Comparison != nil {
		notes = append(notes, p.Comparison.Machines...)
	}
	return notes
}

// invalidating returns one example of each kind of warning that invalidates a result.
func (p OnePager) invalidating() (notes []string) {
	if p.Comparison == nil {
		return nil
	}
	seen := map[string]bool{}
	for _, l := range p.Comparison.Workloads {
		for _, c := range l.Caveats {
			if c.Severity == record.SeverityInvalid && !seen[c.Code] {
				seen[c.Code], notes = true, append(notes, l.Name+": "+c.String())
			}
		}
	}
	return notes
}

// layout holds what differs between the formats of a OnePager.
type layout struct {
	heading, paragraph, code func(string) string
	list                     func(io.Writer, []string)
	table                    func(Table, io.Writer) error
	scorecard                func(Scorecard, io.Writer) error
}

// WriteText prints the report for a terminal.
func (p OnePager) WriteText(w io.Writer) error {
	list := func(w io.Writer, items []string) { Notes(w, "·", items) }
	return p.write(w, layout{plainCell, plainCell, plainCell, list, Table.Write, Scorecard.WriteText})
}

// WriteMarkdown prints the report as Markdown, for example for a pull request.
func (p OnePager) WriteMarkdown(w io.Writer) error {
	list := func(w io.Writer, items []string) {
		for _, item := range items {
			fmt.Fprintf(w, "- %s\n", escape.MarkdownProse(item))
		}
	}
	code := func(text string) string { return escape.MarkdownProse("`" + text + "`") }
	heading := func(text string) string { return "## " + escape.MarkdownBlock(text) }
	return p.write(w, layout{heading, escape.MarkdownProse, code, list, Table.WriteMarkdown, Scorecard.WriteMarkdown})
}

func (p OnePager) write(w io.Writer, l layout) error {
	paragraph := func(text string, items []string) {
		fmt.Fprintf(w, "\n%s\n", l.paragraph(text))
		if len(items) > 0 {
			fmt.Fprintln(w)
			l.list(w, items)
		}
	}
	fmt.Fprintln(w, l.heading(p.headline()))
	var err error
	switch {
	case p.Gate != nil:
		paragraph(p.verdict())
		if suspects := p.suspects(); len(suspects) > 0 {
			paragraph("Significantly worse, but possibly within the threshold:", suspects)
		}
		if len(p.Evidence) > 0 {
			paragraph("What changed on the servers (evidence, not proof):", p.Evidence)
		}
		if len(p.Gate.Results) > 0 {
			paragraph("Values are medians. A change compares the two runs of each repeat, so it can differ from the ratio of the medians.", nil)
			fmt.Fprintln(w)
			err = l.table(p.gateTable(), w)
		}
	case p.Scorecard != nil:
		fmt.Fprintln(w)
		err = l.scorecard(Scorecard{Scorecard: p.Scorecard, cautions: true}, w)
	default:
		paragraph("There is no scorecard: it needs results of several workloads, and of several stores or setups.", nil)
	}
	if err != nil {
		return err
	}
	paragraph("Notes:", p.notes())
	if p.Details != "" {
		_, err = fmt.Fprintf(w, "\nDetails: %s\n", l.code(p.Details))
	}
	return err
}
