package tables

import (
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// ScoreMark is a symbol that follows a cell's text or a row's name. It carries the meaning in every
// format, so that nothing depends on colour.
type ScoreMark struct{ Symbol, Name, legend string }

var (
	bestMark   = ScoreMark{"★", "best", "★ best: clearly better than the other values in its row"}
	failedMark = ScoreMark{"✗", "failed", "✗ failed: the runs, their verification or the recovery failed"}
)

// CellMarks lists the marks of a cell or a row of a scorecard.
type CellMarks []ScoreMark

func scoreMarksOf(marks comparison.Marks) (cellMarks CellMarks) {
	for _, m := range marks.List() {
		cellMarks = append(cellMarks, ScoreMark{m.Symbol(), m.String(), m.Legend()})
	}
	return cellMarks
}

// MarksOfRow returns the marks that follow a row's name.
func MarksOfRow(r scorecard.Row) CellMarks { return scoreMarksOf(r.Marks()) }

// MarksOfCell returns the marks of a cell, except those of its row.
func (s Scorecard) MarksOfCell(r scorecard.Row, c scorecard.Cell) (m CellMarks) {
	if c.Best {
		m = append(m, bestMark)
	}
	m = append(m, scoreMarksOf(c.Marks.Without(r.Marks()))...)
	if c.State == scorecard.Failed {
		m = append(m, failedMark)
	}
	if warning.UnlikeWork(c.Caution) {
		symbol := Superscript.Replace(strconv.Itoa(1 + slices.Index(s.unlikeWork(), c.Caution)))
		effect := warning.Lookup(c.Caution).Effect
		m = append(m, ScoreMark{symbol, c.Caution, symbol + " " + c.Caution + ": " + strings.ToLower(effect[:1]) + strings.TrimSuffix(effect[1:], ".")})
	}
	return m
}

// unlikeWork returns the codes of the warnings that some cell did other work than the rest.
func (s Scorecard) unlikeWork() (codes []string) {
	for _, r := range s.Rows {
		for _, c := range r.Cells {
			if warning.UnlikeWork(c.Caution) && !slices.Contains(codes, c.Caution) {
				codes = append(codes, c.Caution)
			}
		}
	}
	return codes
}

// Legend explains the marks that occur in the scorecard.
func (s Scorecard) Legend() (entries []string) {
	for _, r := range s.Rows {
		marks := MarksOfRow(r)
		for _, c := range r.Cells {
			marks = append(marks, s.MarksOfCell(r, c)...)
		}
		for _, m := range marks {
			if !slices.Contains(entries, m.legend+".") {
				entries = append(entries, m.legend+".")
			}
		}
	}
	return entries
}

// Superscript turns digits into superscripts.
var Superscript = strings.NewReplacer("0", "⁰", "1", "¹", "2", "²", "3", "³", "4", "⁴", "5", "⁵", "6", "⁶", "7", "⁷", "8", "⁸", "9", "⁹")

// Symbols returns the symbols, each after a space.
func (m CellMarks) Symbols() (symbols string) {
	for _, mark := range m {
		symbols += " " + mark.Symbol
	}
	return symbols
}
