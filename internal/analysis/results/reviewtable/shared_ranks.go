package reviewtable

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// This file ranks the cells of a row that several experiments share.

// rankTogether reads the experiments of a heading as one, as their chart does, and gives the shared rows the cells of that answer.
func (b *reviewBuilder) rankTogether(h *sharedHeading, read func(*reviewedExperiment) error) error {
	rankable := moreslices.Filter(h.rows, func(row *sharedRow) bool { return row.isShared && row.Metric != "" && !row.hasRange() })
	if len(rankable) == 0 {
		return nil
	}
	e := h.asOneExperiment()
	err := read(e)
	if err != nil {
		return err
	}
	joint := reviewBuilder{Review: &concluded.Review{Sources: slices.Clone(b.Sources)}, runs: make([][]*comparison.ComparedRun, len(b.Columns))}
	joint.Columns = slices.Clone(b.Columns)
	joint.addSources(e)
	for _, p := range joint.parts {
		joint.addRows(p)
	}
	for _, row := range rankable {
		i := slices.IndexFunc(joint.Rows, row.hasResultsOf)
		if i >= 0 {
			row.joint = joint.Rows[i].Cells
		}
	}
	if joint.UnlikeValues && !b.UnlikeValues {
		b.UnlikeValues = true
		b.note(finding.UnlikeValues)
	}
	if !slices.ContainsFunc(h.rows, func(row *sharedRow) bool { return row.joint == nil }) {
		h.parts[0].jointFinding = joint.parts[0].finding
	}
	return nil
}

// asOneExperiment returns an experiment whose selected runs are those of all sources of the heading.
func (h *sharedHeading) asOneExperiment() *reviewedExperiment {
	e := &reviewedExperiment{Invocation: h.parts[0].of.Invocation, joined: h.experiments()}
	for _, p := range h.parts {
		e.runs = append(e.runs, p.of.runs...)
		e.violated = append(e.violated, p.of.violated...)
		for _, run := range p.of.selected {
			if run.Workload == p.Name {
				e.selected = append(e.selected, run)
			}
		}
	}
	return e
}

func isRange(own []experimentCell) bool { return len(own) > 1 }

func (r *sharedRow) hasRange() bool { return slices.ContainsFunc(r.results, isRange) }

// hasResultsOf reports whether another row has the same figure of the same runs in every column.
func (r *sharedRow) hasResultsOf(other scorecard.Row) bool {
	isSame := func(own []experimentCell, c scorecard.Cell) bool {
		if own == nil || own[0].Run == nil {
			return c.Run == nil
		}
		return c.Run != nil && c.Run.ID == own[0].Run.ID
	}
	return r.Metric == other.Metric && slices.Equal(r.Parts, other.Parts) && slices.EqualFunc(r.results, other.Cells, isSame)
}

// comparedAlone reports whether the experiment of a column's result has further cells in the row, and none in a range.
func (r *sharedRow) comparedAlone(column int) bool {
	cells := 0
	for _, own := range r.results {
		if !slices.ContainsFunc(own, func(c experimentCell) bool { return c.experiment == r.results[column][0].experiment }) {
			continue
		}
		if isRange(own) {
			return false
		}
		cells++
	}
	return cells > 1 && !isRange(r.results[column])
}

// rank gives the cells the ranks of the joint answer. A lead within one experiment stays and names its rival, whatever
// was added to the row. A cell that no test covers says so, because it would otherwise seem to have lost.
func (r *sharedRow) rank(cells []scorecard.Cell) {
	var added []int // the columns that their own experiments have not ranked
	for column, own := range r.results {
		cell := &cells[column]
		switch {
		case cell.Estimate.N == 0:
			continue
		case !r.comparedAlone(column):
			added = append(added, column)
		case own[0].Lead != "":
			cell.Lead = own[0].LeadOverNext
		}
		if r.joint != nil {
			cell.Best = r.joint[column].Best && !cell.Invalid
			cell.BestOfAlike = r.joint[column].BestOfAlike && !cell.Invalid
			cell.Lead = cmp.Or(r.joint[column].Lead, cell.Lead)
			cell.Undecided = r.joint[column].Undecided
		}
	}
	hasLead := slices.ContainsFunc(cells, func(c scorecard.Cell) bool { return c.Lead != "" })
	wasTested := slices.ContainsFunc(r.joint, func(c scorecard.Cell) bool { return c.Lead != "" || c.Undecided != "" })
	for _, column := range added {
		cell := &cells[column]
		switch {
		case cell.Marks.Has(comparison.Unlike), cell.Lead != "":
		case r.joint != nil && r.joint[column].Marks.Has(comparison.TooFewRuns):
			*cell = cell.With(comparison.TooFewRuns)
		case hasLead && !wasTested:
			cell.Remark = cmp.Or(cell.Remark, finding.NotJudgedWord)
		}
	}
}
