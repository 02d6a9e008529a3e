package executor

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// This file finds the measured phases that were still improving. Such a phase voids its round, which is
// repeated once with a longer warm-up.

// Bounds of the time that a repeat adds to a warm-up.
const (
	minAddedWarmUp = 15 * time.Second
	maxAddedWarmUp = 2 * time.Minute
)

// measuredPhase is a measured phase whose trend is checked.
type measuredPhase struct {
	load.Stage
	trend      *monitor.Trend
	ended      time.Duration
	closed     bool // a closed loop with constant threads
	stationary bool // see [load.Load.IsStationary]
	warmUp     pastWarmUp
}

// pastWarmUp is the latest automatic warm-up of a run. The zero value is none.
type pastWarmUp struct {
	name string
	took time.Duration
}

// earlyMeasurement is the cause of a void run.
type earlyMeasurement struct {
	cause  string
	longer longerWarmUps
}

func (e *earlyMeasurement) Error() string { return e.cause }

// longerWarmUps has the raised minimums of automatic warm-ups, by the run's position and the phase's name.
type longerWarmUps map[int]map[string]time.Duration

func (l longerWarmUps) raise(run experiment.PlannedRun, phase string, minimum time.Duration) {
	if l[run.Position] == nil {
		l[run.Position] = map[string]time.Duration{}
	}
	l[run.Position][phase] = max(l[run.Position][phase], minimum)
}

// beginTrend follows a measured phase.
func (s *sink) beginTrend(stage load.Stage, at time.Duration) {
	s.began = at
	s.trend = nil
	if !stage.Warmup {
		percent, ops := s.run.WatchedLatency(stage.Phase)
		s.trend = monitor.NewTrend(at, stage.For, monitor.Latency{Percent: percent, Ops: ops})
	}
}

// endTrend keeps a phase for [checkTrends], and archives how much faster its second half was than its first.
// `interference` has the warnings about its machines.
func (s *sink) endTrend(stage load.Stage, at time.Duration, interference []record.Warning) {
	if stage.Auto != nil {
		s.warmUp = pastWarmUp{stage.Name, at - s.began}
	}
	if s.trend == nil {
		return
	}
	s.trend.End(at)
	s.trend.Disturbed = slices.ContainsFunc(interference, func(w record.Warning) bool { return w.Code != warning.BackgroundOrStoreLoad.Code })
	paced := slices.ContainsFunc(stage.Each(), func(own load.Phase) bool { return own.Rate > 0 || own.Active > 0 })
	p := measuredPhase{
		Stage:      stage,
		trend:      s.trend,
		ended:      at,
		closed:     !paced && !stage.Faulty && !stage.TakesOver(),
		stationary: s.run.Load.IsStationary(stage.Of, s.run.Threads),
		warmUp:     s.warmUp,
	}
	s.measured = append(s.measured, p)
	if rise, known := p.trend.Rise(); known && p.closed {
		writePhaseValue(s.writer, record.PhaseValue{Phase: p.Name, Name: metric.ThroughputRise, Value: rise})
	}
}

// checkTrends warns of the phases of a round that were still improving. It returns the reason to
// repeat the round, or nil. No load may be running.
func checkTrends(round []*running) *earlyMeasurement {
	early := &earlyMeasurement{longer: longerWarmUps{}}
	for _, r := range round {
		for _, p := range r.measured {
			w, improving := r.checkTrend(p, round)
			if !improving || p.warmUp.name == "" {
				continue
			}
			early.cause = cmp.Or(early.cause, warning.Named(r.run.String(), w).Text)
			added := min(max(p.warmUp.took+2*p.For, minAddedWarmUp), maxAddedWarmUp)
			for _, other := range round {
				if other == r || !other.side.isGuest() { // every cluster gets the same chance
					early.longer.raise(other.run, p.warmUp.name, p.warmUp.took+added)
				}
			}
		}
	}
	if early.cause == "" || slices.ContainsFunc(round, func(r *running) bool { return !r.repeatable }) {
		return nil
	}
	return early
}

// checkTrend archives the warning about a phase's trend, if there is one, and reports whether the phase was clearly improving.
func (r *running) checkTrend(p measuredPhase, round []*running) (w record.Warning, improving bool) {
	rivals, warm := r.rivalTrends(p, round)
	found, isClear := p.trend.Improvement(p.closed, rivals...)
	improving = isClear && p.stationary
	change := "throughput rose"
	if improving && found.Percent > 0 {
		change = fmt.Sprintf("p%g fell", found.Percent)
	}
	switch {
	case improving:
		w = warning.StillImproving.New(
			warning.Phase(p.Name),
			warning.String("after", r.kindOfWarmUp(p)),
			warning.String("change", change),
			warning.Float("factor", found.Factor))
	case p.closed && p.trend.Rising(warm...):
		w = warning.ThroughputRising.New(warning.Phase(p.Name))
	default:
		return w, false
	}
	r.warn(w)
	_ = r.writer.Event(record.Event{At: p.ended, Kind: record.StillWarming, Detail: change + " during phase " + p.Name}) // see RunWriter
	return w, improving
}

// kindOfWarmUp returns the warm-up that benchctl gave a phase, or "" if the user chose it.
func (r *running) kindOfWarmUp(p measuredPhase) string {
	switch {
	case r.longer[r.run.Position][p.warmUp.name] > 0:
		return warning.AfterLongerWarmUp
	case r.run.DefaultWarmUp:
		return warning.AfterDefaultWarmUp
	}
	return ""
}

// rivalTrends returns the trends of the sides that alternated with the run on other clusters, and those of them that are known to be warm.
func (r *running) rivalTrends(p measuredPhase, round []*running) (rivals, warm []*monitor.Trend) {
	for _, other := range round {
		i := slices.IndexFunc(other.measured, func(own measuredPhase) bool { return own.Name == p.Name })
		if other == r || i < 0 || other.run.Threads != r.run.Threads || other.side.owner() == r.side.owner() {
			continue
		}
		rivals = append(rivals, other.measured[i].trend)
		if other.side.owner().warm.Load() {
			warm = append(warm, other.measured[i].trend)
		}
	}
	return rivals, warm
}

// mayRepeat reports whether a run that has ended its load may be repeated with a longer warm-up. A repeat must hide no failure,
// and spend no storage budget. A step of a capacity search would have to load all its keys again.
func (r *running) mayRepeat(p prepared, s *sink) bool {
	budgeted := slices.ContainsFunc(p.warnings, func(w record.Warning) bool { return w.Code == warning.StorageBudget.Code })
	healthy := !s.measuredFailure && !r.evicted && len(r.losses.Warnings()) == 0
	return r.run.DefaultWarmUp && r.longer == nil && r.step == nil && r.unconfirmed == nil && healthy && !budgeted
}
