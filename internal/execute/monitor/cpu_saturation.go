package monitor

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// CPU usage thresholds, as fractions of the available cores. If usage exceeds a threshold,
// the CPU rather than the store may be limiting throughput.
const (
	clientBusy  = hardware.GeneratorBusy // used by the load generator alone
	machineBusy = 0.95                   // used by all processes of the run
)

// SlicedCPU sums the CPU time that a paired run's plugin and local nodes use within its slices.
type SlicedCPU struct {
	mu      sync.Mutex
	seconds float64
	wall    time.Duration
}

// Add adds the CPU seconds and the duration of a slice.
func (s *SlicedCPU) Add(seconds float64, wall time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seconds += seconds
	s.wall += wall
}

// cores returns the mean number of busy cores, or 0 if the slices were too short to tell.
func (s *SlicedCPU) cores() float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.wall < ShortestPeriod {
		return 0
	}
	return s.seconds / s.wall.Seconds()
}

// saturation reports whether CPU may have limited the throughput.
func (u *usage) saturation(e record.Environment) []record.Warning {
	saturated := func(name string, used, cores float64) []record.Warning {
		return []record.Warning{warning.GeneratorSaturated.New(warning.String("name", name), warning.Fraction(used/cores), warning.Cores(cores))}
	}
	for _, name := range slices.Sorted(maps.Keys(u.most)) {
		if cores := u.remoteCPUs[name]; cores > 0 && u.most[name] > clientBusy*cores {
			return saturated(name, u.most[name], cores)
		}
	}
	cores := testbed.UsableCores(e)
	if u.seconds == 0 || cores == 0 {
		return nil
	}
	client, nodes := u.client/u.seconds, u.nodes/u.seconds
	total := client + nodes
	if u.sliced != nil { // the samples also include the time between slices
		total = u.sliced.cores()
	}
	switch {
	case client > clientBusy*cores:
		return saturated("", client, cores)
	case total > machineBusy*cores:
		return []record.Warning{warning.MachineSaturated.New(warning.Fraction(total/cores), warning.Cores(cores))}
	}
	return nil
}
