// Package scorecard holds the table of a review: its columns, rows and cells. It words the cell of one result, and
// the rows on the stores' features. Package results chooses the rows.
package scorecard

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Scorecard has a row for each question and a column for each store. It has no overall
// score, because the weight of each row depends on the application.
type Scorecard struct {
	Columns    []Column
	Conditions string // the load and the limits that all rows share
	Rows       []Row
}

// Column is a store in one version.
type Column struct {
	Name    string
	Store   string
	Version string
}

// Row is one result or property of all columns.
type Row struct {
	Group      string // the question
	Name       string
	Ref        string // empty for a sizing or a feature
	Conditions string // in addition to those of the scorecard
	Metric     string // set if the cells have estimates
	Unit       metric.Unit
	Better     string
	Cells      []Cell // one per column
	// Experiment is the source of the row, or one of several that share it. It is 0 for a feature.
	Experiment int64
	// Omitted means that the row is not printed, because it would not help to choose: for example, a
	// headroom only repeats the verdict.
	Omitted bool
	// Detail orders the rows by how little they decide. The first slide omits the highest levels until the rest fits.
	Detail int
	// Figure is the Name of a comparison's row without any settings, and Parts has the operations that its Metric covers.
	Figure string
	Parts  []comparison.Part
	// Facts holds the parts of Conditions.
	Facts []string
}

// SetConditions sets Facts and Conditions.
func (r *Row) SetConditions(facts []string) {
	r.Facts = facts
	r.Conditions = strings.Join(facts, ", ")
}

// Decisive is the highest [Row.Detail] of the rows that a reader needs in order to choose.
const Decisive = 1

// WithShortLoads keeps of each comparison's conditions only those that tell it from another with the same question.
func WithShortLoads(rows []Row) []Row {
	short := slices.Clone(rows)
	for i, row := range rows {
		isCommon := func(condition string) bool {
			lacksIt := func(other Row) bool {
				return other.Group == row.Group && !slices.Contains(other.Facts, condition)
			}
			return !slices.ContainsFunc(rows, lacksIt)
		}
		if row.Ref != "" {
			short[i].SetConditions(moreslices.Filter(row.Facts, func(fact string) bool { return !isCommon(fact) }))
		}
	}
	return short
}

// SharesHeading reports whether two rows answer the same question under the same conditions.
func (r Row) SharesHeading(other Row) bool {
	return r.Group == other.Group && r.Conditions == other.Conditions
}

// Marks returns the marks that all measured cells have.
func (r Row) Marks() comparison.Marks {
	var marks []comparison.Marks
	for _, c := range r.Cells {
		if c.State == Measured {
			marks = append(marks, c.Marks)
		}
	}
	return comparison.MarksOfRow(marks)
}
