package recovery

import (
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// tell records a watch sample in the window in which its change was acknowledged.
func (c *timeline) tell(s *sample.Sample) {
	c.watched = true
	in := c.windows[c.later(s.Start+1)]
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
func (s *window) late() (late int64) {
	usual := stats.Counted(s.before.usual)
	s.told.Each(func(low, _, n int64) {
		if low > usual {
			late += n
		}
	})
	return late
}
