package client

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// stopTimeout is how long a plugin may take to end a stopped run. It covers the threads'
// one-second grace period and sending the remaining samples.
var stopTimeout = 10 * time.Second // tests shorten it

// stopEvery is the interval at which Stop is repeated, because a Stop that overtakes its
// Run request has no effect.
const stopEvery = 200 * time.Millisecond

// errSilent is the cancellation cause of a run that has stopped sending events.
var errSilent = errors.New("the plugin is silent")

// Run executes one run. When ctx ends, it asks the plugin to stop, receives the
// measurements so far, and returns ctx's error. It also stops a run that takes longer than
// planned, and reports that as a plugin failure. A protocol violation ends the run
// immediately, and the invalid event does not reach the sink.
func (c *Client) Run(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	r, puts, err := replacePut(r)
	if err != nil {
		return err
	}
	r.Setup = c.forDriver(r.Setup)
	request, err := r.Message()
	if err != nil {
		return err
	}
	// The call uses `running`, which outlasts `wanted`, so that the last samples arrive after a stop.
	wanted, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	running, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(wanted, func() { c.stop(running, cancel) })()

	i := c.newInspector(r, sink, func() bool { return wanted.Err() != nil })
	i.puts = puts
	clock := c.runClock(r)
	silence := &watchdog{clock: clock, expire: func() { giveUp(errSilent) }}
	silence.reset(i.timeLimit())
	defer silence.stop()
	ended := func(err error) error {
		switch cause := context.Cause(wanted); {
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(cause, errSilent):
			return Failf(nil, "plugin %s hangs: it sent nothing for %v %s", c.store, i.timeLimit(), i.when())
		case cause != nil:
			return cause
		case !errors.Is(err, io.EOF):
			return c.problem("run", err)
		case !i.finished:
			return Failf(nil, "plugin %s ended the run without reporting a result: report this to the plugin's author", c.store)
		}
		return nil
	}
	stream, err := c.rpc.Run(running, request) // blocks if the plugin does not read the request
	if err != nil {
		return ended(err)
	}
	var held holds
	if r.Hold {
		held.boundaries = 2 * len(i.stages)
	}
	for {
		silence.reset(i.timeLimit())
		began := clock()
		event, err := stream.Recv()
		if err != nil {
			return ended(err)
		}
		silence.stop() // time spent in the sink does not count against the plugin
		waited := clock() - began
		if event.GetHeld() != nil {
			if err := held.take(running, c, event, sink); err != nil {
				return err
			}
			continue
		}
		if err := i.take(event); err != nil {
			return c.blame(err)
		}
		if over := event.GetPhaseEnded(); over != nil && i.stages[over.Phase].Faulty {
			// The sink returns only once the cluster is healthy again.
			if _, err := ask(running, c, "continue the run", c.rpc.Proceed, &driverpb.ProceedRequest{}); err != nil {
				return err
			}
		}
		if what := i.overdue(waited); what != "" {
			giveUp(Failf(nil, "plugin %s hangs in an operation: %s", c.store, what))
		}
	}
}

// stop asks the plugin to end the run, and cancels the call if it does not end in time.
func (c *Client) stop(running context.Context, cancel context.CancelFunc) {
	defer cancel()
	ctx, done := context.WithTimeout(running, stopTimeout)
	defer done()
	again := time.NewTicker(stopEvery)
	defer again.Stop()
	for {
		if _, err := c.rpc.Stop(ctx, &driverpb.StopRequest{}); err != nil {
			return
		}
		select {
		case <-ctx.Done(): // the run has ended, or stopTimeout has passed
			return
		case <-again.C:
		}
	}
}
