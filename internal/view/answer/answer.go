// Package answer holds the answer of `run`, `report`, `compare` and every gate, and prints it as text, as Markdown
// and for pages. Package compose builds it. This package imports no analysis, so it cannot recognize a case, and every
// rule of the layout holds for all answers.
package answer

import (
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/view/document"
)

// Answer is printed in the order of its fields.
type Answer struct {
	Verdict  document.Block // of a gate or a target
	Alerts   []Note         // about no single workload
	Sections []Section
	Appendix document.Block // tables and notes about all workloads
	Omitted  []string       // sentences on the selected results that no section shows
	Next     []Command
}

// Section is the answer about one workload.
type Section struct {
	Heading  string // the conditions that all rows share
	Sides    []string
	Differs  []Setting
	Alerts   []Note         // what is violated, invalid, unlike, anomalous or not as the user asked
	Finding  []string       // the verdict on the sides, with which the only section of an answer begins
	Tables   []ValueTable   // of faults and of operations
	Appendix document.Block // the tables of other questions, such as targets
	Warnings []Note
	Further  string // names the warnings that are not shown
	Footer   string // on the runs, their limits, failed requests and verification

	// FooterOf returns the footer for the part of Tables that a terminal shows. It may be nil.
	FooterOf func(shown []ValueTable) string

	// Headline stands for the section if a terminal is too short for several.
	Headline string
}

// Setting is a setting with its value on each of [Section.Sides].
type Setting struct {
	Name   string
	Values []string
}

// Note is a warning. The cells that it affects have its mark, unless it affects all.
type Note struct {
	Mark, Text string
	Invalid    bool
}

// Unlike marks the changes between sides that are not like for like.
const Unlike = "†"

// Command is a next step.
type Command struct{ Label, Line string }

// ValueTable has the values of one or more sides, and their changes from the first side.
type ValueTable struct {
	Keys    []string // the headings of the keys; a terminal has a column for the last, and titles for the others
	Subject string   // the heading of [ValueRow.Op]
	By      string   // the keys whose values name the sides, unless the names speak for themselves
	Sides   []string
	Beside  []Column
	ValueAt int // the number of Beside that precede the value
	Rows    []ValueRow

	Leads     bool // a change names the side that is ahead, and has no sign
	Intervals bool // every value shows its confidence interval
	Bars      bool // the terminal can draw bars
}

// Column is a metric that is shown, but not compared.
type Column struct {
	metric.Metric
	Need Need
}

// Need says how long a narrow terminal keeps a column.
type Need int

// The needs, in the order in which their columns go.
const (
	Spare Need = iota
	Usual
	Kept
)

// ValueRow is one metric of one operation, client group or fault in one setup.
type ValueRow struct {
	Setup  []string // one value for each key
	Title  string   // the values of all keys but the last, in words
	Op     string
	Metric metric.Metric
	Cells  []ValueCell // one for each side
	Marks  string      // the symbols that hold for all cells
}

// ValueCell is the result of one side in a row.
type ValueCell struct {
	Ran    bool // the side has runs in the row's setup
	Value  Value
	Beside []Value // empty, or one for each of [ValueTable.Beside]
	Change Change
	Marks  string // the symbols and footnotes of this cell alone
}

// Value is a measurement. The zero value is blank, and one that applies but has no runs is unknown.
type Value struct {
	stats.Estimate
	Applies bool
	Instead string // such as "not recovered"
	Remark  string // such as "(timeout)"
}

// Change is the difference from the first side, as a judge has found it. The zero value means that there is none.
type Change struct {
	Effect, Interval, Verdict, Limit, P string

	Mark   string // the symbol of an invalid change
	NoLead string // the reason, if the verdict withholds the lead
	Tested bool   // there were enough runs for a verdict
	Unlike bool
}
