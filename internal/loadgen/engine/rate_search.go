package engine

import (
	"fmt"
	"math"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
)

const (
	searchClose   = 1.05 // the search ends when a rate that met the target and a rate that missed it differ by at most this factor
	searchFailing = 0.01 // a rate misses the target if more than this fraction of arrivals fail or never start
)

// search finds the highest rate at which a phase meets its latency target. It doubles the
// rate until the target is missed. It then bisects, on a logarithmic scale, between the
// highest rate that met the target and the lowest that missed it.
type search struct {
	phase  load.Phase
	kept   float64 // highest rate that met the target; 0 if none did
	broken float64 // lowest rate that missed the target; 0 if none did
	few    bool    // some rate had too few samples for the target's percentile

	// Each must meet the target alone, so that quick unlocks or many watch events do not hide slow or failed requests.
	requests, ends, events *trialSamples
}

// trialSamples summarizes one kind of sample at the current rate.
type trialSamples struct {
	name      string
	latencies *hdrhistogram.Histogram
	succeeded int64
	failed    int64
}

func newSearch(phase load.Phase) *search {
	s := &search{phase: phase}
	s.begin()
	return s
}

func newTrialSamples(name string) *trialSamples {
	return &trialSamples{name: name, latencies: hdrhistogram.New(1, int64(hour), 3)}
}

const hour = 3600e9

// next returns the next rate to try, or false if the search is finished.
func (s *search) next() (rate float64, ok bool) {
	low, high := s.phase.Rate, s.phase.RateTo
	switch {
	case s.kept == 0 && s.broken == 0:
		return low, true
	case s.kept == 0, s.kept >= high:
		return 0, false
	case s.broken == 0:
		return min(2*s.kept, high), true
	case s.broken <= s.kept*searchClose:
		return 0, false
	}
	return math.Sqrt(s.kept * s.broken), true
}

// begin discards the results of the previous stage.
func (s *search) begin() {
	s.requests = newTrialSamples("operations")
	s.ends = newTrialSamples("releases")
	s.events = newTrialSamples(sample.OpWatch.Plural())
}

func (s *search) samplesOf(op sample.Op) *trialSamples {
	switch {
	case op.InTotal():
		return s.requests
	case op.Ends():
		return s.ends
	}
	return s.events
}

// observe records samples of the current rate. A timeout is too slow for the target, and so is any other
// failure that took longer than its limit.
func (s *search) observe(samples []sample.Sample) {
	limit := int64(s.phase.Until.Below)
	for i := range samples {
		into := s.samplesOf(samples[i].Op)
		latency := samples[i].End() - samples[i].Intended
		switch status := samples[i].Status; {
		case status == sample.OK:
			into.succeeded++
		case status == sample.Timeout, latency >= limit:
			into.failed++
			latency = max(latency, limit)
		default:
			into.failed++
			continue
		}
		_ = into.latencies.RecordValue(min(latency, int64(hour))) // clamped to the histogram's range
	}
}

func (t *trialSamples) failsTooOften(unstarted int64) bool {
	return t.failed+unstarted > int64(searchFailing*float64(t.succeeded+t.failed+unstarted))
}

// meets reports whether the samples of the current rate meet the target, with an explanation.
func (s *search) meets(unstarted int64) (bool, string) {
	if r := s.requests; r.succeeded == 0 || r.failsTooOften(unstarted) {
		return false, fmt.Sprintf("%d %s succeeded, %d failed and %d were not started", r.succeeded, r.name, r.failed, unstarted)
	}
	value := s.value(s.requests.latencies)
	for _, t := range []*trialSamples{s.ends, s.events} {
		if t.failsTooOften(0) {
			return false, fmt.Sprintf("%d %s succeeded and %d failed", t.succeeded, t.name, t.failed)
		}
		if t.latencies.TotalCount() > 0 {
			value = max(value, s.value(t.latencies))
		}
	}
	return value < int64(s.phase.Until.Below), fmt.Sprintf("%s %.4g ms", s.phase.Until.Of, float64(value)/1e6)
}

// end reports whether the current rate met the target, with an explanation.
func (s *search) end(rate float64, unstarted int64) (kept bool, why string) {
	kept, why = s.meets(unstarted)
	outcome := "target missed"
	if kept {
		outcome = "target met"
		s.kept = max(s.kept, rate)
	} else if s.broken == 0 || rate < s.broken {
		s.broken = rate
	}
	return kept, fmt.Sprintf("%.6g arrivals per second: %s: %s", rate, why, outcome)
}

// percentiles lists the percentiles that a latency target may use.
var percentiles = map[load.Statistic]float64{"p50": 50, "p90": 90, "p95": 95, "p99": 99, "p999": 99.9, "max": 100}

// value returns the statistic that the target applies to. If there are too few samples to
// estimate the percentile, it returns the maximum.
func (s *search) value(latencies *hdrhistogram.Histogram) int64 {
	percentile, ok := percentiles[s.phase.Until.Of]
	switch {
	case !ok:
		return int64(latencies.Mean())
	case percentile < 100 && float64(latencies.TotalCount())*(100-percentile) < 100-1e-6: // less than one sample lies above it
		s.few = true
		return latencies.Max()
	}
	return latencies.ValueAtPercentile(percentile)
}

// result returns the rate at which to run the measured phase, and a summary of the search.
func (s *search) result() (rate float64, text string) {
	switch {
	case s.kept == 0:
		return s.phase.Rate, fmt.Sprintf("the target %s was missed even at the lowest rate, %.6g arrivals per second", s.phase.Until, s.phase.Rate)
	case s.broken == 0:
		return s.kept, fmt.Sprintf("the target %s was met at %.6g arrivals per second, the upper limit of the search", s.phase.Until, s.kept)
	}
	return s.kept, fmt.Sprintf("the target %s was met at %.6g arrivals per second, and missed at %.6g", s.phase.Until, s.kept, s.broken)
}

// The kinds of events that a search reports.
const (
	SearchTried driver.IncidentKind = "search-tried" // one rate has been tried
	SearchEnded driver.IncidentKind = "search-ended"
)

// searched returns the phase, set to the next rate that its search will try. For a trial
// that is skipped, it returns a phase without a name.
func (e *engine) searched(s *search, index int, stage load.Stage) (load.Phase, error) {
	now := time.Since(e.zero)
	if stage.Try > 0 {
		rate, worth := s.next()
		if !worth {
			return load.Phase{}, e.outbox.Put(protocol.PhaseEnded(index, now, 0, 0))
		}
		s.begin()
		return stage.At(rate), nil
	}
	rate, text := s.result()
	if s.kept == 0 {
		e.warn(warning.TargetNeverMet.New(warning.Phase(stage.Name), warning.String("target", stage.Until.String()), warning.Float("rate", rate)))
	}
	s.begin()
	return stage.At(rate), e.outbox.Put(protocol.Incident(now, driver.Incident{Kind: SearchEnded, Detail: text}))
}

// judge reports the result of a trial rate. For the measured phase that follows the
// search, it warns if the chosen rate now misses the latency target.
func (e *engine) judge(s *search, stage load.Stage, phase load.Phase, ended ending) error {
	found := s.kept > 0
	kept, text := s.end(phase.Rate, ended.unstarted)
	if stage.Try > 0 {
		if f := ended.failed.first(); f != nil && !kept {
			text += fmt.Sprintf("; first error: %s", f)
		}
		return e.outbox.Put(protocol.Incident(ended.at, driver.Incident{Kind: SearchTried, Detail: text}))
	}
	if s.few {
		e.warn(warning.SearchFewSamples.New(warning.Phase(stage.Name), warning.String("statistic", string(stage.Until.Of))))
	}
	if found && !kept {
		e.warn(warning.TargetMissedAgain.New(warning.Phase(stage.Name), warning.String("target", stage.Until.String()), warning.Detail(text)))
	}
	return nil
}
