package overtime

import (
	"encoding/json"
	"maps"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/history"
)

// Answer carries tables in a public type without making them a part of the public API. Other programs
// read it as JSON.
type Answer struct {
	tables  []*Table
	ofSuite bool
	history history.Holder
	decoded json.RawMessage // set instead of the tables if the answer was read from JSON
}

// NewAnswer returns the answer about the selected experiments.
func NewAnswer(tables []*Table) Answer { return Answer{tables: tables} }

// AnswerOfSuite returns the answer about one execution of a suite. Its tables end with that execution.
func AnswerOfSuite(tables []*Table) Answer { return Answer{tables: tables, ofSuite: true} }

// MarksOf returns the dates that the tables propose.
func MarksOf(a Answer) (marks []*history.Mark) {
	for _, t := range a.tables {
		for _, o := range slices.Backward(t.comparisons) {
			marks = append(marks, o.marks...)
		}
	}
	return marks
}

// InvalidRunsOf returns the [Result.InvalidRuns] of all tables.
func InvalidRunsOf(a Answer) map[int64]string {
	all := map[int64]string{}
	for _, t := range a.tables {
		for _, row := range t.Rows {
			maps.Copy(all, row.InvalidRuns)
		}
	}
	return all
}

// WithHistory returns an answer that carries the history which was given its marks, and words the tables.
func WithHistory(a Answer, h history.Holder) Answer {
	a.history = h
	for _, t := range a.tables {
		if !t.OfSizings() {
			t.describe(history.FindingsIn(h))
		}
	}
	return a
}

// HistoryOf returns the *comparison.History that an answer carries, or nil.
func HistoryOf(a Answer) history.Holder { return a.history }

// TablesOf returns the tables of an answer in the order of their first changes.
func TablesOf(a Answer) []*Table {
	first := func(t *Table) int {
		if !t.Changed() {
			return math.MaxInt
		}
		return t.List.Entries[0].Number
	}
	return slices.SortedStableFunc(slices.Values(a.tables), func(x, y *Table) int { return first(x) - first(y) })
}

// IsOfSuite reports whether the user asked about one experiment, which the tables only put into context.
func IsOfSuite(a Answer) bool { return a.ofSuite }

// IsZero reports whether there is no table.
func (a Answer) IsZero() bool { return len(a.tables)+len(a.decoded) == 0 }

// MarshalJSON returns the array of tables.
func (a Answer) MarshalJSON() ([]byte, error) {
	if a.decoded != nil {
		return a.decoded, nil
	}
	return json.Marshal(a.tables)
}

// UnmarshalJSON keeps the text, so that programs can decode and encode the types that have an answer.
func (a *Answer) UnmarshalJSON(text []byte) error {
	*a = Answer{decoded: slices.Clone(text)}
	return nil
}
