package experiment

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/warning"
)

// Shares of the cores that the run may use above which they, and not the store, may be
// what limits the throughput.
const (
	clientBusy  = 0.9  // by the load generator alone
	machineBusy = 0.95 // by everything that belongs to the run
)

// usage adds up the processor time of the seconds that lie in measured phases.
type usage struct {
	apart     bool               // nodes have machines of their own
	away      map[string]float64 // processors of load generators that have, by name
	most      map[string]float64 // which these used in a second, at most
	measuring time.Time          // since when; zero: a warm-up or nothing is on
	seconds   float64
	client    float64
	nodes     float64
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
	if u.measuring.IsZero() || time.Since(u.measuring) < time.Second {
		return
	}
	if _, away := u.away[s.Node]; away {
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
	case s.Node == record.ClientNode: // the others are sampled at the same time
		u.seconds += s.Seconds
	}
	u.client += s.CPUSeconds
}

// warnings reports whether CPU may have limited the throughput.
func (u *usage) warnings(e record.Environment) []record.Warning {
	saturated := func(name string, used, cores float64) []record.Warning {
		return []record.Warning{warning.GeneratorSaturated.New(warning.String("name", name), warning.Fraction(used/cores), warning.Cores(cores))}
	}
	for _, name := range slices.Sorted(maps.Keys(u.most)) {
		if cores := u.away[name]; cores > 0 && u.most[name] > clientBusy*cores {
			return saturated(name, u.most[name], cores)
		}
	}
	cores := usable(e)
	if u.seconds == 0 || cores == 0 {
		return nil
	}
	client, nodes := u.client/u.seconds, u.nodes/u.seconds
	switch {
	case client > clientBusy*cores:
		return saturated("", client, cores)
	case client+nodes > machineBusy*cores:
		return []record.Warning{warning.MachineSaturated.New(warning.Fraction((client+nodes)/cores), warning.Cores(cores))}
	}
	return nil
}

// sampling archives every second what the processes of a run use, from its zero
// to its load's end.
type sampling struct {
	mu   sync.Mutex
	used usage

	stop context.CancelFunc // nil: it has not begun
	done sync.WaitGroup
}

// begin lets sample report until end is called.
func (s *sampling) begin(into NoteWriter, sample func(context.Context, func(record.NodeSecond))) {
	ctx, cancel := context.WithCancel(context.Background())
	s.stop = cancel
	s.done.Go(func() {
		sample(ctx, func(second record.NodeSecond) {
			s.mu.Lock()
			s.used.add(second)
			s.mu.Unlock()
			_ = into.NodeSecond(second) // an archive that takes none says so when the run is finished
		})
	})
}

func (s *sampling) phase(warmup bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.used.phase(warmup)
}

// end ends the sampling, and says what the machine may have limited.
func (s *sampling) end(e record.Environment) []record.Warning {
	if s.stop == nil {
		return nil
	}
	s.stop()
	s.done.Wait()
	return s.used.warnings(e)
}
