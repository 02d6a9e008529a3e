package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/selection"
)

// questions returns the summary of each workload.
func (r Review) questions() []string {
	var asked []string
	for _, l := range r.Workloads {
		if l.Question != "" {
			asked = append(asked, fmt.Sprintf("%s: %s.", l.Ref(), strings.TrimSuffix(l.Question, ".")))
		}
	}
	return asked
}

// answers returns one sentence per side. The sentence compares the side with the baseline
// in the primary metric, and states whether the difference is significant.
func (r Review) answers() []string {
	var all []string
	for _, l := range r.Workloads {
		of := ""
		if len(r.Workloads) > 1 {
			of = l.Ref() + ": "
		}
		d := r.differences(l)
		if d == nil || len(d.Tables) == 0 {
			for _, text := range medians(l) {
				all = append(all, of+text)
			}
			continue
		}
		t := decisive(d)
		gaps := map[string][]comparison.Gap{} // by side
		for _, g := range d.Gaps {
			if g.Metric == t.Name {
				gaps[g.Side] = append(gaps[g.Side], g)
			}
		}
		for side := 1; side < len(d.Sides); side++ {
			if text := verdict(d, t, side, gaps[d.Sides[side].Name]); text != "" {
				all = append(all, of+text)
			}
		}
	}
	return all
}

// medians reports plain medians for a workload that has no sides to compare.
func medians(l *comparison.Workload) []string {
	f := l.Answers.Figures[len(l.Answers.Figures)-1]
	if first := l.Answers.Figures[0]; first.OfFaults() {
		f = first
	}
	var all []string
	for _, s := range l.Series {
		for _, part := range l.AnsweringOf(f) {
			if e := s.Answer(f, part); e.N > 0 {
				all = append(all, fmt.Sprintf("%s: %s %s of %s, the median of %s. Nothing else was selected to compare it with.",
					s.Name, metric.Of(f).Heading, joined(written(f, e)), part.Name, format.Count(e.N, "run")))
			}
		}
	}
	return all
}

// decisive returns the table of the primary metric, or the first table if no side has that
// metric.
func decisive(d *comparison.Differences) comparison.Table {
	return d.Tables[max(0, slices.IndexFunc(d.Tables, func(t comparison.Table) bool { return t.Name == d.Primary }))]
}

// tally counts the differences that have one outcome, and tracks the range of their effects.
type tally struct {
	cases     int
	low, high float64
	p         float64 // the largest p-value
}

func (t *tally) add(share float64) {
	if t.cases == 0 {
		t.low, t.high = share, share
	}
	t.cases++
	t.low, t.high = min(t.low, share), max(t.high, share)
}

// by formats the range of effects.
func (t tally) by(write func(float64) string) string {
	if write(t.low) == write(t.high) {
		return write(t.low)
	}
	return write(t.low) + " to " + write(t.high)
}

// verdict summarizes how a side compares with the baseline. It returns "" if they have no
// results in common.
func verdict(d *comparison.Differences, t comparison.Table, side int, gaps []comparison.Gap) string {
	var higher, lower, same, open, few, fixed tally
	tooFew, all, needed, incomparable := "", 0, 0, ""
	rows := slices.DeleteFunc(slices.Clone(t.Rows), func(row *comparison.Cells) bool { return !row.Cells[side].Primary })
	if len(rows) == 0 {
		rows = t.Rows
	}
	for _, row := range rows {
		c := row.Cells[side]
		if c.Difference == nil {
			continue
		}
		all++
		effect := cmp.Or(c.Absolute, c.Difference).Effect
		switch {
		case c.Outcome == comparison.NotTested:
			fixed.add(effect)
		case c.Outcome == comparison.Equivalent:
			same.add(effect)
		case c.Verdict == comparison.TooFew:
			few.add(effect)
			tooFew = c.TooFew()
		case c.Outcome == comparison.Inconclusive:
			open.add(effect)
			needed = max(needed, c.RepeatsNeeded)
		default:
			of := &lower
			if effect > 0 {
				of = &higher
			}
			of.add(math.Abs(effect))
			of.p, incomparable = max(of.p, c.Adjusted), cmp.Or(incomparable, c.Incomparable())
		}
	}
	if all += len(gaps); all == 0 {
		return ""
	}
	change := format.Change
	if t.Unit == comparison.Fraction {
		change = format.Points
	}
	var said []string
	for _, of := range []struct {
		word string
		tally
	}{{"higher", higher}, {"lower", lower}} {
		if of.cases > 0 {
			said = append(said, fmt.Sprintf("%s in %s, by %s (p %s in each, corrected for the number of tests)",
				of.word, cases(of.cases, all), of.by(func(share float64) string { return strings.TrimPrefix(change(share), "+") }), atMost(of.p)))
		}
	}
	if same.cases > 0 {
		said = append(said, fmt.Sprintf("equivalent within %s in %s, with %s measured", Margin(d.Margin), cases(same.cases, all), same.by(change)))
	}
	if open.cases > 0 {
		text := fmt.Sprintf("inconclusive in %s, with %s measured", cases(open.cases, all), open.by(change))
		if needed > 0 {
			text += ": " + repeatsNeeded(needed)
		}
		said = append(said, text)
	}
	if fixed.cases > 0 {
		said = append(said, fmt.Sprintf("not tested in %s, because the workload fixes the rate", cases(fixed.cases, all)))
	}
	if few.cases > 0 {
		said = append(said, fmt.Sprintf("inconclusive in %s, with %s measured: %s", cases(few.cases, all), few.by(change), tooFew))
	}
	if len(gaps) > 0 {
		example := ""
		if len(gaps) > 1 {
			example = "for example "
		}
		said = append(said, fmt.Sprintf("not compared in %s (%s%s: %s)", cases(len(gaps), all), example, gaps[0].Name, gaps[0].Reason))
	}
	if slices.ContainsFunc(rows, func(row *comparison.Cells) bool { return row.Cells[side].Unsettled }) {
		said = append(said, notSteady)
	}
	none := ""
	switch incomparable {
	case comparison.DifferentTransports:
		none = " Neither is called better: only one is called in-process or uses TLS."
	case comparison.UnequalGuarantees:
		none = fmt.Sprintf(" Neither is called better: %s and %s have unequal guarantees.", d.Sides[side].Name, d.Sides[0].Name)
	}
	return fmt.Sprintf("%s against %s, %s (%s is better): %s.%s", d.Sides[side].Name, d.Sides[0].Name, t.Name, t.Better, strings.Join(said, "; "), none)
}

func atMost(p float64) string {
	text := format.Probability(p)
	if strings.HasPrefix(text, "<") {
		return text
	}
	return "at most " + text
}

// cases formats a count such as "2 of 5 cases".
func cases(n, all int) string {
	switch {
	case n == all && all == 1:
		return "the only case"
	case n == all:
		return "all " + format.Count(all, "case")
	}
	return format.Integer(n) + " of " + format.Count(all, "case")
}

// decided builds the verdict section, with the primary metric's table first.
func (r Review) decided(d *comparison.Differences) Section {
	first := decisive(d)
	text := fmt.Sprintf("Each %s against %s", contrast(d), d.Sides[0].Name)
	if d.Sides[0].Name != r.Versus {
		text += ", which sorts first"
	}
	s := Section{Title: "Verdict", Under: true, Text: []string{text + "."}}
	for _, t := range append([]comparison.Table{first}, slices.DeleteFunc(slices.Clone(d.Tables), func(t comparison.Table) bool { return t.Name == first.Name })...) {
		if table := Verdict(d, t); len(table.Rows) > 0 {
			s.Tables = append(s.Tables, Named{Name: t.Name + ": " + t.Help, Table: table, Folds: true})
		}
	}
	s.Groups = []Group{{Notes: []string{sentence(Judged([]*comparison.Differences{d})) + "."}}}
	return s
}

// Verdict returns the table of one metric with a row for each side except the baseline, so its
// width does not depend on the number of sides.
func Verdict(d *comparison.Differences, t comparison.Table) Table {
	var table Table
	for i, key := range d.Keys {
		table.Columns = append(table.Columns, Column{selection.Short(key), numbers(t.Rows, i)})
	}
	table.Columns = append(table.Columns, Column{of(t), false}, Column{contrast(d), false}, Column{"verdict", false}, Column{"difference", true}, Column{"interval", false}, Column{"confidence", true},
		Column{"median", true}, Column{"of " + d.Sides[0].Name, true}, Column{"p", true}, Column{"repeats", false})
	for _, row := range t.Rows {
		for i, cell := range row.Cells {
			if i == 0 || cell.Estimate.N == 0 && row.Cells[0].Estimate.N == 0 {
				continue
			}
			said := differing(cell, i, d.Margin)
			table.Rows = append(table.Rows, append(slices.Clone(row.Values), row.Name, d.Sides[i].Name, said[5], said[0], said[1], said[2],
				figure(t.Unit, cell.Estimate)[0], figure(t.Unit, row.Cells[0].Estimate)[0], said[3], said[4]))
		}
	}
	return table
}
