package judge

import "time"

// Selected is one result that a gate was asked about. A judge lists these from the selection, and
// not from the runs that it chose to compare, so that it cannot lose a result on the way.
type Selected struct {
	Name       string
	Conditions string    // equal for repeats of a measurement; empty if unknown
	Time       time.Time // of its experiment
	Judged     bool      // a decision of the tally covers it
	Obstacle             // why it may have no decision

	// Excused marks a result that has nothing to be compared with, as [Excuse] decides, or a series whose
	// history is still too short. It makes the verdict inconclusive, which neither fails nor claims a pass.
	Excused bool
}

// Unaccounted returns the selected results that were neither judged, nor superseded by a judged or
// excused repeat under the same conditions.
func (t Tally) Unaccounted() (all []Selected) {
	judged := t.newest(func(s Selected) bool { return s.Judged })
	excused := t.newest(func(s Selected) bool { return s.Excused })
	for _, s := range t.Selected {
		repeated, seen := judged[s.Conditions]
		judgedSince := seen && !repeated.Before(s.Time)
		superseded := judgedSince || excused[s.Conditions].After(s.Time)
		if !s.Judged && !superseded {
			all = append(all, s)
		}
	}
	return all
}

// newest returns the time of the newest matching result, by its conditions.
func (t Tally) newest(matches func(Selected) bool) map[string]time.Time {
	times := map[string]time.Time{}
	for _, s := range t.Selected {
		known, seen := times[s.Conditions]
		if matches(s) && s.Conditions != "" && (!seen || s.Time.After(known)) {
			times[s.Conditions] = s.Time
		}
	}
	return times
}

// Status returns the best status of a verdict that does not account for the result.
func (s Selected) Status() Status {
	if s.Excused {
		return Inconclusive
	}
	return NotJudged
}
