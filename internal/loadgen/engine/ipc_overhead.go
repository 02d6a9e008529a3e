package engine

import (
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// worthHop is the fraction of the median latency above which IPC overhead triggers a
// warning. A hop is one round trip to a driver in another process.
const worthHop = 0.05

// hops finds the operations whose results are affected by IPC overhead. It reads the
// encoder's samples, so it adds no work to the threads.
type hops struct {
	store     Distant // nil if the driver is in this process
	before    int64   // round trips made before the phase
	latencies [sample.OpLimit]*hdrhistogram.Histogram
	within    []string // operations whose latency includes the overhead
	between   []string // pipelined operations, for which the overhead lowers throughput but does not add to latency
}

// begin starts observing a phase, in addition to the encoder's current observer.
func (h *hops) begin(e *encoder) {
	h.before = h.store.Hops()
	clear(h.latencies[:])
	others := e.observe
	e.observe = func(samples []sample.Sample) {
		if others != nil {
			others(samples)
		}
		for i := range samples {
			s := &samples[i]
			if h.latencies[s.Op] == nil {
				h.latencies[s.Op] = hdrhistogram.New(1, int64(hour), 2)
			}
			_ = h.latencies[s.Op].RecordValue(min(s.Latency, int64(hour))) // clamped to the histogram's range
		}
	}
}

// end evaluates the phase, given its number of operations and whether they were pipelined.
func (h *hops) end(operations int64, ahead bool) {
	found := &h.within
	if ahead {
		found = &h.between
	}
	each := float64(h.store.Hop()) * float64(h.store.Hops()-h.before) / float64(max(operations, 1))
	for op, latencies := range h.latencies {
		name := sample.Op(op).String()
		if latencies != nil && each > worthHop*float64(latencies.ValueAtPercentile(50)) && !slices.Contains(*found, name) {
			*found = append(*found, name)
		}
	}
}

// warnings names the operations whose results include IPC overhead.
func (h *hops) warnings() (warnings []record.Warning) {
	if len(h.within) > 0 {
		warnings = append(warnings, warning.IPCLatency.New(warning.Ops(h.within...), warning.Fraction(worthHop)))
	}
	if len(h.between) > 0 {
		warnings = append(warnings, warning.IPCThroughput.New(warning.Ops(h.between...), warning.Fraction(worthHop)))
	}
	return warnings
}

// hop returns the time of one IPC round trip, or 0 if the driver is in this process.
func (h *hops) hop() time.Duration {
	if h.store == nil {
		return 0
	}
	return h.store.Hop()
}
