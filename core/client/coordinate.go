package client

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/clock"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// What follows leads a load generator that is one of several. The calls wait for as long as
// the run lasts, whose limits hold for them too.

// Clock asks for the time of the plugin's clock.
func (c *Client) Clock(ctx context.Context) (clock.Probe, error) {
	p := clock.Probe{Sent: clock.Now()}
	reply, err := c.rpc.Clock(ctx, &driverpb.ClockRequest{})
	p.Received = clock.Now()
	if status.Code(err) == codes.Unimplemented {
		return p, Failf(err, "plugin %s cannot be one of several load generators: build it with the SDK of this benchctl", c.store)
	}
	if err != nil {
		return p, c.astray(ctx, "tell its time", err)
	}
	reading := protocol.ReadReading(reply)
	p.Asked, p.Answered = reading.Asked, reading.Answered
	if p.Answered < p.Asked || p.RoundTrip() < 0 {
		return p, Failf(nil, "plugin %s tells times that cannot be: it was asked at %v and answered at %v, and both took %v", c.store, p.Asked, p.Answered, p.Received-p.Sent)
	}
	return p, nil
}

// Ready waits until the load generator could begin a phase, and returns what its threads
// remember of those before.
func (c *Client) Ready(ctx context.Context, r protocol.Readiness) ([]byte, error) {
	reply, err := c.rpc.Ready(ctx, r.Message())
	if err != nil {
		return nil, c.astray(ctx, "prepare a phase", err)
	}
	return reply.Memory, nil
}

// Begin names the start of a phase, and waits until it is over.
func (c *Client) Begin(ctx context.Context, b protocol.Beginning) (protocol.Over, error) {
	reply, err := c.rpc.Begin(ctx, b.Message())
	if err != nil {
		return protocol.Over{}, c.astray(ctx, "begin a phase", err)
	}
	return protocol.ReadOver(reply), nil
}

// End ends a phase before its time.
func (c *Client) End(ctx context.Context, phase int) error {
	if _, err := c.rpc.End(ctx, &driverpb.EndRequest{Phase: int32(phase)}); err != nil {
		return c.astray(ctx, "end a phase", err)
	}
	return nil
}

// Acknowledged passes on when other load generators' writes were acknowledged, and returns what
// this one has to tell of its own.
func (c *Client) Acknowledged(ctx context.Context, a protocol.Acknowledgements) ([]byte, error) {
	reply, err := c.rpc.Acknowledged(ctx, a.Message())
	if status.Code(err) == codes.Unimplemented {
		return nil, Failf(err, "plugin %s cannot have watchers where it is one of several load generators: build it with the SDK of this benchctl", c.store)
	}
	if err != nil {
		return nil, c.astray(ctx, "tell what was acknowledged", err)
	}
	return reply.Memory, nil
}

// astray says why a load generator could not be led.
func (c *Client) astray(ctx context.Context, what string, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return c.problem(what, err)
}
