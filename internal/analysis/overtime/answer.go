package overtime

import "encoding/json"

// Answer carries tables in a public type without making them a part of the public API. Other programs
// read it as JSON.
type Answer struct {
	tables  []*Table
	ofSuite bool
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
func (a Answer) IsZero() bool { return len(a.tables) == 0 }

// MarshalJSON returns the array of tables.
func (a Answer) MarshalJSON() ([]byte, error) { return json.Marshal(a.tables) }
