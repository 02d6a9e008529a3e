package client

import (
	"context"
	"encoding/json"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// ServerMetrics asks where the nodes publish their metrics. Call it only if the plugin's
// description has ServerMetrics set.
func (c *Client) ServerMetrics(ctx context.Context, setup driver.Setup, places []driver.Place) (metrics driver.ServerMetrics, err error) {
	request := &driverpb.LocateRequest{}
	if request.SetupJson, err = json.Marshal(c.forDriver(setup)); err != nil {
		return metrics, err
	}
	if request.PlacesJson, err = json.Marshal(places); err != nil {
		return metrics, err
	}
	reply, err := ask(ctx, c, "locate the server metrics", c.metrics.Locate, request)
	if err != nil {
		return metrics, err
	}
	err = c.read("description of the server metrics", reply.MetricsJson, &metrics)
	return metrics, err
}

// holds validates the Held events of a run. Each event must refer to a later phase start
// or phase end than the previous event.
type holds struct {
	boundaries int // number of phase starts and ends; 0 if the run did not ask for holds
	next       int // the earliest boundary at which the plugin may wait; phase i starts at 2*i and ends at 2*i+1
}

// take passes a Held event to the sink, and then lets the run continue.
func (h *holds) take(ctx context.Context, c *Client, event *driverpb.RunEvent, sink protocol.Sink) error {
	held := event.GetHeld()
	boundary := 2 * int(held.Phase)
	if held.End {
		boundary++
	}
	if boundary < h.next || boundary >= h.boundaries {
		return Failf(nil, "plugin %s unexpectedly waits at phase %d: report this to the plugin's author", c.store, held.Phase)
	}
	h.next = boundary + 1
	if err := protocol.Hand(event, sink); err != nil {
		return err
	}
	_, err := ask(ctx, c, "continue the run", c.rpc.Proceed, &driverpb.ProceedRequest{})
	return err
}
