package client

import (
	"context"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// The calls in this file coordinate a load generator with the others in its run. They have
// no timeouts of their own, because the run's time limits cover them.

// Clock reads the plugin's monotonic clock, to estimate its offset.
func (c *Client) Clock(ctx context.Context) (protocol.ClockProbe, error) {
	p := protocol.ClockProbe{Sent: protocol.ClockNow()}
	reply, err := c.rpc.Clock(ctx, &driverpb.ClockRequest{})
	p.Received = protocol.ClockNow()
	if err != nil {
		return p, c.coordinationError(ctx, "report its clock", err)
	}
	reading := protocol.ReadReading(reply)
	p.Asked, p.Answered = reading.Asked, reading.Answered
	if p.Answered < p.Asked || p.RoundTrip() < 0 {
		return p, Failf(nil, "plugin %s reported impossible timestamps: request received at %v and answered at %v, in a round trip of %v",
			c.store, p.Asked, p.Answered, p.Received-p.Sent)
	}
	return p, nil
}

// Ready waits until the load generator is ready to begin a phase, and returns its
// verification state from the earlier phases.
func (c *Client) Ready(ctx context.Context, r protocol.Readiness) ([]byte, error) {
	reply, err := c.rpc.Ready(ctx, r.Message())
	if err != nil {
		return nil, c.coordinationError(ctx, "prepare a phase", err)
	}
	return reply.Memory, nil
}

// Begin sets the start time of a phase, and waits until the phase is over.
func (c *Client) Begin(ctx context.Context, b protocol.Beginning) (protocol.Over, error) {
	reply, err := c.rpc.Begin(ctx, b.Message())
	if err != nil {
		return protocol.Over{}, c.coordinationError(ctx, "begin a phase", err)
	}
	return protocol.ReadOver(reply), nil
}

// End ends a phase early.
func (c *Client) End(ctx context.Context, phase int) error {
	if _, err := c.rpc.End(ctx, &driverpb.EndRequest{Phase: int32(phase)}); err != nil {
		return c.coordinationError(ctx, "end a phase", err)
	}
	return nil
}

// Acknowledged sends this load generator the times at which the other generators' writes
// were acknowledged. It returns the corresponding times for this generator's own writes.
func (c *Client) Acknowledged(ctx context.Context, a protocol.Acknowledgements) ([]byte, error) {
	reply, err := c.rpc.Acknowledged(ctx, a.Message())
	if err != nil {
		return nil, c.coordinationError(ctx, "report its acknowledged writes", err)
	}
	return reply.Memory, nil
}

// coordinationError converts the error of a coordination call.
func (c *Client) coordinationError(ctx context.Context, what string, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return c.problem(what, err)
}
