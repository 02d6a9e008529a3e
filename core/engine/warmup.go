package engine

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
)

// observedWithin is the longest delay between the end of an operation and the encoder's
// observer seeing it.
const observedWithin = chunkAge + 2*aheadLasts

// warmUp decides when an automatic warm-up ends. It sees the samples in the encoder's
// goroutine, so it adds no work to the threads.
//
// The speed of a window is the reciprocal of its mean service time. In a closed loop,
// speed is proportional to throughput. In an open loop throughput is fixed, but speed
// still shows whether the store is getting faster.
type warmUp struct {
	load.Auto
	began  time.Duration // since the run start
	width  time.Duration // length of a window
	weight float64       // ratio of the run's active threads to this load generator's
	end    func()        // ends the phase
	slow   bool          // the rate is too low to reach the minimum operation count within the maximum duration

	windows   []window
	speeds    []float64 // speeds of the completed windows
	succeeded int64
	failed    int64
	slope     slope
	steady    bool
}

// window sums up the operations that ended in one interval.
type window struct{ ops, latency int64 }

// watchWarmUp makes the encoder monitor an automatic warm-up that has just begun. The
// encoder calls the function `end` when the warm-up is done. If there are several load
// generators, the first generator decides and the coordinator tells the others.
// watchWarmUp returns nil if there is nothing to decide.
func (e *engine) watchWarmUp(phase load.Phase, encoder *encoder, end func()) *warmUp {
	if phase.Auto == nil || e.own.First > 0 {
		return nil
	}
	active := min(cmp.Or(phase.Active, e.Threads), e.Threads)
	offered := e.Load.Offered(phase, e.Threads)
	w := &warmUp{
		Auto: *phase.Auto, began: e.began, end: end,
		width:  min(max(phase.Auto.Least/steadyShort, finestWindow), steadyWindow),
		weight: float64(active) / float64(min(active, e.own.Threads)),
		slow:   offered > 0 && offered*phase.For.Seconds() < float64(phase.Auto.Ops),
		slope:  latestSlope(nil),
	}
	encoder.observe = w.observe
	encoder.looked = func(now time.Time) { w.advance(now.Sub(e.zero) - observedWithin) }
	return w
}

func (w *warmUp) observe(samples []sample.Sample) {
	for i := range samples {
		s := &samples[i]
		switch {
		case s.Op == sample.OpWatch:
		case s.Status == sample.OK:
			w.succeeded++
		default:
			w.failed++
		}
		at := int(max(time.Duration(s.End())-w.began, 0) / w.width)
		for at >= len(w.windows) {
			w.windows = append(w.windows, window{})
		}
		w.windows[at].ops++
		w.windows[at].latency += s.Latency
	}
}

// advance evaluates each window that is complete at the given run time.
func (w *warmUp) advance(until time.Duration) {
	for !w.steady && w.judged()+w.width <= until-w.began {
		speed := 0.0
		if at := len(w.speeds); at < len(w.windows) {
			speed = float64(w.windows[at].ops) / float64(max(w.windows[at].latency, 1))
		}
		w.speeds = append(w.speeds, speed)
		w.slope = latestSlope(w.speeds)
		if w.judged() < w.Least {
			continue
		}
		w.steady = w.succeeded > 0 && w.ops() >= w.Ops && w.slope.steady()
		hopeless := w.succeeded == 0 && w.failed > 0 || w.slow && w.slope.steady()
		if w.steady || hopeless {
			w.end()
		}
	}
}

func (w *warmUp) judged() time.Duration { return time.Duration(len(w.speeds)) * w.width }

// ops estimates the successful operations of all load generators.
func (w *warmUp) ops() int64 { return int64(float64(w.succeeded) * w.weight) }

// outcome returns the event for a warm-up that ended at the given run time.
func (w *warmUp) outcome(at time.Duration) driver.Incident {
	w.advance(at)
	why := fmt.Sprintf("throughput changed by %+.0f %% ± %.0f over the last %s", 100*w.slope.gain, 100*w.slope.err, format.Duration(time.Duration(w.slope.windows)*w.width))
	kind := driver.IncidentKind(record.WarmUpNotSteady)
	switch {
	case w.steady:
		kind = record.WarmUpSteady
	case w.succeeded == 0:
		why = "no operation succeeded"
	case w.ops() < w.Ops:
		why = fmt.Sprintf("the server needs %s to warm up, but received only %s", format.Count(int(w.Ops), "operation"), format.Integer(w.ops()))
	case w.judged() < w.Least:
		why = "the minimum warm-up time is " + format.ExactDuration(w.Least)
	case math.IsInf(w.slope.err, 0):
		why = "too few operations to detect a trend"
	}
	return driver.Incident{Kind: kind, Detail: fmt.Sprintf("after %s: %s", format.Duration(at-w.began), why)}
}

// report sends the outcome of an automatic warm-up, if this load generator monitored one.
func (w *warmUp) report(outbox *Outbox, at time.Duration) error {
	if w == nil {
		return nil
	}
	return outbox.Put(protocol.Incident(at, w.outcome(at)))
}
