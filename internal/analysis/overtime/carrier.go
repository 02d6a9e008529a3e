package overtime

import (
	"encoding/json"
	"slices"
)

// Answer carries tables in a public type without making them a part of the public API. Other programs
// read it as JSON.
type Answer struct {
	tables  []*Table
	ofSuite bool
	decoded json.RawMessage // set instead of the tables if the answer was read from JSON
}

// NewAnswer returns the answer about the selected experiments.
func NewAnswer(tables []*Table) Answer { return Answer{tables: tables} }

// AnswerOfSuite returns the answer about one execution of a suite. Its tables end with that execution.
func AnswerOfSuite(tables []*Table) Answer { return Answer{tables: tables, ofSuite: true} }

// TablesOf returns the tables of an answer.
func TablesOf(a Answer) []*Table { return a.tables }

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
