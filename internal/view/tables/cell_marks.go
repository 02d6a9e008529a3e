package tables

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// scoreMarks are the symbols that follow a cell's text. They carry the meaning in every
// format, so that nothing depends on colour.
var scoreMarks = []scoreMark{
	{"★", "best", "clearly better than the other values in its row",
		func(c scorecard.Cell) bool { return c.Best }},
	{"†", "not comparable", "guarantees, transport, session timeouts or lock storage differ, so it is ranked separately",
		func(c scorecard.Cell) bool { return c.Incomparable != "" }},
	{"!", "invalid", "do not use this number",
		func(c scorecard.Cell) bool { return c.Invalid }},
	{"✗", "failed", "the runs, their verification or the recovery failed",
		func(c scorecard.Cell) bool { return c.State == scorecard.Failed }},
}

type scoreMark struct {
	Symbol, Name, Meaning string
	applies               func(scorecard.Cell) bool
}

// cells returns the cells of all rows.
func (s Scorecard) cells() (all []scorecard.Cell) {
	for _, r := range s.Rows {
		all = append(all, r.Cells...)
	}
	return all
}

// Marks returns the marks that occur in the scorecard.
func (s Scorecard) Marks() CellMarks {
	cells := s.cells()
	marks := slices.DeleteFunc(slices.Clone(scoreMarks), func(m scoreMark) bool { return !slices.ContainsFunc(cells, m.applies) })
	var codes []string
	for _, c := range cells {
		code := c.Caution
		kind := warning.Lookup(code)
		if kind != nil && !slices.Contains(codes, code) {
			codes = append(codes, code)
			effect := strings.ToLower(kind.Effect[:1]) + strings.TrimSuffix(kind.Effect[1:], ".")
			symbol := Superscript.Replace(strconv.Itoa(len(codes)))
			marks = append(marks, scoreMark{symbol, code, effect, func(c scorecard.Cell) bool { return c.Caution == code }})
		}
	}
	return marks
}

// Superscript turns digits into superscripts.
var Superscript = strings.NewReplacer("0", "⁰", "1", "¹", "2", "²", "3", "³", "4", "⁴", "5", "⁵", "6", "⁶", "7", "⁷", "8", "⁸", "9", "⁹")

// CellMarks lists marks that qualify the cells of a scorecard.
type CellMarks []scoreMark

// Of returns the marks of a cell.
func (l CellMarks) Of(c scorecard.Cell) CellMarks {
	return slices.DeleteFunc(slices.Clone(l), func(m scoreMark) bool { return !m.applies(c) })
}

// Symbols returns the symbols, each after a space.
func (l CellMarks) Symbols() (symbols string) {
	for _, m := range l {
		symbols += " " + m.Symbol
	}
	return symbols
}

// Legend explains the marks.
func (l CellMarks) Legend() (entries []string) {
	for _, m := range l {
		entries = append(entries, fmt.Sprintf("%s %s: %s.", m.Symbol, m.Name, m.Meaning))
	}
	return entries
}
