package monitor

import (
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// Thresholds for warnings about interference during a measured phase. Phases shorter than
// disturbedLeast are not checked, because the kernel's CPU accounting is too coarse.
const (
	DisturbedLeast = time.Second
	foreignBusy    = 0.05 // fraction of cores used by other processes
	stolenBusy     = 0.05 // fraction of cores lost to CPU steal
	throttledMost  = 0.01 // fraction of time throttled by the cgroup CPU quota
	roundingError  = 1e-3 // fraction by which CPU time may exceed the capacity of the cores
)

// InterferenceMeter measures interference on this machine during a phase.
type InterferenceMeter struct {
	Environment record.Environment
	Watch       func() func() *record.Surroundings
	External    bool // the cluster is external, and may run on this machine

	began time.Duration
	wall  time.Time
	since func() *record.Surroundings
}

func (a *InterferenceMeter) Start(at time.Duration) {
	a.began, a.wall, a.since = at, time.Now(), a.Watch()
}

// End returns the interference during the phase (nil if unknown) and any warnings about
// it.
func (a *InterferenceMeter) End(at time.Duration) (s *record.Surroundings, warnings []record.Warning) {
	if a.since == nil {
		return nil, nil
	}
	s, took := a.since(), at-a.began
	prorate(s, took, time.Since(a.wall))
	if s != nil {
		warnings = Place{Environment: a.Environment}.interferenceWarnings(*s, took, a.External)
	}
	return s, warnings
}

// prorate scales the interference between two snapshots, which are `window` apart, down to
// the duration of a phase. The window is longer because the snapshots are taken when
// benchctl handles the phase's events, which is late on a busy machine. In a paired run it
// also includes the other sides' slices.
func prorate(s *record.Surroundings, phase, window time.Duration) {
	if s == nil || window <= phase {
		return
	}
	fraction := phase.Seconds() / window.Seconds()
	s.ForeignCPUSeconds *= fraction
	s.StolenCPUSeconds *= fraction
	s.Throttled = time.Duration(fraction * float64(s.Throttled))
	s.Pressure = time.Duration(fraction * float64(s.Pressure))
}

// Place is a machine that takes part in a run.
type Place struct {
	Name        string // empty for this machine
	Environment record.Environment
}

// interferenceWarnings returns warnings about background load, CPU steal and throttling during a
// phase. If the cluster is external, the background load may be the store itself.
func (p Place) interferenceWarnings(s record.Surroundings, took time.Duration, external bool) (warnings []record.Warning) {
	if took.Round(DisturbedLeast/10) < DisturbedLeast { // a phase that was planned for as long can end a little early
		return nil
	}
	cores, seconds := float64(p.Environment.Cores), took.Seconds()
	used, stolen, most := s.ForeignCPUSeconds/seconds, s.StolenCPUSeconds/seconds, cores*(1+roundingError)
	switch {
	case used > most || stolen > most:
		warnings = append(warnings, warning.CPUAccounting.New(warning.Cores(cores), warning.String("host", p.Name)))
	case used <= foreignBusy*cores:
	case external:
		warnings = append(warnings, warning.BackgroundOrStoreLoad.New(
			warning.Float("used", used),
			warning.Cores(cores),
			warning.Fraction(used/cores),
			warning.String("host", p.Name),
		))
	default:
		warnings = append(warnings, warning.BackgroundLoad.New(
			warning.Float("used", used),
			warning.Cores(cores),
			warning.Fraction(used/cores),
			warning.String("host", p.Name),
		))
	}
	if stolen > stolenBusy*cores && stolen <= most {
		warnings = append(warnings, warning.CPUSteal.New(
			warning.Float("stolen", stolen),
			warning.Cores(cores),
			warning.Fraction(stolen/cores),
			warning.String("host", p.Name),
		))
	}
	if quota := p.Environment.CPULimit; s.Throttled.Seconds() > throttledMost*seconds {
		warnings = append(warnings, warning.CPUThrottled.New(warning.Duration("throttled_ns", s.Throttled), warning.Duration("duration_ns", took),
			warning.Cores(quota).If(quota > 0), warning.Fraction(s.Throttled.Seconds()/seconds), warning.String("host", p.Name)))
	}
	return warnings
}

// Usable returns the number of CPUs available to a run, given the cgroup quota.
func Usable(e record.Environment) float64 { return testbed.UsableCores(e) }
