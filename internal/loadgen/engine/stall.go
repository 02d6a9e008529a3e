package engine

import (
	"cmp"
	"math/bits"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// A stall is a period of at least [stallMinDuration] in which no operation ended. A stall
// of the store must also last at least [stallFactor] times the median latency, so that
// slow operations do not count as stalls. Time is divided into steps of [stallStep].
const (
	stallMinDuration = time.Second
	stallFactor      = 10
	stallStep        = 10 * time.Millisecond
	stallMaxSteps    = 1 << 23 // most steps tracked, about 23 hours
)

// A CPU quota suspends the load generator briefly but often. Such stalls count from
// [briefStall] on, if together they take [briefStallsTotal] and 1 % of the phase, which is
// enough to move the p99 of an open loop.
const (
	briefStall       = 50 * time.Millisecond
	briefStallsTotal = 200 * time.Millisecond
)

// stallTracker detects stalls in a phase. It uses the samples, and also late wake-ups of
// the encoder, which show that the whole process was suspended. It adds no work to the
// threads. Only the encoder's goroutine uses it.
type stallTracker struct {
	zero      time.Time     // the run start
	began     time.Duration // the phase start
	ended     []uint64      // a bit for each step in which an operation ended
	due       []uint64      // a bit for each step in which an operation was due or in flight
	latencies [65]int64     // histogram by the bit length of the latency
	looked    time.Duration // time of the encoder's last poll
	late      []gap         // periods in which the encoder overslept
	hold      time.Duration // of a lock, for which all other threads may wait

	expectsStalls bool // faults are injected, or the threads wait for the locks of dead holders

	clock *protocol.Stopwatch // in a paired run, used instead of the field `zero`; otherwise nil
}

// at returns the current time on the run's clock.
func (s *stallTracker) at(now time.Time) time.Duration {
	if s.clock != nil {
		return s.clock.Elapsed()
	}
	return now.Sub(s.zero)
}

// gap is a period, relative to the run start.
type gap struct{ from, until time.Duration }

func (g gap) long() time.Duration { return g.until - g.from }

func newStallTracker(zero time.Time, began time.Duration) *stallTracker {
	return &stallTracker{zero: zero, began: began, looked: began}
}

// look records that the encoder has polled the rings. The argument `slept` is how long the
// encoder intended to sleep before this poll.
func (s *stallTracker) look(now, slept time.Duration) {
	if g := (gap{s.looked, now}); g.long() >= briefStall+slept {
		s.late = append(s.late, g)
	}
	s.looked = now
}

func (s *stallTracker) observe(samples []sample.Sample) {
	for i := range samples {
		o := &samples[i]
		s.latencies[bits.Len64(uint64(o.Latency))]++
		from, to := s.step(o.Intended), s.step(o.End())
		if to >= stallMaxSteps {
			continue
		}
		for to/64 >= len(s.ended) {
			s.ended, s.due = append(s.ended, 0), append(s.due, 0)
		}
		s.ended[to/64] |= 1 << (to % 64)
		for ; from <= to; from++ {
			s.due[from/64] |= 1 << (from % 64)
		}
	}
}

// step returns the index of the step that contains a time since the run start.
func (s *stallTracker) step(at int64) int {
	return max(0, int((time.Duration(at)-s.began)/stallStep))
}

// median returns the median latency, rounded up to a power of two.
func (s *stallTracker) median() time.Duration { return s.percentile(50) }

// tail returns the 99th percentile of the latency, rounded down to a power of two.
func (s *stallTracker) tail() time.Duration { return s.percentile(99) / 2 }

// percentile returns a percentile of the latency, rounded up to a power of two.
func (s *stallTracker) percentile(percent int64) time.Duration {
	var all, below int64
	for _, n := range s.latencies {
		all += n
	}
	for length, n := range s.latencies {
		below += n
		if 100*below >= percent*all {
			return 1 << min(length, 62)
		}
	}
	return 0
}

// find returns the stalls of the load generator, and those of the store or the network.
func (s *stallTracker) find() (client, store []gap) {
	minLength := max(stallMinDuration, stallFactor*s.median()) + s.hold
	if len(s.late) > 0 {
		idle := s.runs(func(word int) uint64 { return ^s.ended[word] }, briefStall)
		client = slices.DeleteFunc(idle, func(g gap) bool { return s.overslept(g) <= g.long()/2 })
	}
	for _, g := range s.runs(func(word int) uint64 { return s.due[word] &^ s.ended[word] }, minLength) {
		if !slices.ContainsFunc(client, func(c gap) bool { return c.from <= g.from && g.until <= c.until }) {
			store = append(store, g)
		}
	}
	return client, store
}

// overslept returns for how much of a period the encoder overslept.
func (s *stallTracker) overslept(g gap) (total time.Duration) {
	i, _ := slices.BinarySearchFunc(s.late, g.from, func(late gap, from time.Duration) int { return cmp.Compare(late.until, from) })
	for ; i < len(s.late) && s.late[i].from < g.until; i++ {
		total += min(s.late[i].until, g.until) - max(s.late[i].from, g.from)
	}
	return total
}

// runs returns the periods in which every step has its bit set. It omits periods shorter
// than `minLength`.
func (s *stallTracker) runs(bit func(word int) uint64, minLength time.Duration) (gaps []gap) {
	from := -1
	for step := range 64*len(s.ended) + 1 {
		if step < 64*len(s.ended) && bit(step/64)>>(step%64)&1 == 1 {
			if from < 0 {
				from = step
			}
			continue
		}
		g := gap{s.began + time.Duration(max(from, 0))*stallStep, s.began + time.Duration(step)*stallStep}
		if from >= 0 && g.long() >= minLength {
			gaps = append(gaps, g)
		}
		from = -1
	}
	return gaps
}

// warnings reports the stalls of a phase, which ended at the given time.
func (s *stallTracker) warnings(phase string, ended time.Duration) (warnings []record.Warning) {
	client, store := s.find()
	var total time.Duration
	for _, g := range client {
		total += g.long()
	}
	if total >= briefStallsTotal && (total >= (ended-s.began)/100 || longest(client).long() >= stallMinDuration) {
		g := longest(client)
		warnings = append(warnings, warning.GeneratorStalled.New(
			warning.Phase(phase), warning.Duration("duration_ns", g.long()), warning.Duration("at_ns", g.from),
			warning.Int("stalls", len(client)).If(len(client) > 1), warning.Fraction(float64(total)/float64(max(ended-s.began, total)))))
	}
	if len(store) > 0 && !s.expectsStalls {
		g := longest(store)
		warnings = append(warnings, warning.StoreStalled.New(warning.Phase(phase), warning.Duration("duration_ns", g.long()), warning.Duration("at_ns", g.from),
			warning.Int("stalls", len(store)).If(len(store) > 1)))
	}
	return warnings
}

func longest(gaps []gap) gap {
	return slices.MaxFunc(gaps, func(a, b gap) int { return cmp.Compare(a.long(), b.long()) })
}
