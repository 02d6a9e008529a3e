package plugin

import (
	"context"
	"encoding/json"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// Locate returns where the nodes publish their metrics.
func (s *server) Locate(ctx context.Context, request *driverpb.LocateRequest) (*driverpb.LocateReply, error) {
	p, ok := s.driver.(driver.MetricsProvider)
	if !ok {
		return nil, status.Error(codes.Unimplemented, "the plugin knows no server metrics")
	}
	setup, places, err := s.placed(request.SetupJson, request.PlacesJson)
	if err != nil {
		return nil, err
	}
	metrics, err := p.ServerMetrics(ctx, setup, places)
	if err != nil {
		return nil, failure(codes.FailedPrecondition, err)
	}
	reply := &driverpb.LocateReply{}
	reply.MetricsJson, err = json.Marshal(metrics)
	return reply, err
}
