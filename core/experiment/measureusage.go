package experiment

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/hardware"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// CPU usage thresholds, as fractions of the available cores. If usage exceeds a threshold,
// the CPU rather than the store may be limiting throughput.
const (
	clientBusy  = hardware.GeneratorBusy // used by the load generator alone
	machineBusy = 0.95                   // used by all processes of the run
)

// manyReadBytes is more than nodes read from disk if their data is in the page cache.
const manyReadBytes = 8 << 20

// usage sums the CPU time and the disk reads of measured phases.
type usage struct {
	apart      bool               // the nodes run on other machines
	remoteCPUs map[string]float64 // CPUs available to each remote load generator
	most       map[string]float64 // peak CPU usage of each remote load generator
	measuring  time.Time          // when measuring began; zero during a warm-up and before the first phase
	seconds    float64
	client     float64
	nodes      float64
	sliced     *slicedCPU // nil unless the run is paired
	readBytes  int64      // by the nodes
}

// slicedCPU sums the CPU time that a paired run's plugin and local nodes use within its slices.
type slicedCPU struct {
	mu      sync.Mutex
	seconds float64
	wall    time.Duration
}

func (s *slicedCPU) add(seconds float64, wall time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seconds, s.wall = s.seconds+seconds, s.wall+wall
}

// cores returns the mean number of busy cores, or 0 if the slices were too short to tell.
func (s *slicedCPU) cores() float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.wall < disturbedLeast {
		return 0
	}
	return s.seconds / s.wall.Seconds()
}

func (u *usage) phase(warmup bool) {
	switch {
	case warmup:
		u.measuring = time.Time{}
	case u.measuring.IsZero():
		u.measuring = time.Now()
	}
}

func (u *usage) add(s record.NodeSecond) {
	if u.measuring.IsZero() {
		return
	}
	if !record.IsClient(s.Node) {
		u.readBytes += s.ReadBytes
	}
	if time.Since(u.measuring) < time.Second {
		return
	}
	if _, isRemote := u.remoteCPUs[s.Node]; isRemote {
		if u.most == nil {
			u.most = map[string]float64{}
		}
		u.most[s.Node] = max(u.most[s.Node], s.CPUSeconds/max(s.Seconds, 1))
		return
	}
	switch {
	case !record.IsClient(s.Node):
		if !u.apart {
			u.nodes += s.CPUSeconds
		}
		return
	case s.Node == record.ClientNode: // count the time only once, because other load generators cover the same seconds
		u.seconds += s.Seconds
	}
	u.client += s.CPUSeconds
}

// warnings reports whether CPU or disk reads may have affected the results.
func (u *usage) warnings(e record.Environment) []record.Warning {
	warnings := u.saturation(e)
	if u.readBytes > manyReadBytes {
		warnings = append(warnings, warning.DiskReads.New(warning.Size("bytes", u.readBytes)))
	}
	return warnings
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
	cores := usable(e)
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

// sampling archives the resource usage of a run's processes every second, from the run
// start until the load ends.
type sampling struct {
	mu   sync.Mutex
	used usage

	stop context.CancelFunc // nil before begin
	done sync.WaitGroup
}

// begin runs the function `sample` in the background until [sampling.end] is called.
func (s *sampling) begin(into NoteWriter, sample func(context.Context, func(record.NodeSecond))) {
	ctx, cancel := context.WithCancel(context.Background())
	s.stop = cancel
	s.done.Go(func() {
		sample(ctx, func(second record.NodeSecond) {
			s.mu.Lock()
			s.used.add(second)
			s.mu.Unlock()
			_ = into.NodeSecond(second) // Finish reports any error: see RunWriter
		})
	})
}

func (s *sampling) phase(warmup bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.used.phase(warmup)
}

// end stops sampling and returns any warnings about resource usage. `sliced` is nil unless
// the run is paired.
func (s *sampling) end(e record.Environment, sliced *slicedCPU) []record.Warning {
	if s.stop == nil {
		return nil
	}
	s.stop()
	s.done.Wait()
	s.used.sliced = sliced
	return s.used.warnings(e)
}
