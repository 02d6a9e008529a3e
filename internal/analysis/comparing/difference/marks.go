package difference

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
)

// PairMarks returns the marks of a judged cell's difference from its baseline. Those of its value are in Marks.
func (c Cell) PairMarks() (marks comparison.Marks) {
	if c.Incomparable() != "" {
		marks = marks.With(comparison.Unlike)
	}
	if c.Verdict == TooFew {
		marks = marks.With(comparison.TooFewRuns)
	}
	return marks
}

// HasTooFewRuns reports whether a result of a series is in a pair that has the mark [comparison.TooFewRuns].
func (d *Differences) HasTooFewRuns(series string, m comparison.RunMetric, part comparison.Part) bool {
	return slices.ContainsFunc(d.AllPairs(), func(c Compared) bool {
		isOwn := c.Table.Name == m.Name && c.Row.Part() == part.Key()
		inSeries := func(r *comparison.ComparedRun) bool { return r.Series == series }
		return isOwn && c.PairMarks().Has(comparison.TooFewRuns) && slices.ContainsFunc(c.Runs(), inSeries)
	})
}

// InvalidWarnings returns the warnings that void the difference, and separately those that would
// if the runs were not paired.
func (c Compared) InvalidWarnings() (invalid, sharedLoad []record.Warning) {
	paired := c.sharesBlocks()
	for _, r := range c.Runs() {
		for _, w := range r.VoidingOf(c.Table.RunMetric, c.Row.Part()) {
			if paired && r.InComparison(w).Severity != record.SeverityInvalid {
				sharedLoad = append(sharedLoad, w)
			} else {
				invalid = append(invalid, w)
			}
		}
	}
	return invalid, sharedLoad
}

// sharesBlocks reports whether the cell's side took turns with the baseline. Runs that were paired only
// with others, as in two experiments, had their own background load.
func (c Compared) sharesBlocks() bool {
	blocks := map[Block]bool{}
	for _, r := range c.RowsOf(c.Versus) {
		blocks[BlockOf(r.ComparedRun)] = true
	}
	return slices.ContainsFunc(c.RowsOf(c.Side), func(r *comparison.Row) bool { return blocks[BlockOf(r.ComparedRun)] })
}

// IsInvalid reports whether an invalid value voids the difference. Interference that hit both sides of a pair does not.
func (c Compared) IsInvalid() bool {
	marks := c.Row.Cells[c.Versus].Marks.Join(c.Row.Cells[c.Side].Marks)
	return marks.Has(comparison.Invalid) && (marks.VoidsLead || !c.sharesBlocks())
}
