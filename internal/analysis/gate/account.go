package gate

import "time"

// Selected is one result that a gate was asked about. A judge lists these from the selection, and
// not from the runs that it chose to compare, so that it cannot lose a result on the way.
type Selected struct {
	Name       string
	Conditions string    // equal for repeats of a measurement; empty if unknown
	Time       time.Time // of its experiment
	Judged     bool      // a decision of the tally covers it
	Obstacle             // why it may have no decision

	// Young marks a result whose history is still too short. It makes the verdict inconclusive, as a
	// single bad result of a longer history would.
	Young bool
}

// Unaccounted returns the selected results that were neither judged, nor superseded by a judged repeat
// under the same conditions.
func (t Tally) Unaccounted() (all []Selected) {
	newest := map[string]time.Time{}
	for _, s := range t.Selected {
		known, seen := newest[s.Conditions]
		if s.Judged && s.Conditions != "" && (!seen || s.Time.After(known)) {
			newest[s.Conditions] = s.Time
		}
	}
	for _, s := range t.Selected {
		repeated, seen := newest[s.Conditions]
		if !s.Judged && (!seen || repeated.Before(s.Time)) {
			all = append(all, s)
		}
	}
	return all
}

// Status returns the best status of a verdict that does not account for the result.
func (s Selected) Status() Status {
	if s.Young {
		return Inconclusive
	}
	return NotJudged
}
