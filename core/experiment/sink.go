package experiment

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/errkind"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/warning"
)

// sink takes what the load of a run produces, archives it and looks at it for
// what weakens the figures.
type sink struct {
	run      Run
	stages   []load.Stage
	writer   RunWriter
	observer RunObserver
	journal  *journal
	losses   *losses
	faults   *faults
	sample   func(ctx context.Context, zero time.Time, report func(record.NodeSecond))

	asked      time.Time // for the run
	around     around
	elsewhere  *elsewhere
	sampling   sampling
	trend      trend            // of the phase under way
	violations []error          // of what the store promises
	failed     []record.Failure // in the phase under way
	empty      []error          // measured phases without one success
}

// Started archives the run's zero, and lets begin what counts from it.
func (s *sink) Started(zero time.Time, storeVersion string) error {
	zero = anchored(zero, s.asked, time.Now())
	if err := s.writer.Started(zero, storeVersion); err != nil {
		return err
	}
	s.journal.begin(zero, s.writer)
	s.losses.started(zero)
	s.faults.zero = zero
	s.sampling.begin(s.writer, func(ctx context.Context, report func(record.NodeSecond)) { s.sample(ctx, zero, report) })
	return nil
}

// PhaseStarted archives the start of a phase.
func (s *sink) PhaseStarted(phase int, at time.Duration) error {
	s.observer.PhaseStarted(s.stages[phase].Phase)
	s.sampling.phase(s.stages[phase].Warmup)
	s.trend.start(at)
	s.failed = nil
	s.losses.phase(s.stages[phase].Name, at)
	s.around.start(at)
	s.elsewhere.start(at)
	if err := s.writer.PhaseStarted(phase, at); err != nil {
		return err
	}
	s.faults.begin(s.stages[phase], at)
	return nil
}

// Offered archives what is to arrive in a phase.
func (s *sink) Offered(phase int, o record.Offered) error { return s.writer.Offered(phase, o) }

// Chunk archives samples.
func (s *sink) Chunk(header sample.Header, data []byte) error { return s.writer.Chunk(header, data) }

// PhaseEnded archives the end of a phase. It returns when the store is whole again.
func (s *sink) PhaseEnded(phase int, at time.Duration, samples, unstarted int64) error {
	p := s.stages[phase]
	surroundings, warnings := s.around.end(p.Phase, at)
	if surroundings != nil {
		if err := s.writer.Surroundings(phase, *surroundings); err != nil {
			return err
		}
	}
	others, more := s.elsewhere.end(at)
	if len(others) > 0 {
		if err := s.writer.OtherHosts(phase, others); err != nil {
			return err
		}
	}
	if !p.Warmup {
		s.warn(inPhase(p.Name, append(warnings, more...))...)
	}
	if unstarted > 0 && !p.Warmup {
		s.warn(warning.RateNotReached.New(warning.Phase(p.Name), warning.Int("unstarted", unstarted), warning.Count("arrivals", unstarted+samples, "operation"),
			warning.Fraction(float64(unstarted)/float64(unstarted+samples))))
	}
	s.succeeded(p, samples)
	s.warn(inPhase(p.Name, s.faults.end())...)
	closed := p.Rate == 0 && p.Active == 0 && !p.Faulty // else something other than time has decided how fast it is
	if !p.Warmup && closed && s.trend.rising(at, samples) {
		s.warn(warning.ThroughputRising.New(warning.Phase(p.Name)))
		if err := s.writer.Event(record.Event{At: at, Kind: record.StillWarming, Detail: "throughput rose during phase " + p.Name}); err != nil {
			return err
		}
	}
	return s.writer.PhaseEnded(phase, at, samples, unstarted)
}

// Failure archives what operations of one kind failed of.
func (s *sink) Failure(phase int, f record.Failure) error {
	s.failed = append(s.failed, f)
	return s.writer.Failure(phase, f)
}

// succeeded looks whether any operation of a phase has. A measured phase without
// one is no result, so the run fails; of a rate that a search tries the search
// says it.
func (s *sink) succeeded(p load.Stage, samples int64) {
	failed := int64(0)
	for _, f := range s.failed {
		failed += f.Count
	}
	if samples > failed || p.Try > 0 {
		return
	}
	if p.Warmup {
		s.warn(warning.WarmUpFailed.New(warning.Phase(p.Name), warning.Int("failed", failed), warning.Detail(firstOf(s.failed))))
		return
	}
	text := fmt.Sprintf("%s, phase %s: no operation was executed", s.run, p.Name)
	if failed > 0 {
		text = fmt.Sprintf("%s, phase %s: of %s not one succeeded; the first said %s", s.run, p.Name, format.Count(int(failed), "operation"), firstOf(s.failed))
	}
	s.empty = append(s.empty, errors.New(text))
}

// firstOf says how the first of failures was.
func firstOf(failures []record.Failure) string {
	if len(failures) == 0 {
		return ""
	}
	first := failures[0]
	for _, f := range failures {
		if f.First < first.First {
			first = f
		}
	}
	return first.Said()
}

// Progress shows how far the run is.
func (s *sink) Progress(phase int, at time.Duration, ops, failures int64) {
	s.trend.add(at, ops)
	s.observer.Progress(s.stages[phase].Phase, at, ops, failures)
}

// Incident archives an incident, and shows the space that a run left in use.
func (s *sink) Incident(at time.Duration, i driver.Incident) error {
	if i.Kind == protocol.SpaceLeft {
		s.observer.Left(fmt.Sprintf("%s: %s", s.run, i.Detail))
	}
	s.warmedUp(i)
	return s.writer.Event(record.Event{At: at, Kind: string(i.Kind), Node: i.Node, Detail: i.Detail})
}

// Verdict archives what came of checking the store. A violation fails the run:
// what does not do what it says is not worth comparing.
func (s *sink) Verdict(phase int, v record.Verdict) error {
	v.Phase = s.stages[phase].Name
	switch v.Result {
	case record.Violated:
		s.violations = append(s.violations, errkind.Errorf(ErrViolated, "%s, phase %s: %s violated: %s", s.run, v.Phase, v.Property, v.Detail))
	case record.Undecided:
		s.warn(warning.VerificationUndecided.New(warning.Phase(v.Phase), warning.String("property", v.Property), warning.Detail(v.Detail)))
	}
	return s.writer.Verdict(v)
}

// Finished archives what the plugin says at the end.
func (s *sink) Finished(f protocol.Finished) error {
	s.warn(warning.Join(f.Warnings, f.WarningDetails)...)
	return s.writer.Client(f.Client)
}

// ErrViolated is the kind of failure of a run that has shown that the store does not keep what it
// has acknowledged. What shows it stays so, whatever another run comes to.
var ErrViolated = errors.New("the store has not kept what it acknowledged")

// failure is why a run fails whose load has come to its end.
func (s *sink) failure() error {
	if len(s.violations) > 0 {
		return s.several(s.violations, "other violation")
	}
	return s.several(s.empty, "other phase")
}

// several sums up errors of one kind in the first of them.
func (s *sink) several(errs []error, other string) error {
	if len(errs) < 2 {
		return errors.Join(errs...)
	}
	return fmt.Errorf("%w; and %s: `benchctl show %d` has all of them", errs[0], count(len(errs)-1, other), s.writer.ID())
}

func (s *sink) warn(warnings ...record.Warning) { warn(s.writer, s.run, warnings...) }
