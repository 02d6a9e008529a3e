package engine

import (
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/warning"
)

// worthHop is the share of the median latency from which on the hop to a driver in
// another process is warned of.
const worthHop = 0.05

// hops finds the operations of measured phases in which that hop has its part. It looks at
// samples that the encoder has, so that threads pay nothing for it.
type hops struct {
	store     Distant // nil: the driver is in this process
	before    int64   // the phase, hops
	latencies [sample.OpCount]*hdrhistogram.Histogram
	within    []string // operations whose latency has the hop in it
	between   []string // those that were sent ahead, and wait for it in between
}

// begin has a phase looked at, beside whoever looks at it already.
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
			_ = h.latencies[s.Op].RecordValue(min(s.Latency, int64(hour))) // within its range
		}
	}
}

// end says how many operations the phase had, and whether they were sent ahead.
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

// hop is how long one takes; 0: there is none.
func (h *hops) hop() time.Duration {
	if h.store == nil {
		return 0
	}
	return h.store.Hop()
}
