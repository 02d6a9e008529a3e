package judge

import "github.com/benchctl/benchctl/internal/model/record"

// Evidence is what is known about one result. The zero value is not judged. A field that holds
// text describes an observation for the reader, and is empty if there was none.
type Evidence struct {
	Position       Position
	EstimateBeyond bool // the point estimate is beyond the limit
	ClearLoss      bool // the result is significantly worse than its baseline, and its estimate is beyond the limit
	Absolute       bool // the limit is an absolute target, not a threshold on a change
	Implied        bool // the limit is a default that the user did not set

	Unlike     []string // the guarantees that differ from the baseline's, unless the user accepted that
	OverTime   bool     // the baseline is an earlier level of the same series
	Confounder Obstacle // a cause other than the store that could have decided the result
	Uncounted  bool     // a latency was imported without its number of requests, so chance could have decided it
	Missing    string   // why a value is missing
	SkippedRow string   // an import skipped the result's row
	Exclusion  string   // a selection that omits that row's setup or machine, which may be retired
	UnusedOp   string   // the row's operation, if its store has rates only for others, and no selected run has one for it
	AtCeiling  bool     // a rate search ended at its ceiling
	Pooled     []Pooled
	Failures   []Failures
	TooFew     string // how many more repeats or results the test needs
	// Invalid holds the warnings that invalidate the measurement, except those in SharedLoad.
	Invalid []record.Warning
	// SharedLoad holds those about outside load that hit both sides of paired runs alike.
	SharedLoad []record.Warning
	Unsettled  string // a sign of a regression that is neither confirmed nor refuted
	Rising     string // the latency was still rising when the measurement ended
}

// Obstacle says why a result cannot be judged, and what the user can do about that.
type Obstacle struct {
	Reason, Remedy string
}
