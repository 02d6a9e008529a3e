// Package culprit finds the revision that changed a noisy metric. It decides what to measure
// next and what the measurements prove, and performs no I/O.
//
// The search compares the two ends, narrows the range by comparing single revisions with
// both ends, checks that the change lasts, and finally
// compares the suspect with its parent in new measurements. Only that
// last comparison can name a culprit, so a wrong turn costs time, or leaves a range.
//
// In a history of more than 12 revisions, the search can miss a revert that lasts for less than an
// eighth of them.
package culprit

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// Kind is the purpose of a step.
type Kind int

// Kinds of step.
const (
	Ends    Kind = iota // compares the bad end with the good end
	Probe               // compares a revision with both ends
	Confirm             // compares a suspect with the last revision that is like the good end
)

// Step is one experiment: Rounds interleaved measurements of each revision in Against, and
// of Revision. Revisions are numbered from 0, the good end.
type Step struct {
	Kind     Kind
	Revision int
	Against  []int
	Rounds   int
}

// Search holds the measurements of one bisection. All of its answers are functions of the
// calls made so far, so repeating the calls resumes it.
type Search struct {
	last     int
	original []int // the revision whose binary, and so whose measurements, each revision shares
	skipped  map[int]Reason

	ends     [][]float64         // rounds of good and bad
	probes   map[int][][]float64 // rounds of good, bad and the revision
	confirms map[pair][][]float64

	refuted []pair      // confirmations that ended without a culprit
	owed    map[int]int // the rounds that a revision needs after such a confirmation
	partial bool        // a confirmation found only a part of the change
}

// pair is a range of revisions from one like the good end to one like the bad end.
type pair struct{ good, bad int }

// New returns a search over the given number of revisions, including both ends.
func New(revisions int) *Search {
	s := &Search{last: revisions - 1, original: make([]int, revisions), skipped: map[int]Reason{},
		probes: map[int][][]float64{}, confirms: map[pair][][]float64{}, owed: map[int]int{}}
	for i := range s.original {
		s.original[i] = i
	}
	return s
}

// Next returns the step to measure, or false if the search has ended.
func (s *Search) Next() (Step, bool) {
	_, step := s.analyse().decide()
	return step, step.Rounds > 0
}

// Record adds the result of a step. Each round has the values of step.Against and then of
// step.Revision. Incomplete rounds are ignored, and a step without any complete round skips
// its revision.
func (s *Search) Record(step Step, rounds [][]float64) {
	rounds = moreslices.Filter(rounds, func(round []float64) bool {
		return len(round) == len(step.Against)+1 && !slices.ContainsFunc(round, func(v float64) bool { return math.IsNaN(v) || math.IsInf(v, 0) })
	})
	if len(rounds) == 0 {
		s.Skip(step.Revision, NotMeasured)
		return
	}
	switch step.Kind {
	case Ends:
		s.ends = append(s.ends, rounds...)
	case Probe:
		i := s.original[step.Revision]
		s.probes[i] = append(s.probes[i], rounds...)
	case Confirm:
		p := pair{step.Against[0], step.Revision}
		s.confirms[p] = append(s.confirms[p], rounds...)
		s.reviewConfirmation(p)
	}
}

// reviewConfirmation reopens both revisions of a confirmation that failed, because one of
// them was probably misjudged.
func (s *Search) reviewConfirmation(p pair) {
	c := s.analyse().confirmation(p)
	s.partial = s.partial || c.partial
	if c.confirmed || c.more > 0 || slices.Contains(s.refuted, p) {
		return
	}
	s.refuted = append(s.refuted, p)
	for _, i := range []int{s.original[p.good], s.original[p.bad]} {
		s.owed[i] = len(s.probes[i]) + max(len(s.probes[i]), 2*probeRounds)
	}
}

// Skip excludes a revision, because it does not build or cannot be measured.
func (s *Search) Skip(revision int, why Reason) { s.skipped[s.original[revision]] = why }

// Identical records that two revisions have the same binary. They then share their
// measurements and their state.
func (s *Search) Identical(revision, other int) {
	from, to := s.original[revision], s.original[other]
	// The shared original is the good end, or else the bad end, or else the revision with more measurements.
	keepFrom := len(s.probes[from]) > len(s.probes[to])
	switch {
	case from == 0 || to == 0:
		keepFrom = from == 0
	case from == s.last || to == s.last:
		keepFrom = from == s.last
	}
	if keepFrom {
		from, to = to, from
	}
	for i, original := range s.original {
		if original == from {
			s.original[i] = to
		}
	}
}
