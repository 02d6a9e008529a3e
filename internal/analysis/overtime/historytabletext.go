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
	"github.com/benchctl/benchctl/internal/values/storename"
)

// This file writes the text above each comparison. It only repeats cells.

// describe writes the sentences and the notes.
func (t *Table) describe() {
	untested := phrase.Capitalize(tooFew)
	var headlines []string
	for _, o := range t.Comparisons {
		headline := t.stateUntested(o)
		if o.tested {
			headline = t.stateNoMark(o)
		}
		o.Sentence = headline + "."
		if o.Marked() {
			change, when, where := t.stateMain(o)
			headline = phrase.Capitalize(when) + ", " + change + where
			o.Sentence = phrase.Capitalize(change) + ". That was " + when + phrase.If(strings.HasPrefix(where, " "), ",") + where + "."
		}
		headlines = append(headlines, headline)
		t.Sentences = append(t.Sentences, o.Sentence)
	}
	t.Headline = append(headlines, untested)[0]
	if t.Sentences == nil {
		t.Sentences = []string{untested + "."}
	}
	t.SincePrevious = t.Sentences[0]
	if t.Tested() && t.lastTested < len(t.Rows)-1 {
		t.SincePrevious = "This result is not compared with earlier ones, because it is invalid, has too few runs, or has no control on a new machine."
	}
	t.addNotes()
}

// stateMain returns a clause on the main change, its date with the suspects, and its setup with the control.
func (t *Table) stateMain(o *OldAndNew) (change, when, where string) {
	line, m := o.Main()
	cell := line.Cells[m]
	verb := "rose"
	if cell.shift() < 0 {
		verb = "fell"
	}
	change = fmt.Sprintf("the %s of %s's %s %s", t.Metrics[m].Phrasing().Noun, storename.Label(o.Side), line.Name, verb)
	where = strings.TrimRight(" "+line.String(), " ")
	if cell.relative {
		change += " relative to " + o.NameControls()
		where += ": it changed by " + FormatChange(cell.Change)
	} else {
		change += " by " + format.Share(math.Abs(*cell.Change))
	}
	if cell.Control != nil {
		where += ", against " + FormatChange(cell.Control) + " for " + o.NameControls()
	}
	return change, t.stateDate(o) + stateCause(o.Changed), where
}

func (t *Table) stateDate(o *OldAndNew) string {
	if o.After > o.Before+1 {
		return "from " + t.Date(o.Before) + " to " + t.Date(o.After)
	}
	return "on " + t.Date(o.After)
}

const tooFew = "too few of the experiments have a valid result with enough runs to tell a change from noise"

// stateUntested begins with what was changed, because the table shows the difference even without a test.
func (t *Table) stateUntested(o *OldAndNew) string {
	if len(o.Changed) == 0 {
		return phrase.Capitalize(tooFew)
	}
	return phrase.Capitalize(t.stateDate(o)) + ", " + listChanges(o.Changed) + ", but " + tooFew
}

// StateNoControl says what the lack of a control means for the cells, or returns "" if there is one.
func (o *OldAndNew) StateNoControl() string {
	switch {
	case len(o.Controls) > 0:
		return ""
	case o.wasChanged():
		return "No other store is a control, so the cause of a change is not proven"
	}
	return "No other store is a control, so a change may be the machine's"
}

const noChange = "No change exceeds the noise"

func (t *Table) stateNoMark(o *OldAndNew) string {
	first := slices.IndexFunc(t.Rows, func(r Row) bool { return r.Invalid == "" && !r.isEmpty() })
	changes := slices.DeleteFunc(t.changedIn(first, o.After), func(c Change) bool { return !changesSide([]Change{c}, c.side) || c.side == "" })
	return noChange + " from " + t.Date(first) + " to " + t.Date(o.After) + phrase.If(len(changes) > 0, ", although "+listChanges(changes))
}

// NameControls names the column of the controls.
func (o *OldAndNew) NameControls() string {
	if len(o.Controls) == 1 {
		return storename.Label(o.Controls[0])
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
		texts = append(texts, storename.Label(c.Text))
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

// SlideTexts returns a short claim about the newest comparison, or "" if none was tested, and a sentence with its conditions.
func (t *Table) SlideTexts() (claim, conditions string) {
	if !t.Marked() {
		claim = phrase.If(len(t.Comparisons) > 0 && t.Comparisons[0].tested, noChange)
		return claim, strings.Replace(t.Headline, noChange, "That holds", 1) + "."
	}
	change, _, _ := t.stateMain(t.Comparisons[0])
	return phrase.Capitalize(change), strings.TrimPrefix(t.Sentences[0], phrase.Capitalize(change)+". ")
}
