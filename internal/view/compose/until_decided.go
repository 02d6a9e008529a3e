package compose

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Decisions holds the results of an experiment that runs until it is decided (a sequential
// test).
type Decisions struct {
	Margin float64 // the equivalence margin, as a fraction
	Looks  []int   // the block counts at which interim analyses take place
	Level  float64 // the significance level of each analysis

	Pairs []difference.Decided
}

// NewDecisions returns the state of a sequential test.
func NewDecisions(d difference.Deciding, pairs []difference.Decided) *Decisions {
	return &Decisions{d.Margin, d.Looks.At, d.Looks.Level, pairs}
}

// NamesOfPairs returns a name for each pair. If all pairs share the same settings, it omits the
// settings from the names and returns them in `both`.
func NamesOfPairs(pairs []difference.Decided) (names []string, both string) {
	same := !slices.ContainsFunc(pairs, func(pair difference.Decided) bool { return pair.Both != pairs[0].Both })
	for _, pair := range pairs {
		name := fmt.Sprintf("%s against %s", storename.Label(pair.B), storename.Label(pair.A))
		if !same {
			name += fmt.Sprintf(" (%s)", pair.Both)
		}
		names = append(names, name)
	}
	if same && len(pairs) > 0 {
		both = pairs[0].Both
	}
	return names, both
}

// Foretell prints the stopping rule and the pairs that are still undecided.
func (d *Decisions) Foretell(w io.Writer) {
	open := moreslices.Filter(d.Pairs, func(pair difference.Decided) bool { return !pair.Decided })
	if len(open) == 0 {
		return
	}
	names, both := NamesOfPairs(open)
	of, are := "", "are"
	if both != "" {
		of = " of " + both
	}
	if len(names) == 1 {
		are = "is"
	}
	fmt.Fprintf(w, "The experiment ends when %s%s %s decided with a margin of %s; interim analyses follow %s. "+
		"Only setups in an inconclusive pair keep running.\n",
		format.Count(len(names), "pair"), of, are, tables.Margin(d.Margin), blocks(d.Looks))
	for _, name := range names {
		fmt.Fprintf(w, "  %s\n", name)
	}
}

// Print prints how each pair was decided.
func (d *Decisions) Print(w io.Writer) error {
	names, both := NamesOfPairs(d.Pairs)
	title := "decided with a margin of " + tables.Margin(d.Margin)
	if both != "" {
		title += ": " + both
	}
	t := tables.Table{Columns: []tables.Column{
		{Name: "pair"},
		{Name: ""},
		{Name: "metric"},
		{Name: "difference"},
		{Name: ""},
		{Name: "blocks", Right: true},
		{Name: ""},
	}}
	for i, pair := range d.Pairs {
		if len(pair.Parts) == 0 {
			t.Rows = append(t.Rows, []string{names[i], "", "", "–", "", "0", finding.NotJudgedWord})
		}
		for _, look := range pair.Parts {
			t.Rows = append(t.Rows, append([]string{names[i], look.Name, look.Metric}, d.decision(pair, look)...))
		}
	}
	return tables.WriteText(w, document.Margin{}, document.Paragraph(title), t.Block(), document.Notes(d.notes(), d.caveats(names)))
}

// notes describes the interim analyses, and what would decide the undecided results.
func (d *Decisions) notes() []string {
	decided, undecided := 0, 0
	for _, pair := range d.Pairs {
		if len(pair.Parts) == 0 {
			undecided++
		}
		for _, look := range pair.Parts {
			switch {
			case look.Decision != difference.Undecided:
				decided++
			case look.NoLead == "": // no number of repeats would give a withheld lead
				undecided++
			}
		}
	}
	notes := []string{"interim analyses after " + blocks(d.Looks)}
	if decided > 0 {
		notes[0] += "; allowing for repeated testing, fewer than 5 % of experiments have a wrong decision"
	}
	if undecided > 0 {
		notes = append(notes, fmt.Sprintf("%s without a verdict: %s", format.Count(undecided, "result"), d.adviceToDecide()))
	}
	return notes
}

// caveats lists the pairs that are not comparable, and the parts that have no data.
func (d *Decisions) caveats(names []string) []string {
	var caveats []string
	for i, pair := range d.Pairs {
		if pair.Incomparable != "" {
			caveats = append(caveats, fmt.Sprintf("%s: %s, so neither is called better", names[i], pair.Incomparable))
		}
		for _, look := range pair.Parts {
			if look.NoData != "" {
				caveats = append(caveats, fmt.Sprintf("%s: %s is not judged: %s", names[i], look.Name, look.NoData))
			}
		}
	}
	return caveats
}

// adviceToDecide says how many blocks the undecided results need.
func (d *Decisions) adviceToDecide() string {
	blocks := 0
	for _, pair := range d.Pairs {
		for _, look := range pair.Parts {
			blocks = max(blocks, look.RepeatsNeeded)
		}
	}
	if blocks == 0 {
		return "there were too few blocks for an interim analysis"
	}
	return fmt.Sprintf("use a wider margin or more repeats (about %s at the current variance)", format.Integer(blocks))
}

// decision formats a part's difference, block count and decision.
func (d *Decisions) decision(pair difference.Decided, look difference.Look) []string {
	if look.Difference == nil {
		return []string{"–", "", format.Integer(look.Blocks), finding.NotJudgedWord}
	}
	said := string(look.Decision)
	switch look.Decision {
	case difference.DecidedEqual:
		said = "equal within " + tables.Margin(d.Margin)
	case difference.Undecided:
		said = finding.InconclusiveWord
	}
	effect, interval := pair.Lead(look)
	return []string{effect, interval, format.Integer(look.Difference.A), said}
}

// blocks formats a list of block counts.
func blocks(at []int) string {
	texts := moreslices.Map(at, format.Integer)
	return finding.List(texts) + " block" + format.If(at[len(at)-1] > 1, "s")
}

// DescribeLook summarizes an interim analysis of a pair in one line. Undecided parts show their
// confidence interval.
func DescribeLook(name string, pair difference.Decided) string {
	var decided, open []string
	n := 0
	for _, look := range pair.Parts {
		d := look.Difference
		var effect, interval string
		if d != nil {
			n = max(n, d.A)
			effect, interval = pair.Lead(look)
		}
		switch {
		case look.Decision == difference.Undecided && interval == format.NotEnoughData:
			open = append(open, look.Name+" ("+format.NotEnoughData+")")
		case look.Decision == difference.Undecided && interval != "":
			open = append(open, fmt.Sprintf("%s (%s, CI %s)", look.Name, effect, interval))
		case look.Decision == difference.Undecided:
			open = append(open, look.Name)
		case look.Decision == difference.DecidedDifferent:
			decided = append(decided, look.Name+" ("+effect+")")
		default:
			decided = append(decided, look.Name+" "+string(look.Decision))
		}
	}
	after := "after " + format.Count(n, "block")
	switch {
	case len(open) == 0:
		return fmt.Sprintf("%s is decided %s: %s", name, after, strings.Join(decided, ", "))
	case len(decided) == 0:
		return fmt.Sprintf("%s is inconclusive %s: %s", name, after, strings.Join(open, ", "))
	}
	return fmt.Sprintf("%s is inconclusive %s: %s; decided: %s", name, after, strings.Join(open, ", "), strings.Join(decided, ", "))
}

// Document returns the decisions for --json. It returns nil if d is nil.
func (d *Decisions) Document() *jsondoc.Decisions {
	if d == nil {
		return nil
	}
	return &jsondoc.Decisions{Margin: d.Margin, Looks: d.Looks, Level: d.Level, Pairs: moreslices.Map(d.Pairs, jsondoc.NewDecidedPair)}
}
