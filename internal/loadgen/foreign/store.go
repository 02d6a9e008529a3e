package foreign

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
)

// store is a store that the driver's process has opened. Each session has its own
// connection.
type store struct {
	driver  *foreign
	setup   *driver.Setup
	version string
	ahead   int           // maximum number of operations per batch
	within  time.Duration // time limit for an operation's response
	own     *connection
	clock   clock
	hop     time.Duration
	closed  bool
	hops    atomic.Int64

	mu    sync.Mutex
	first error // the first failure of the process
	fault func(error)
	tell  func(driver.Incident)
}

var (
	_ driver.Notifier  = (*store)(nil)
	_ driver.Versioner = (*store)(nil)
	_ engine.Distant   = (*store)(nil)
)

// Version returns the server version that the process reported.
func (s *store) Version(context.Context) (string, error) { return s.version, nil }

// Notify sets the function that receives session incidents.
func (s *store) Notify(tell func(driver.Incident)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tell = tell
}

func (s *store) incident(i driver.Incident) {
	s.mu.Lock()
	tell := s.tell
	s.mu.Unlock()
	if tell != nil {
		tell(i)
	}
}

// Hop returns the IPC overhead: the median time of empty round trips to the process,
// measured before the run.
func (s *store) Hop() time.Duration { return s.hop }

// Hops returns the number of round trips so far.
func (s *store) Hops() int64 { return s.hops.Load() }

// OnFault sets the callback that receives the process's first failure. The callback is
// called before the affected operation returns its error.
func (s *store) OnFault(tell func(error)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fault = tell
	if s.first != nil {
		tell(s.first)
	}
}

func (s *store) faulted(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.first != nil {
		return
	}
	s.first = err
	if s.fault != nil {
		s.fault(err)
	}
}

func (s *store) Session(ctx context.Context, number int) (driver.Session, error) {
	c, err := s.connect(ctx, number)
	if err != nil {
		return nil, err
	}
	return &session{store: s, number: number, able: s.driver.description.Capabilities, own: c}, nil
}

// connect opens a session in the process, on a connection of its own.
func (s *store) connect(ctx context.Context, number int) (*connection, error) {
	c, err := dial(ctx, s.driver.address, s)
	if err != nil {
		return nil, err
	}
	if err := c.ask(ctx, question{Ask: "session", Setup: s.setup, Session: &number}, &struct{}{}); err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

func (s *store) Close() error {
	if s.closed {
		return nil
	}
	s.closed = true
	defer s.own.close()
	return s.own.end(s.within)
}

// capabilityClean means that the process implements its own cleanup, so keys do not have
// to be deleted one by one.
const capabilityClean = driver.Capability("clean")

// cleaner is the store of a process with capabilityClean.
type cleaner struct{ *store }

var _ driver.Cleaner = cleaner{}

func (c cleaner) Clean(ctx context.Context, prefix []byte) error {
	return c.own.ask(ctx, question{Ask: "clean", Prefix: string(prefix)}, &struct{}{})
}

const (
	hopsMeasured = 200
	hopsWithin   = 200 * time.Millisecond
)

// measure estimates the IPC round-trip time and the offset of the process's clock.
func (s *store) measure(ctx context.Context) error {
	epoch := time.Now()
	var took []time.Duration
	// These variables bound the offset that converts the process's clock to the time since
	// `epoch`.
	earliest, latest := time.Duration(-1<<63), time.Duration(1<<63-1)
	for len(took) < hopsMeasured && (len(took) == 0 || time.Since(epoch) < hopsWithin) {
		sent := time.Since(epoch)
		r, err := s.own.one(ctx, opNothing, nil, nil, s.within)
		if err != nil {
			return err
		}
		back := time.Since(epoch)
		took = append(took, back-sent)
		earliest = max(earliest, sent-time.Duration(r.start))
		latest = min(latest, back-time.Duration(r.start)-r.latency)
	}
	if earliest > latest {
		return s.own.fail(false, "the driver process's clock does not match this machine's monotonic clock: time operations with the monotonic clock")
	}
	slices.Sort(took)
	s.hop = took[len(took)/2]
	s.clock = clock{epoch, earliest + (latest-earliest)/2}
	return nil
}

// clock converts between our time and the driver's clock, which counts nanoseconds from an
// arbitrary origin. The offset is accurate to half of the shortest round trip, and all
// sessions share it.
type clock struct {
	epoch time.Time
	ahead time.Duration // added to the driver's clock to get the time since `epoch`
}

// time converts a reading of the driver's clock to a time.
func (c clock) time(shown int64) time.Time { return c.epoch.Add(time.Duration(shown) + c.ahead) }

// shows converts a time to a reading of the driver's clock.
func (c clock) shows(at time.Time) int64 { return int64(at.Sub(c.epoch) - c.ahead) }
