package monitor

import (
	"context"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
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
	sliced     *SlicedCPU // nil unless the run is paired
	readBytes  int64      // by the nodes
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

// Sampling follows the resource usage of a run's processes every second, from the run
// start until the load ends.
type Sampling struct {
	mu   sync.Mutex
	used usage

	stop context.CancelFunc // nil before Begin
	done sync.WaitGroup
}

// SetHosts says whether the nodes run on other machines, and how many CPUs each remote load generator
// has. Call it before [Sampling.Begin].
func (s *Sampling) SetHosts(nodesApart bool, remoteCPUs map[string]float64) {
	s.used.apart = nodesApart
	s.used.remoteCPUs = remoteCPUs
}

// Begin runs the function `sample` in the background until [Sampling.End] is called, and passes each
// sample on to `report`.
func (s *Sampling) Begin(sample func(context.Context, func(record.NodeSecond)), report func(record.NodeSecond)) {
	ctx, cancel := context.WithCancel(context.Background())
	s.stop = cancel
	s.done.Go(func() {
		sample(ctx, func(second record.NodeSecond) {
			s.mu.Lock()
			s.used.add(second)
			s.mu.Unlock()
			report(second)
		})
	})
}

// Phase notes the start of a phase. The samples of a warm-up cause no warnings.
func (s *Sampling) Phase(warmup bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.used.phase(warmup)
}

// End stops sampling and returns any warnings about resource usage. `sliced` is nil unless
// the run is paired.
func (s *Sampling) End(e record.Environment, sliced *SlicedCPU) []record.Warning {
	if s.stop == nil {
		return nil
	}
	s.stop()
	s.done.Wait()
	s.used.sliced = sliced
	return s.used.warnings(e)
}
