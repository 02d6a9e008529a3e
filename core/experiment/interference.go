package experiment

import (
	"time"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/warning"
)

// What is worth a warning of what a measured phase had to share. Phases shorter
// than disturbedLeast are too short for the kernel's ticks.
const (
	disturbedLeast = time.Second
	foreignBusy    = 0.05 // of the machine's cores, used by other processes
	stolenBusy     = 0.05 // of them, taken by the host of a virtual machine
	throttledMost  = 0.01 // of the time, in which the limit of processor time held the run up
)

// A phase lasts longer than planned if it took this much more, as a share of what
// was planned and in any case.
const (
	longerShare = 0.25
	longerLeast = time.Second
)

// around looks at the machine while a phase is on.
type around struct {
	environment record.Environment
	watch       func() func() *record.Surroundings
	external    bool // the store's nodes are not ours, and may run here
	paired      bool

	began time.Duration
	wall  time.Time
	since func() *record.Surroundings
}

func (a *around) start(at time.Duration) { a.began, a.wall, a.since = at, time.Now(), a.watch() }

// end returns what the machine did in the phase, nil where that is not known,
// and what of it weakens the figures.
func (a *around) end(p load.Phase, at time.Duration) (s *record.Surroundings, warnings []record.Warning) {
	if a.since == nil {
		return nil, nil
	}
	s, took := a.since(), at-a.began
	if a.paired {
		prorate(s, took, a.wall)
	}
	if over := took - p.For; p.For > 0 && over > longerLeast && float64(over) > longerShare*float64(p.For) {
		warnings = append(warnings, warning.PhaseOverrun.New(warning.Duration("duration_ns", took), warning.Duration("planned_ns", p.For), warning.Duration("overrun_ns", over)))
	}
	if s != nil {
		warnings = append(warnings, place{environment: a.environment}.disturbed(*s, took, a.external)...)
	}
	return s, warnings
}

// place is a machine that has a part in a run.
type place struct {
	name        string // empty: this one
	environment record.Environment
}

// disturbed says what else the machine did while a phase was measured, as far as it weakens
// the figures. external is whether the store's nodes are not ours, and may run there.
func (p place) disturbed(s record.Surroundings, took time.Duration, external bool) (warnings []record.Warning) {
	if took < disturbedLeast {
		return nil
	}
	cores, seconds := float64(p.environment.Cores), took.Seconds()
	switch used := s.ForeignCPUSeconds / seconds; {
	case used <= foreignBusy*cores:
	case external:
		warnings = append(warnings, warning.BackgroundOrStoreLoad.New(warning.Float("used", used), warning.Cores(cores), warning.Fraction(used/cores), warning.String("host", p.name)))
	default:
		warnings = append(warnings, warning.BackgroundLoad.New(warning.Float("used", used), warning.Cores(cores), warning.Fraction(used/cores), warning.String("host", p.name)))
	}
	if stolen := s.StolenCPUSeconds / seconds; stolen > stolenBusy*cores {
		warnings = append(warnings, warning.CPUSteal.New(warning.Float("stolen", stolen), warning.Cores(cores), warning.Fraction(stolen/cores), warning.String("host", p.name)))
	}
	if quota := p.environment.CPULimit; s.Throttled.Seconds() > throttledMost*seconds {
		warnings = append(warnings, warning.CPUThrottled.New(warning.Duration("throttled_ns", s.Throttled), warning.Duration("duration_ns", took),
			warning.Cores(quota).If(quota > 0), warning.Fraction(s.Throttled.Seconds()/seconds), warning.String("host", p.name)))
	}
	return warnings
}

// usable is how many processors a run may use at a time.
func usable(e record.Environment) float64 {
	if e.CPULimit > 0 {
		return min(float64(e.Cores), e.CPULimit)
	}
	return float64(e.Cores)
}
