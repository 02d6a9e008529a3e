package overtime

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// This file writes the one sentence above each comparison. It only repeats cells.

// describe writes the sentences and the notes.
func (t *Table) describe() {
	t.Headline = "Too few of the experiments have a valid result with enough runs to tell a change from noise"
	for _, o := range t.Comparisons {
		o.Sentence = t.Headline + "."
		if o.Marked() {
			o.Sentence = t.stateMain(o) + "."
		} else if o.tested {
			o.Sentence = t.stateNoMark(o) + "."
		}
		t.Sentences = append(t.Sentences, o.Sentence)
	}
	if t.Sentences == nil {
		t.Sentences = []string{t.Headline + "."}
	}
	t.Headline = strings.TrimSuffix(t.Sentences[0], ".")
	t.SincePrevious = t.Sentences[0]
	if t.Tested() && t.lastTested < len(t.Rows)-1 {
		t.SincePrevious = "This result is not compared with earlier ones, because it is invalid, has too few runs, or has no control on a new machine."
	}
	t.addNotes()
}

func (t *Table) stateMain(o *OldAndNew) string {
	line, m := o.Main()
	cell := line.Cells[m]
	when := "On " + t.Date(o.After)
	if o.After > o.Before+1 {
		when = "From " + t.Date(o.Before) + " to " + t.Date(o.After)
	}
	verb := "rose"
	if *cell.Change < 0 {
		verb = "fell"
	}
	text := fmt.Sprintf("%s%s, the %s of %s's %s %s by %s", when, stateCause(o.Changed), t.Metrics[m].Phrasing().Noun, o.Side, line.Name, verb, format.Share(math.Abs(*cell.Change)))
	text = strings.TrimSpace(text + " " + line.String())
	if cell.Control == nil {
		return text
	}
	return text + ", against " + FormatChange(cell.Control) + " for " + o.NameControls()
}

func (t *Table) stateNoMark(o *OldAndNew) string {
	first := slices.IndexFunc(t.Rows, func(r Row) bool { return r.Invalid == "" && !r.isEmpty() })
	changes := slices.DeleteFunc(t.changedIn(first, o.After), func(c Change) bool { return !changesSide([]Change{c}, c.side) || c.side == "" })
	return "No change exceeds the noise from " + t.Date(first) + " to " + t.Date(o.After) + phrase.If(len(changes) > 0, ", although "+listChanges(changes))
}

// NameControls names the column of the controls.
func (o *OldAndNew) NameControls() string {
	if len(o.Controls) == 1 {
		return o.Controls[0]
	}
	return "the others"
}

// FormatChange returns a text such as "+8 %", or a dash if the change is unknown.
func FormatChange(change *float64) string {
	switch {
	case change == nil:
		return "–"
	case math.Abs(*change) < 0.005:
		return "0 %"
	case *change < 0:
		return "−" + format.Share(-*change)
	}
	return "+" + format.Share(*change)
}

func stateCause(changes []Change) string {
	if len(changes) == 0 {
		return ", when nothing recorded changed"
	}
	return ", when " + listChanges(changes)
}

func listChanges(changes []Change) string {
	const most = 2
	var texts []string
	for _, c := range changes[:min(len(changes), most)] {
		texts = append(texts, c.Text)
	}
	if len(changes) > most {
		texts = append(texts, "more changed")
	}
	return finding.List(texts)
}

// ValueHeading names the values of an operation in a table or on an axis, as in "writes/s".
func ValueHeading(m metric.Metric, op Operation) string {
	if m.Group == metric.Throughput {
		return op.Name + "/s"
	}
	return op.Name + " " + m.Heading
}
