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

	enough      = 0.95 // fraction of the baseline rate that counts as recovered
	minFraction = 0.75 // fraction of the baseline rate that the running average must not fall below
)

// calm computes the baseline rate, starting at the step `from`.
func (w *window) calm(from int) {
	width := min(lasting, w.whole()-from)
	if width < int(int64(Before)/step) {
		return
	}
	sum := w.succeeded(from, from+width)
	sums := []int64{sum}
	for i := from; i+width < w.whole(); i++ {
		sum += w.ops(i+width) - w.ops(i)
		sums = append(sums, sum)
	}
	slices.Sort(sums)
	n := len(sums)
	w.rate = float64(sums[(n-1)/2]+sums[n/2]) / 2 / seconds(width)
}

// whenBack returns the step at which throughput recovered to the baseline rate, or -1.
func (w *window) whenBack(before float64) int {
	if before == 0 || w.whole() < lasting {
		return -1
	}
	each := before / float64(aSecond) // operations per step
	sum := w.succeeded(0, lasting)
	for i := 0; ; i++ {
		if float64(sum) >= enough*each*float64(lasting) && !w.behind(i, minFraction*each) {
			return i
		}
		if i+lasting >= w.whole() {
			return -1
		}
		sum += w.ops(i+lasting) - w.ops(i)
	}
}

// behind reports whether the running average, starting at the step `from`, ever falls
// below a rate of `each` operations per step.
func (w *window) behind(from int, each float64) bool {
	ops := int64(0)
	for n := range lasting {
		ops += w.ops(from + n)
		if float64(ops) < each*float64(n+1) {
			return true
		}
	}
	return false
}

// isBack reports whether throughput had recovered by the given time. It is always true in
// the first window.
func (w *window) isBack(at int64) bool {
	return w.before == nil || w.back >= 0 && at >= w.from+int64(w.back)*step
}
