package plugin

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/clock"
	"github.com/benchctl/benchctl/core/engine"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// Clock reads the process's monotonic clock.
func (s *server) Clock(context.Context, *driverpb.ClockRequest) (*driverpb.ClockReply, error) {
	asked := clock.Now()
	return protocol.Reading{Asked: asked, Answered: clock.Now()}.Message(), nil
}

// lead returns the lead of the run that is under way. A call may overtake the run that it
// is meant for, and waits for it.
func (s *server) lead(ctx context.Context) (*engine.Lead, error) {
	select {
	case lead := <-s.led:
		s.led <- lead
		return lead, nil
	case <-ctx.Done():
		return nil, status.FromContextError(ctx.Err()).Err()
	}
}

// Ready answers once the load generator could begin a phase.
func (s *server) Ready(ctx context.Context, request *driverpb.ReadyRequest) (*driverpb.ReadyReply, error) {
	lead, err := s.lead(ctx)
	if err != nil {
		return nil, err
	}
	r := protocol.ReadReadiness(request)
	memory, err := lead.Ready(ctx, r.Phase, r.Memories)
	return &driverpb.ReadyReply{Memory: memory}, misled(err)
}

// Begin names the start of a phase, and answers when it is over.
func (s *server) Begin(ctx context.Context, request *driverpb.BeginRequest) (*driverpb.BeginReply, error) {
	lead, err := s.lead(ctx)
	if err != nil {
		return nil, err
	}
	b := protocol.ReadBeginning(request)
	over, err := lead.Begin(ctx, b.Phase, engine.Start{Zero: clock.At(b.Zero), At: b.At})
	return over.Message(), misled(err)
}

// End ends a phase.
func (s *server) End(ctx context.Context, request *driverpb.EndRequest) (*driverpb.EndReply, error) {
	lead, err := s.lead(ctx)
	if err != nil {
		return nil, err
	}
	return &driverpb.EndReply{}, misled(lead.End(int(request.Phase)))
}

// Acknowledged passes on when writes were acknowledged that watchers are told of.
func (s *server) Acknowledged(ctx context.Context, request *driverpb.AcknowledgedRequest) (*driverpb.AcknowledgedReply, error) {
	lead, err := s.lead(ctx)
	if err != nil {
		return nil, err
	}
	memory, err := lead.Acknowledged(ctx, protocol.ReadAcknowledgements(request))
	return &driverpb.AcknowledgedReply{Memory: memory}, misled(err)
}

// misled tells why benchctl had no answer from a load generator.
func misled(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return status.FromContextError(err).Err()
	}
	return status.Error(codes.FailedPrecondition, err.Error())
}
