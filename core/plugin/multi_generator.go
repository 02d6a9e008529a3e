package plugin

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// Clock reads the process's monotonic clock.
func (s *server) Clock(context.Context, *driverpb.ClockRequest) (*driverpb.ClockReply, error) {
	asked := protocol.ClockNow()
	return protocol.Reading{Asked: asked, Answered: protocol.ClockNow()}.Message(), nil
}

// lead returns the Lead of the run in progress. A call may arrive before its Run request,
// so lead waits for the run.
func (s *server) lead(ctx context.Context) (*engine.Lead, error) {
	select {
	case lead := <-s.led:
		s.led <- lead
		return lead, nil
	case <-ctx.Done():
		return nil, status.FromContextError(ctx.Err()).Err()
	}
}

// Ready replies once the load generator is ready to begin a phase.
func (s *server) Ready(ctx context.Context, request *driverpb.ReadyRequest) (*driverpb.ReadyReply, error) {
	lead, err := s.lead(ctx)
	if err != nil {
		return nil, err
	}
	r := protocol.ReadReadiness(request)
	memory, err := lead.Ready(ctx, r.Phase, r.Memories)
	return &driverpb.ReadyReply{Memory: memory}, coordinationStatus(err)
}

// Begin sets the start time of a phase, and replies when the phase is over.
func (s *server) Begin(ctx context.Context, request *driverpb.BeginRequest) (*driverpb.BeginReply, error) {
	lead, err := s.lead(ctx)
	if err != nil {
		return nil, err
	}
	b := protocol.ReadBeginning(request)
	over, err := lead.Begin(ctx, b.Phase, engine.Start{Zero: protocol.ClockAt(b.Zero), At: b.At})
	return over.Message(), coordinationStatus(err)
}

// End ends a phase early.
func (s *server) End(ctx context.Context, request *driverpb.EndRequest) (*driverpb.EndReply, error) {
	if request.Recovered {
		s.faultsOver(int(request.Phase))
		return &driverpb.EndReply{}, nil
	}
	lead, err := s.lead(ctx)
	if err != nil {
		return nil, err
	}
	return &driverpb.EndReply{}, coordinationStatus(lead.End(int(request.Phase)))
}

// Acknowledged exchanges the times of writes, which watchers need.
func (s *server) Acknowledged(ctx context.Context, request *driverpb.AcknowledgedRequest) (*driverpb.AcknowledgedReply, error) {
	lead, err := s.lead(ctx)
	if err != nil {
		return nil, err
	}
	memory, err := lead.Acknowledged(ctx, protocol.ReadAcknowledgements(request))
	return &driverpb.AcknowledgedReply{Memory: memory}, coordinationStatus(err)
}

// coordinationStatus converts the error of a coordination call into a gRPC status.
func coordinationStatus(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return status.FromContextError(err).Err()
	}
	return status.Error(codes.FailedPrecondition, err.Error())
}
