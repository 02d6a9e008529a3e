package report

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// Difference returns the table of one metric, with each side's result and its difference
// from the baseline. If there are two sides, they share a row. If there are more, each
// side gets its own row, to limit the table's width.
func Difference(d *comparison.Differences, t comparison.Table) Table {
	return changeTableOf(d, nil).ofMetric(t)
}

// rowHeading returns the heading of the column that names the rows.
func rowHeading(t comparison.Table) string {
	switch {
	case t.OfFaults():
		return "fault"
	case t.Rows[0].Op == "" && t.Rows[0].Name == t.Rows[0].Phase:
		return "phase"
	}
	return "op"
}

// differenceCells formats a side's difference from the baseline: effect, interval, confidence level,
// p-value, repeats and verdict.
func differenceCells(c comparison.Compared, inPercent bool) []string {
	d := c.Difference
	switch {
	case c.Side == 0:
		return []string{"", "", "", "", "", ""}
	case d == nil:
		return []string{"", "", "", "", "", "not compared"}
	}
	p := "–"
	if !math.IsNaN(c.Adjusted) {
		p = format.Probability(c.Adjusted)
	}
	effect, interval := c.Lead()
	verdict := leadVerdict(c)
	if inPercent {
		effect, interval = c.Change()
		verdict = cellVerdict(*c.Cell, c.Of.Margin)
	}
	level := ""
	if interval != "" && interval != format.NotEnoughData && c.Confidence > 0 {
		level = format.Confidence(c.Confidence)
	}
	return []string{effect, interval, level, p, repeats(*d), verdict}
}

// leadVerdict never says better or worse, because a lead may have either side as its subject.
func leadVerdict(c comparison.Compared) string {
	if c.Absolute == nil && (c.Verdict == comparison.Better || c.Verdict == comparison.Worse) {
		return "significant"
	}
	return cellVerdict(*c.Cell, c.Of.Margin)
}

// repeats formats the number of blocks or runs behind a difference.
func repeats(d stats.Difference) string {
	switch {
	case d.Paired:
		return format.Count(d.A, "block")
	case d.A == d.B:
		return fmt.Sprintf("%s each", format.Count(d.A, "run"))
	}
	return fmt.Sprintf("%s and %s", format.Integer(d.A), format.Count(d.B, "run"))
}

// cellVerdict returns a cell's verdict in words.
func cellVerdict(c comparison.Cell, margin float64) string {
	switch {
	case c.ReservedBy != "":
		return "set by " + c.ReservedBy
	case c.Outcome == comparison.NotTested:
		return "not tested: fixed rate"
	case c.Outcome == comparison.Equivalent:
		return "equivalent within " + Margin(margin)
	case c.Outcome == comparison.Inconclusive && c.AtCeiling:
		return "inconclusive: search at its ceiling"
	case c.Verdict == comparison.TooFew:
		return c.TooFew()
	case c.Outcome == comparison.Inconclusive && c.RepeatsNeeded > 0:
		return "inconclusive: " + repeatsNeeded(c.RepeatsNeeded)
	case c.Outcome == comparison.Inconclusive:
		return string(c.Outcome)
	case c.Verdict == comparison.Different && c.Incomparable() != "":
		return c.Incomparable()
	}
	return string(c.Verdict)
}

// heading names a workload and its sides.
func heading(d *comparison.Differences) string {
	names := sideNames(d)
	for i := range names {
		names[i] += storeSuffix(d, i)
	}
	if d.HasLongNames() {
		return fmt.Sprintf("%s: %s (candidate) against %s (baseline)", d.Ref, names[1], names[0])
	}
	return fmt.Sprintf("%s: %s against %s", d.Ref, strings.Join(names[1:], ", "), names[0])
}

// sideNames returns the short name of each side.
func sideNames(d *comparison.Differences) (sides []string) {
	name := sideNamer(d)
	for _, s := range d.Sides {
		sides = append(sides, name(s.Name))
	}
	return sides
}

// sideNamer returns a function that names the store in the name of a side. The values of other keys are the user's.
func sideNamer(d *comparison.Differences) func(side string) string {
	if len(d.By) > 0 && d.By[0] != "store" {
		return func(side string) string { return side }
	}
	return storename.Of(d.Workload.Runs).Series
}

// storeSuffix names a side's store if neither the sides nor the rows do, and the sides are runs or differ in it.
func storeSuffix(d *comparison.Differences, side int) string {
	named := slices.Contains(d.By, "store") || slices.Contains(d.Keys, "store")
	if named || len(d.Tables) == 0 || !slices.Contains(d.By, "run") && !selection.Varies(d.Workload.Runs, "store") {
		return ""
	}
	var stores []string
	for _, row := range d.Tables[0].Rows {
		own := d.SeriesOf(row, side)
		for _, s := range d.Workload.Series {
			if slices.Contains(own, s.Name) && !slices.Contains(stores, s.Rows[0].Store) {
				stores = append(stores, s.Rows[0].Store)
			}
		}
	}
	return phrase.If(len(stores) > 0, " on "+strings.Join(storename.Of(d.Workload.Runs).Each(stores), " and "))
}

// summaryOf returns the summary of judged differences. It reuses the workload's summary if
// possible.
func summaryOf(d *comparison.Differences) *comparison.Summary {
	if s := d.Workload.Summary; s != nil && s.Differences == d {
		return s
	}
	return d.Summarize()
}

// methodNotes describes the tests and the stores' failure detection.
func methodNotes(all []*comparison.Differences) []string {
	notes := []string{Judged(all)}
	for _, d := range all {
		for _, note := range d.Workload.FailureDetection() {
			if !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
	}
	return notes
}

// computedCaveats returns the caveats of the differences without the run warnings, which
// are grouped once for all workloads.
func computedCaveats(all []*comparison.Differences) []comparison.Caveat {
	var caveats []comparison.Caveat
	for _, d := range all {
		caveats = append(caveats, d.Caveats...)
	}
	return slices.DeleteFunc(caveats, func(c comparison.Caveat) bool { return c.Runs > 0 })
}

// caveatsOfSides takes the workloads' own caveats from the differences, which omit those that do not apply to their sides.
func caveatsOfSides(all []*comparison.Differences, c *comparison.Comparison) []comparison.Caveat {
	return append(computedCaveats(all), without(c.Caveats, func(caveat comparison.Caveat) bool { return caveat.Runs == 0 && caveat.Workload != "" })...)
}

// allNotes returns every note about a comparison of sides.
func allNotes(all []*comparison.Differences, c *comparison.Comparison) (facts, warnings []string) {
	warnings = slices.Clone(c.Absent)
	seen := map[string]bool{}
	for _, caveat := range computedCaveats(all) {
		if line := caveat.String(); !seen[line] {
			warnings, seen[line] = append(warnings, line), true
		}
	}
	return slices.Concat(methodNotes(all), guaranteesOf(c), c.Verified, c.Machines), append(warnings, c.RunWarnings...)
}
