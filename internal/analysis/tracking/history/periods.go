package history

// Period says how far the listed changes of a series had come when a run was measured. Two runs of
// a series have the same period unless a listed change lies between them.
type Period struct {
	Steps int // the number of steps so far
	Drift int // the number of results so far that belong to a drift
}

// Periods returns the period of each run, by its ID. It omits the series without a change.
func (h *History) Periods() map[int64]Period {
	shifts := map[*Series][]*Shift{}
	for _, c := range h.Changes {
		for _, s := range c.Shifts {
			shifts[s.Line.Series] = append(shifts[s.Line.Series], s)
		}
	}
	periods := map[int64]Period{}
	for series, own := range shifts {
		for at, point := range series.Points {
			period := periodAt(at, own)
			for _, r := range point.Runs {
				periods[r.ID] = period
			}
		}
	}
	return periods
}

func periodAt(point int, shifts []*Shift) (p Period) {
	for _, s := range shifts {
		switch {
		case s.endsDrift():
			p.Drift += min(point, s.At)
		case point < s.At:
		case s.End == 0:
			p.Steps++
		default:
			p.Drift += min(point, s.End) - s.At + 1
		}
	}
	return p
}

// endsDrift reports whether a step only continues a drift that is too short to be listed: each of the three results
// before it had already gone a quarter of the way to the new level.
func (s *Shift) endsDrift() bool {
	const considered, minWay = 3, 0.25
	if s.End != 0 || s.At < considered {
		return false
	}
	moved := 0
	for _, v := range s.Line.Values[s.At-considered : s.At] {
		if (v-s.Before)/(s.After-s.Before) >= minWay {
			moved++
		}
	}
	return moved == considered
}
