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
		case point < s.At:
		case s.End == 0:
			p.Steps++
		default:
			p.Drift += min(point, s.End) - s.At + 1
		}
	}
	return p
}
