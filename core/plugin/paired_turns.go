package plugin

import (
	"context"

	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// Turn lets a paired run take its next step. The call may arrive before its Run request,
// and then waits for the run.
func (s *server) Turn(ctx context.Context, request *driverpb.TurnRequest) (*driverpb.TurnReply, error) {
	if request.Probe {
		return &driverpb.TurnReply{}, nil
	}
	select {
	case turns := <-s.paired:
		s.paired <- turns
		result, err := turns.Take(ctx, protocol.ReadTurn(request))
		return result.Message(), coordinationStatus(err)
	case <-ctx.Done():
		return nil, status.FromContextError(ctx.Err()).Err()
	}
}
