package metric

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

const started = 1700 * time.Millisecond

// samplesOf spreads operations over each second of a phase. A negative count stands for failures.
func samplesOf(op sample.Op, counts []int) (samples []sample.Sample) {
	for second, n := range counts {
		status := sample.OK
		if n < 0 {
			n = -n
			status = sample.OK + 1
		}
		for i := range n {
			end := started + time.Duration(second)*time.Second + time.Duration(i)*time.Second/time.Duration(n)
			samples = append(samples, sample.Sample{Start: int64(end), Latency: 1, Op: op, Status: status})
		}
	}
	return samples
}

func TestSlowest(t *testing.T) {
	const unknown = -1
	timed := load.Phase{For: 4 * time.Second}
	counted := load.Phase{Ops: 1}
	early := []int{10, 10, 10, 1}
	for name, c := range map[string]struct {
		phase   load.Phase
		threads [][]int
		want    int64
	}{
		"steady":                     {timed, [][]int{{10, 10, 10, 10, 1}}, 10},
		"threads add up":             {timed, [][]int{{10, 3, 10, 10, 1}, {5, 4, 1, 5, 1}}, 7},
		"a second without samples":   {timed, [][]int{{10, 0, 10, 10, 1}}, 0},
		"failures are no throughput": {timed, [][]int{{10, -50, 10, 10, 1}}, 0},
		"a stall until the end":      {timed, [][]int{{10, 10, 10, 0, 0, -1}}, 0},
		"waiting after the end":      {timed, [][]int{{10, 10, 10, 10, 0, 0, 1}}, 10},
		"a partial last second":      {counted, [][]int{early}, 10},
		"short":                      {counted, [][]int{{10, 10, 1}}, unknown},
		"short at full load":         {counted, [][]int{{10, 1}, {3, 3, 3, 3, 3}}, unknown},
		"no samples":                 {timed, [][]int{{0, 0, 0, 0, 0}}, unknown},
		"the drain":                  {counted, [][]int{early, {5, 5, 5, 5, 5, 5, 1}}, 15},
		"a straggler":                {counted, [][]int{early, early, early, {10, 10, 10, 0, 0, 1}}, 40},
		"a stall during the drain":   {counted, [][]int{early, {8, 8, 8, 8, 1, 8, 1}}, 1},
		"a phase that was shortened": {load.Phase{For: time.Minute}, [][]int{early, {5, 5, 5, 5, 5, 5, 1}}, 15},
		"waiting after a time limit": {load.Phase{Ops: 99, TimeLimit: 3 * time.Second}, [][]int{{10, 10, 10, 0, 1}}, 10},
		"every operation has failed": {counted, [][]int{{-1, -1, -1, -1}, {-1, -1, -1, -1, -1}}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			counter := NewSecondCounter(c.phase, started)
			length := 0
			for number, counts := range c.threads {
				chunks := slices.Collect(slices.Chunk(samplesOf(sample.OpPut, counts), 7))
				for _, chunk := range slices.Backward(chunks) {
					counter.Add(number, chunk)
				}
				length = max(length, len(counts))
			}
			counter.Add(len(c.threads), samplesOf(sample.OpWatch, []int{100, 100}))
			seconds := counter.Seconds(started + time.Duration(length)*time.Second - time.Millisecond)
			got := int64(unknown)
			if seconds != nil {
				got = seconds[FindSlowestSecond(seconds)].Ops
			}
			if got != c.want {
				t.Errorf("slowest second %d, want %d: %v", got, c.want, seconds)
			}
		})
	}
}

func TestAppliesOnlyToAMeasuredConstantLoad(t *testing.T) {
	for _, phase := range []load.Phase{{Warmup: true}, {Rate: 1, RateTo: 9}, {Active: 1, ActiveTo: 9}} {
		if HasSlowestSecond(phase) {
			t.Errorf("applies to %+v", phase)
		}
	}
	if !HasSlowestSecond(load.Phase{Rate: 5}) {
		t.Error("does not apply to a constant rate")
	}
}
