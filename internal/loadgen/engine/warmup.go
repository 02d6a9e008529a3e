package engine

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
)

// observedWithin is the longest delay from the end of an operation until the encoder's
// observer receives its sample.
const observedWithin = chunkAge + 2*aheadLasts

// warmUp decides when an automatic warm-up ends. It sees the samples in the encoder's
// goroutine, so it adds no work to the threads.
//
// The speed of a window is the reciprocal of its mean service time. In a closed loop,
// speed is proportional to throughput. In an open loop throughput is fixed, but speed
// still shows whether the store is getting faster. At a low rate the speeds are often too
// noisy to prove that; see sustained.
type warmUp struct {
	load.Auto
	began  time.Duration // since the run start
	width  time.Duration // length of a window
	weight float64       // ratio of the run's active threads to this load generator's
	end    func()        // ends the phase
	open   bool          // all threads are in an open loop
	slow   bool          // the rate is too low to reach the minimum operation count within the maximum duration

	windows []window
	speeds  []float64 // speeds of the completed windows
	// percentileSpeeds has the reciprocal of the latency percentile in each of them: see load.Auto.Percent.
	percentileSpeeds []float64

	succeeded int64
	failed    int64
	slope     slope
	levelled  bool // the minimums are reached, and the speed has stopped rising
	shortened bool // the phase used up its part of the storage allowance
}

// window sums up the operations that ended in one interval.
type window struct {
	ops, latency int64
	delay        int64   // sum of the times from the intended to the actual start
	latencies    []int64 // from the intended start, of the samples that count towards the percentile
}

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
		width:  min(max(phase.Auto.Min/steadyFewest, finestWindow), steadyWindow),
		weight: float64(active) / float64(min(active, e.own.Threads)),
		open:   offered > 0,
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
		case s.Status != sample.OK:
			w.failed++
		case !s.Op.Ends(): // a server's compiler counts each kind of request apart, so an unlock adds nothing to its lock
			w.succeeded++
		}
		at := int(max(time.Duration(s.End())-w.began, 0) / w.width)
		for at >= len(w.windows) {
			w.windows = append(w.windows, window{})
		}
		w.windows[at].ops++
		w.windows[at].latency += s.Latency
		if s.Op != sample.OpWatch { // a watch sample starts when its write has ended
			w.windows[at].delay += s.Start - s.Intended
		}
		if w.covers(s) {
			w.windows[at].latencies = append(w.windows[at].latencies, s.End()-s.Intended)
		}
	}
}

// advance evaluates each window that is complete at the given run time.
func (w *warmUp) advance(until time.Duration) {
	for !w.levelled && w.judged()+w.width <= until-w.began {
		completed := new(window)
		if at := len(w.speeds); at < len(w.windows) {
			completed = &w.windows[at]
		}
		w.speeds = append(w.speeds, float64(completed.ops)/float64(max(completed.latency, 1)))
		w.percentileSpeeds = append(w.percentileSpeeds, completed.percentileSpeed(w.Percent))
		w.slope = latestSlope(w.examined(w.speeds))
		if w.judged() < w.Min {
			continue
		}
		steady := w.slope.levelled() || w.Brief && w.showsNoTrend()
		w.levelled = w.succeeded > 0 && w.ops() >= w.Ops && steady && !w.latencyFalls()
		hopeless := w.succeeded == 0 && w.failed > 0 || w.slow && w.slope.levelled()
		if w.levelled || hopeless {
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
	measure := "throughput"
	if w.open {
		measure = "speed (1 / service time)"
	}
	span := time.Duration(w.slope.windows) * w.width
	change, err := relativeChange(w.speeds[len(w.speeds)-w.slope.windows:])
	why := fmt.Sprintf("%s changed by %+.0f %% ± %.0f over the last %s", measure, 100*change, 100*err, format.Duration(span))
	kind := driver.IncidentKind(record.WarmUpNotSteady)
	switch {
	case w.levelled && !w.slope.levelled():
		kind = record.WarmUpNoRise
		why += ", which is no clear trend, and enough for a brief warm-up"
	case w.levelled && w.slope.constant():
		kind = record.WarmUpSteady
	case w.levelled:
		kind, why = record.WarmUpNoRise, why+", so it is not rising, but may not be constant"
	case w.succeeded == 0:
		why = "no operation succeeded"
	case w.shortened:
		why = "it was shortened to save the cluster's storage"
	case w.ops() < w.Ops:
		why = fmt.Sprintf("the server needs %s to warm up, but received only %s", format.Count(int(w.Ops), "operation"), format.Integer(w.ops()))
	case w.judged() < w.Min:
		why = "the minimum warm-up time is " + format.ExactDuration(w.Min)
	case w.latencyFalls():
		why = "latency was still falling"
	case w.open && !w.sustained():
		why = "the store did not keep up with the offered rate"
	case w.open && !w.slope.significant():
		kind, why = record.WarmUpNoRise, "the offered rate was achieved, and service time showed no significant trend"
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
