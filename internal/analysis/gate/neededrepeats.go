package gate

// Shortfall records the experiments that have too few repeats for a verdict. A released type can embed it
// without gaining an exported name.
type Shortfall struct{ repeats map[int64]int }

// NeedRepeats records that an experiment needs at least n repeats.
func NeedRepeats(s *Shortfall, experiment int64, n int) {
	if s.repeats == nil {
		s.repeats = map[int64]int{}
	}
	s.repeats[experiment] = max(s.repeats[experiment], n)
}

func (s Shortfall) needed() map[int64]int { return s.repeats }

// RepeatsNeeded returns the repeats by experiment, from a value that embeds [Shortfall].
func RepeatsNeeded(value interface{ needed() map[int64]int }) map[int64]int { return value.needed() }

func collectMore(e Evidence) string {
	if e.OverTime {
		return "wait for more results"
	}
	return "run more repeats"
}

func checkRepeats(e Evidence) (Obstacle, bool) {
	return Obstacle{e.TooFew, collectMore(e)}, e.TooFew != ""
}
