package history

import (
	"math"
	"slices"
	"strconv"
)

// This file finds what moved between sizings. Their results have no confidence intervals, so nothing is tested.

// minSizingMove is the fraction of its earlier value by which a metric must move to be named.
const minSizingMove = 0.5

// The subjects of the moves that belong to no [CandidateMetric].
const (
	MovedVerdict  = "verdict"
	MovedHeadroom = "headroom"
)

// Move is a verdict, a headroom or a metric that differs between two results of a candidate.
type Move struct {
	Subject  string // the name of the metric, or one of the constants
	Side     string
	From, To string
	remark   string
}

// Repeat compares a sizing with an earlier one, in those candidates that no complete sizing between them has.
type Repeat struct {
	Row, Earlier int
	Moves        []Move
}

// ChangesVerdict reports whether a candidate has another verdict.
func (r Repeat) ChangesVerdict() bool {
	return slices.ContainsFunc(r.Moves, func(m Move) bool { return m.Subject == MovedVerdict })
}

// Repeats compares each candidate with the last complete sizing that has it, the newest first.
func (t *ResultTable) Repeats() (all []Repeat) {
	for row := len(t.Rows) - 1; row > 0; row-- {
		compared := map[string]bool{}
		for earlier := row - 1; earlier >= 0; earlier-- {
			if t.Rows[row].Incomplete || t.Rows[earlier].Incomplete {
				continue
			}
			repeat := Repeat{Row: row, Earlier: earlier}
			known := len(compared)
			for _, after := range t.Rows[row].Candidates {
				before := t.Rows[earlier].Candidate(after.Side)
				if before != nil && !compared[after.Side] {
					compared[after.Side] = true
					repeat.Moves = append(repeat.Moves, movesBetween(*before, after)...)
				}
			}
			if len(compared) > known {
				all = append(all, repeat)
			}
		}
	}
	return all
}

// MovedSubjects returns the subjects of all moves, those of the newest repeat first.
func (t *ResultTable) MovedSubjects() (subjects []string) {
	for _, r := range t.Repeats() {
		for _, m := range r.Moves {
			if !slices.Contains(subjects, m.Subject) {
				subjects = append(subjects, m.Subject)
			}
		}
	}
	return subjects
}

func movesBetween(before, after Candidate) (moves []Move) {
	if before.Cells.Meets != after.Cells.Meets {
		from, to := strconv.Quote(before.Cells.Meets), strconv.Quote(after.Cells.Meets)
		moves = append(moves, Move{Subject: MovedVerdict, Side: after.Side, From: from, To: to})
	}
	for _, m := range after.Metrics {
		earlier := before.Metric(m.Name)
		if earlier != nil && m.movedFrom(*earlier) {
			moves = append(moves, Move{Subject: m.Name, Side: after.Side, From: earlier.Text, To: m.Text, remark: m.Remark})
		}
	}
	if outgrows(before, after) || outgrows(after, before) {
		moves = append(moves, Move{Subject: MovedHeadroom, Side: after.Side, From: before.Cells.Headroom, To: after.Cells.Headroom})
	}
	return moves
}

// movedFrom compares two results of a metric. A wait that did not end differs from every one that did, and from no other.
func (m CandidateMetric) movedFrom(earlier CandidateMetric) bool {
	if m.AtLeast || earlier.AtLeast {
		return m.AtLeast != earlier.AtLeast
	}
	return m.Text != earlier.Text && math.Abs(m.Value-earlier.Value) > minSizingMove*earlier.Value
}

// outgrows reports whether one candidate passed a load at which another failed.
func outgrows(a, b Candidate) bool {
	return a.Headroom != nil && b.MissedAt != nil && *a.Headroom >= *b.MissedAt
}
