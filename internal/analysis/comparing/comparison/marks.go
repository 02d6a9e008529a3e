package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Mark is a reason not to take a result at face value. Every view shows it with the value.
type Mark int

// The marks, in the order in which they are printed. The last two belong to a pair of results.
const (
	Invalid Mark = iota
	Failing
	Overloaded
	Unlike
	TooFewRuns
)

var markWords = [...]struct{ symbol, name, meaning string }{
	Invalid:    {"⊘", "invalid", "do not use this number"},
	Failing:    {"§", "failing", "at least " + format.Exact(100*warning.OperationsFailed.Grade.Caution) + " % of the requests failed"},
	Overloaded: {"‡", "did not keep up", "the load fell behind its rate"},
	Unlike:     {"†", "not like for like", "guarantees, transport, session timeouts or lock storage differ, so it is ranked separately"},
	TooFewRuns: {"?", "too few runs", "the values cannot be ranked yet"},
}

func (m Mark) String() string { return markWords[m].name }

// Symbol stands for the mark in a table that has a legend.
func (m Mark) Symbol() string { return markWords[m].symbol }

// Legend explains the symbol, without a full stop.
func (m Mark) Legend() string { return m.Symbol() + " " + m.String() + ": " + markWords[m].meaning }

// Marks is the set of marks of a result. The zero value is empty.
type Marks struct {
	set uint8

	// Failed and Total count the requests behind the value, even if too few failed for a mark.
	Failed, Total int64
	// VoidsLead is false for an invalid value whose only cause hit the paired runs of its rivals alike.
	VoidsLead bool
}

// MarksOf returns the marks of a metric's value in some rows.
func MarksOf(m RunMetric, rows []*Row) (marks Marks) {
	ofFailures := m.Fault || m.Name == metric.ErrorRate // failed requests are what it measures
	omitsFailures := !ofFailures && !metric.Of(m.Name).Anomaly
	for _, r := range rows {
		if r.distrusted {
			marks = marks.With(Invalid)
			marks.VoidsLead = true
		}
		for _, w := range r.voidingValue(m, r.Part()) {
			if !ofFailures || w.Code != warning.OperationsFailed.Code {
				marks = marks.With(Invalid)
				marks.VoidsLead = marks.VoidsLead || r.asListed(w).Severity == record.SeverityInvalid
			}
		}
		if r.isOverloaded() {
			marks = marks.With(Overloaded)
		}
		if omitsFailures && r.NotTakenOverWithin() == 0 {
			marks.Failed += r.Errors
			marks.Total += r.Ops + r.Errors
		}
	}
	if _, serious := warning.StateFailed(marks.Failed, marks.Total); serious {
		marks = marks.With(Failing)
	}
	return marks
}

// isOverloaded reports whether the row's phase or client group fell behind its rate. A backlog after an
// injected fault is no overload, and neither is a throughput that failed requests have lowered.
func (r *Row) isOverloaded() bool {
	if r.HasFaultsIn(r.Phase) {
		return false
	}
	rate := r.FixedRate(r.Phase, r.Group)
	own, known := r.achieved[Part{Phase: r.Phase, Group: r.Group}]
	reached := own.succeeded + own.failed + slack(rate, r.Seconds)
	if r.fellBehind() { // the warning may be about another client group of the phase
		return r.Group == "" || reached < rate
	}
	return known && reached < enoughOfRate*rate
}

// distrustViolators invalidates the other results of a store that violated a guarantee in the same experiment.
func distrustViolators(runs []*ComparedRun) {
	for _, violator := range runs {
		if violator.Verified != record.Violated || violator.distrusted {
			continue
		}
		for _, r := range runs {
			r.distrusted = r.distrusted || r.Experiment == violator.Experiment && r.Store == violator.Store
		}
	}
}

// RowsOf returns the rows from which a metric is computed for a part. A part without an operation stands for
// its client group or phase.
func (s *Series) RowsOf(m RunMetric, part Part) (rows []*Row) {
	switch {
	case m.Fault:
		return FaultRowsOf(s.Rows, part)
	case m.Phase:
		return s.InPhase(part.Phase)
	}
	for _, r := range s.InPhase(part.Phase) {
		inTotal := part.Op == "" && !IsWatchDelivery(r.Op) && (part.Group == "" || r.Group == part.Group)
		if inTotal || r.Part() == part.Key() {
			rows = append(rows, r)
		}
	}
	return rows
}

// Marks returns the marks of a value that covers some parts. The series may be nil.
func (s *Series) Marks(m RunMetric, parts ...Part) (marks Marks) {
	for i := 0; s != nil && i < len(parts); i++ {
		marks = marks.Join(MarksOf(m, s.RowsOf(m, parts[i])))
	}
	return marks
}

// Has reports whether the set has a mark.
func (m Marks) Has(mark Mark) bool { return m.set&(1<<mark) != 0 }

// With returns the set with one more mark.
func (m Marks) With(mark Mark) Marks {
	m.set |= 1 << mark
	return m
}

// Join returns the marks of a value that combines two results.
func (m Marks) Join(other Marks) Marks {
	return Marks{m.set | other.set, m.Failed + other.Failed, m.Total + other.Total, m.VoidsLead || other.VoidsLead}
}

// Without returns the marks that another set lacks.
func (m Marks) Without(other Marks) Marks {
	m.set &^= other.set
	return m
}

// MarksOfRow returns the marks that all of several cells have. They stand on the row, and no longer on its cells.
func MarksOfRow(cells []Marks) (shared Marks) {
	for m := range Mark(len(markWords)) {
		if len(cells) > 1 && !slices.ContainsFunc(cells, func(marks Marks) bool { return !marks.Has(m) }) {
			shared = shared.With(m)
		}
	}
	return shared
}

// List returns the marks in their order.
func (m Marks) List() (list []Mark) {
	for mark := range Mark(len(markWords)) {
		if m.Has(mark) {
			list = append(list, mark)
		}
	}
	return list
}

// Symbols returns the symbols of the marks.
func (m Marks) Symbols() (symbols string) {
	for _, mark := range m.List() {
		symbols += mark.Symbol()
	}
	return symbols
}

// String words the marks for a view without a legend, such as "40 % failed, did not keep up".
func (m Marks) String() string {
	var words []string
	for _, mark := range m.List() {
		word := mark.String()
		if mark == Failing && m.Failed > 0 {
			word, _ = warning.StateFailed(m.Failed, m.Total)
		}
		words = append(words, word)
	}
	return format.JoinNames(words...)
}
