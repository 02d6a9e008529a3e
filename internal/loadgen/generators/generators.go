// Package generators distributes one load over several load generators. Each generator
// runs a subset of the threads, and together they execute the same operations as a single
// generator would. The generators start every phase at the same time, translated to each
// generator's clock, and their samples are merged into one run. During a phase, they
// exchange only the acknowledged writes that watchers need to know about.
package generators

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// Generator is a load generator. *client.Client implements it.
type Generator interface {
	Run(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error
	Clock(ctx context.Context) (protocol.ClockProbe, error)
	Ready(ctx context.Context, r protocol.Readiness) (memory []byte, err error)
	Begin(ctx context.Context, b protocol.Beginning) (protocol.Over, error)
	End(ctx context.Context, phase int) error
	Acknowledged(ctx context.Context, a protocol.Acknowledgements) (memory []byte, err error)
}

// Member is one of several load generators.
type Member struct {
	Name string // used in warnings and errors
	Generator
}

// Load is a load that several load generators execute.
type Load struct {
	Members []Member
	Clocks  func(Clock) // receives the members' clock offset bounds; may be nil
}

// Clock holds the bounds on a member's clock offset throughout a phase.
type Clock struct {
	Member    int
	At        time.Duration          // start or end of the phase, relative to run start
	Ahead     protocol.ClockInterval // offset from the local clock
	Counted   time.Duration          // offset that was applied to the member's timestamps
	RoundTrip time.Duration          // shortest round-trip time to the member so far
}

// Run executes one run, behaving like a single load generator. If ctx is cancelled, it
// delivers the samples measured so far and returns ctx's error. If a member fails, the
// other members are stopped and the sink keeps the samples of all members.
func (l *Load) Run(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
	if why := r.Load.Undivided(); why != "" {
		return errors.New(why)
	}
	if r.Threads < len(l.Members) {
		return fmt.Errorf("%d threads cannot be divided among %d load generators: use more threads, or fewer hosts", r.Threads, len(l.Members))
	}
	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	s := newStreams(running.Done(), l.Members, r, sink)
	var executing errgroup.Group
	for i, part := range protocol.Divide(r.Threads, len(l.Members)) {
		own := r
		own.Part = part
		executing.Go(func() error {
			err := l.Members[i].Run(running, own, &stream{streams: s, member: i})
			if err != nil && running.Err() == nil {
				stop(fmt.Errorf("load generator %s: %w", l.Members[i].Name, err))
			}
			return err
		})
	}
	c := &coordinator{
		Load:    l,
		stages:  r.Load.Stages(),
		threads: r.Threads,
		streams: s,
		clocks:  make([]protocol.ClockComparison, len(l.Members)),
		news:    make([][]protocol.Memory, len(l.Members)),
	}
	if err := c.conduct(running); err != nil && running.Err() == nil {
		// If a member died, its Run call will return a more useful error.
		select {
		case <-running.Done():
		case <-time.After(deathWithin):
			stop(err)
		}
	}
	ended := executing.Wait()
	switch cause := context.Cause(running); {
	case ctx.Err() != nil:
		return ctx.Err()
	case cause != nil:
		return cause
	}
	return ended
}

// deathWithin is how long to wait for a member's exit to be detected.
const deathWithin = 2 * time.Second
