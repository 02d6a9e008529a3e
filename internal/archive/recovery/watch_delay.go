package recovery

import (
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// tell records a watch sample in the window in which its change was acknowledged.
func (tl *timeline) tell(s *sample.Sample) {
	tl.watched = true
	in := tl.windows[tl.later(s.Start+1)]
	if s.Status != sample.OK {
		in.missed++
		return
	}
	in.told.Add(s.Latency)
	if in.isBack(s.Start) {
		in.usual = max(in.usual, s.Latency)
	}
}

// late returns the number of watch events delivered more slowly than any in the baseline.
func (w *window) late() (late int64) {
	usual := stats.Counted(w.before.usual)
	w.told.Each(func(low, _, n int64) {
		if low > usual {
			late += n
		}
	})
	return late
}
