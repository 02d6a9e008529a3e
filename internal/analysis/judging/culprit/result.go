package culprit

import "github.com/benchctl/benchctl/internal/model/stats"

// Outcome is the answer of a search.
type Outcome string

// Outcomes.
const (
	Culprit       Outcome = "culprit"        // Standing.Bad made the change
	Range         Outcome = "range"          // the change lies after Standing.Good, up to Standing.Bad
	NoDifference  Outcome = "no-difference"  // the ends are identical, or equal within Margin
	EndsUndecided Outcome = "ends-undecided" // the ends were shown neither to differ nor to be equal
)

// Reason says why a revision was skipped, or why a search names no single revision.
type Reason string

// Reasons.
const (
	DoesNotBuild Reason = "does-not-build"
	NotMeasured  Reason = "not-measured"  // its runs failed, were invalid or lacked the metric
	Invalid      Reason = "invalid"       // the caller has rejected the runs; a search never gives this reason
	Unfinished   Reason = "unfinished"    // the search has further steps
	Spread       Reason = "spread"        // several revisions contribute to the change
	TooNoisy     Reason = "too-noisy"     // the greatest number of rounds did not decide
	NotConfirmed Reason = "not-confirmed" // the suspect did not differ enough from its parent
)

// State is what is known of a revision.
type State string

// States.
const (
	Unknown  State = "unknown"
	LikeGood State = "like-good"
	LikeBad  State = "like-bad"
	Between  State = "between" // differs from both ends
	Skipped  State = "skipped"
)

// Standing is the state of a search.
type Standing struct {
	Outcome Outcome
	Reason  Reason // for Range and EndsUndecided

	// The change lies in the revisions after Good, up to and including Bad.
	Good, Bad int

	// Ends is the change from the good to the bad end, and Effect the change from Good to Bad in
	// their confirmation. Each is nil until it was measured. The intervals have a confidence of at
	// least stats.Confidence over all looks.
	Ends, Effect *stats.Difference
	Increased    bool // the bad end has the larger value
	Identical    bool // the ends have the same binary

	// Unexplained is the fraction of the ends' difference that lies outside a confirmed range, or 0 if
	// that is not significant. It is negative if other revisions undo a part of the effect.
	Unexplained float64

	Revisions []Revision // one for each revision
}

// Revision is what the search knows of one revision.
type Revision struct {
	State   State
	Skipped Reason // if State is Skipped
	SameAs  int    // the revision with the same binary that stands for this one, or its own number
	Rounds  int    // 0 if the revision has no level

	// Level is the metric's value, corrected for drift by the ends that were measured in the same
	// rounds, unless some values are zero.
	// Low and High are its 95% confidence interval, and infinite after a single round.
	Level, Low, High float64
}

// Result returns what the measurements so far prove.
func (s *Search) Result() Standing {
	a := s.analyse()
	r, _ := a.decide()
	r.Revisions = make([]Revision, s.last+1)
	for i := range r.Revisions {
		r.Revisions[i] = a.level(s.original[i])
		r.Revisions[i].State = a.state(i)
		r.Revisions[i].Skipped = s.skipped[s.original[i]]
		r.Revisions[i].SameAs = s.original[i]
	}
	return r
}
