package monitor

import (
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// ShortestPeriod is the shortest period whose CPU usage justifies a warning, because the kernel's CPU
// accounting is coarse.
const ShortestPeriod = time.Second

// Thresholds for warnings about interference during a measured phase.
const (
	foreignBusy   = 0.05 // fraction of cores used by other processes
	stolenBusy    = 0.05 // fraction of cores lost to CPU steal
	maxThrottled  = 0.01 // fraction of time throttled by the cgroup CPU quota
	roundingError = 1e-3 // fraction by which CPU time may exceed the capacity of the cores
)

// Interference measures interference on this machine during a phase.
type Interference struct {
	here     place
	watch    func() func() *record.Surroundings
	external bool

	began time.Duration
	wall  time.Time
	since func() *record.Surroundings
}

// NewInterference returns a meter for this machine. `watch` takes a snapshot, and returns a function that
// measures the interference since then. `external` means an existing cluster, which may run on this machine.
func NewInterference(e record.Environment, watch func() func() *record.Surroundings, external bool) *Interference {
	return &Interference{here: place{environment: e}, watch: watch, external: external}
}

// Start starts a phase at a time on the run's clock.
func (i *Interference) Start(at time.Duration) {
	i.began, i.wall, i.since = at, time.Now(), i.watch()
}

// End returns the interference during the phase (nil if unknown) and any warnings about
// it.
func (i *Interference) End(at time.Duration) (s *record.Surroundings, warnings []record.Warning) {
	if i.since == nil {
		return nil, nil
	}
	s, took := i.since(), at-i.began
	prorate(s, took, time.Since(i.wall))
	if s != nil {
		warnings = i.here.interferenceWarnings(*s, took, i.external)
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

// place is a machine that takes part in a run.
type place struct {
	name        string // empty for this machine
	environment record.Environment
}

// interferenceWarnings returns warnings about background load, CPU steal and throttling during a
// phase. If the cluster is external, the background load may be the store itself.
func (p place) interferenceWarnings(s record.Surroundings, took time.Duration, external bool) (warnings []record.Warning) {
	if took.Round(ShortestPeriod/10) < ShortestPeriod { // a phase that was planned for as long can end a little early
		return nil
	}
	cores, seconds := float64(p.environment.Cores), took.Seconds()
	used := s.ForeignCPUSeconds / seconds
	stolen := s.StolenCPUSeconds / seconds
	maxCores := cores * (1 + roundingError)
	switch {
	case used > maxCores || stolen > maxCores:
		warnings = append(warnings, warning.CPUAccounting.New(warning.Cores(cores), warning.String("host", p.name)))
	case used <= foreignBusy*cores:
	case external:
		warnings = append(warnings, warning.BackgroundOrStoreLoad.New(
			warning.Float("used", used),
			warning.Cores(cores),
			warning.Fraction(used/cores),
			warning.String("host", p.name),
		))
	default:
		warnings = append(warnings, warning.BackgroundLoad.New(
			warning.Float("used", used),
			warning.Cores(cores),
			warning.Fraction(used/cores),
			warning.String("host", p.name),
		))
	}
	if stolen > stolenBusy*cores && stolen <= maxCores {
		warnings = append(warnings, warning.CPUSteal.New(
			warning.Float("stolen", stolen),
			warning.Cores(cores),
			warning.Fraction(stolen/cores),
			warning.String("host", p.name),
		))
	}
	if quota := p.environment.CPULimit; s.Throttled.Seconds() > maxThrottled*seconds {
		warnings = append(warnings, warning.CPUThrottled.New(warning.Duration("throttled_ns", s.Throttled), warning.Duration("duration_ns", took),
			warning.Cores(quota).If(quota > 0), warning.Fraction(s.Throttled.Seconds()/seconds), warning.String("host", p.name)))
	}
	return warnings
}
