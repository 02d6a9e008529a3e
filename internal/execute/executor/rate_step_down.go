package executor

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
)

// The measured phase of a rate search must confirm the rate that its tries found. If it misses the latency target,
// the run is void, and is repeated with a lower ceiling. A run has only one measured phase for each search, so the
// engine cannot step down by itself.

// The fractions by which a ceiling lies below the rate that missed. Each step doubles, which limits the number of repeats.
const (
	firstStepDown   = 0.1
	largestStepDown = 0.5
)

// rateRounding is the relative error up to which two rates are equal.
const rateRounding = 1e-9

// unconfirmedRate is the cause of a void run.
type unconfirmedRate struct {
	phase   load.Phase
	rate    float64 // in the phase's own unit
	offered float64 // over all threads
}

func (u *unconfirmedRate) Error() string {
	return fmt.Sprintf("phase %s did not confirm %s at %s per second", u.phase.Name, u.phase.Until, format.Number(u.offered))
}

// ceilings has the lowered `rate-to` of rate searches, by phase name.
type ceilings map[string]float64

// apply returns the load with the lowered ceilings.
func (c ceilings) apply(l *load.Load) *load.Load {
	if len(c) == 0 {
		return l
	}
	lowered := *l
	lowered.Phases = slices.Clone(l.Phases)
	for i, phase := range l.Phases {
		if ceiling, found := c[phase.Name]; found {
			lowered.Phases[i].RateTo = max(ceiling, math.Nextafter(phase.Rate, math.Inf(1))) // `rate-to` must exceed `rate`
		}
	}
	return &lowered
}

// executeUntilConfirmed executes a round, and repeats it until each of its searches has confirmed a rate or found none.
// It also repeats a round that was measured too early: see [checkTrends].
func (e *execution) executeUntilConfirmed(ctx context.Context, q *queue, r *scheduledRound, outcome *Outcome) error {
	r.ceilings = ceilings{}
	step := firstStepDown
	for {
		err := e.executeInContact(ctx, q, r, outcome)
		if err != nil {
			return err
		}
		early, void := errors.AsType[*earlyMeasurement](r.ends[0].failure) // it voids every side
		if void && ctx.Err() == nil {
			r.longer = early.longer
			e.executor.Observer.Left(fmt.Sprintf("repeating with a longer warm-up: %v", early))
			e.executor.Observer.Looked(q.needed)
			continue
		}
		missed, void := errors.AsType[*unconfirmedRate](r.ends[0].failure) // a search is never paired
		if !void || ctx.Err() != nil {
			return nil
		}
		ceiling, lowered := r.ceilings[missed.phase.Name]
		if lowered && missed.rate > ceiling*(1+rateRounding) { // stepping down would never end
			return fmt.Errorf("%s: the plugin searched above `rate-to`: %w", r.runs[0], missed)
		}
		r.ceilings[missed.phase.Name] = (1 - step) * missed.rate
		step = min(2*step, largestStepDown)
		e.executor.Observer.Left(fmt.Sprintf("the run is void and will be repeated at a lower rate: %v", missed))
		e.executor.Observer.Looked(q.needed)
	}
}

// checkConfirmed notes a search that a warning from the plugin reports as unconfirmed, and returns the warning to
// archive. If the search was at its lowest rate, it has found no rate, and that is a result.
func (s *sink) checkConfirmed(w record.Warning) (record.Warning, error) {
	if w.Code != warning.TargetMissedAgain.Code {
		return w, nil
	}
	index := slices.IndexFunc(s.stages, func(stage load.Stage) bool { return stage.Searches() && stage.Name == w.Phase })
	offered := s.offered[index]
	if offered == 0 { // the earliest plugins name neither the phase nor the rate, so the warning invalidates the run
		return w, nil
	}
	phase := s.stages[index].Phase
	lowest := s.run.Load.Offered(phase.At(phase.Rate), s.run.Threads)
	if offered > lowest*(1+rateRounding) {
		s.unconfirmed = &unconfirmedRate{phase: phase, rate: phase.Rate * offered / lowest, offered: offered}
		return w, nil
	}
	w = warning.TargetNeverMet.New(warning.Phase(phase.Name), warning.String("target", phase.Until.String()), warning.Float("rate", phase.Rate))
	return w, s.writer.Offered(index, record.Offered{Rate: offered, Bound: record.BoundBroken})
}
