package recovery

import (
	"slices"
	"time"
)

// Recovery can be measured only if the phase lasts this long before the fault and after
// the recovery.
const (
	Before = time.Second     // minimum length of the baseline period
	After  = 3 * time.Second // how long throughput must stay recovered
)

const (
	lasting = int(int64(After) / step) // the constant [After], in steps

	enough  = 0.95 // fraction of the baseline rate that counts as recovered
	minimum = 0.75 // fraction of the baseline rate that the running average must not fall below
)

// calm computes the baseline rate, starting at the step `from`.
func (s *window) calm(from int) {
	width := min(lasting, s.whole()-from)
	if width < int(int64(Before)/step) {
		return
	}
	sum := s.succeeded(from, from+width)
	sums := []int64{sum}
	for i := from; i+width < s.whole(); i++ {
		sum += s.ops(i+width) - s.ops(i)
		sums = append(sums, sum)
	}
	slices.Sort(sums)
	n := len(sums)
	s.rate = float64(sums[(n-1)/2]+sums[n/2]) / 2 / seconds(width)
}

// whenBack returns the step at which throughput recovered to the baseline rate, or -1.
func (s *window) whenBack(before float64) int {
	if before == 0 || s.whole() < lasting {
		return -1
	}
	each := before / float64(aSecond) // operations per step
	sum := s.succeeded(0, lasting)
	for i := 0; ; i++ {
		if float64(sum) >= enough*each*float64(lasting) && !s.behind(i, minimum*each) {
			return i
		}
		if i+lasting >= s.whole() {
			return -1
		}
		sum += s.ops(i+lasting) - s.ops(i)
	}
}

// behind reports whether the running average, starting at the step `from`, ever falls
// below a rate of `each` operations per step.
func (s *window) behind(from int, each float64) bool {
	ops := int64(0)
	for n := range lasting {
		ops += s.ops(from + n)
		if float64(ops) < each*float64(n+1) {
			return true
		}
	}
	return false
}

// isBack reports whether throughput had recovered by the given time. It is always true in
// the first window.
func (s *window) isBack(at int64) bool {
	return s.before == nil || s.back >= 0 && at >= s.from+int64(s.back)*step
}
