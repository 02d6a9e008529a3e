package client

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// inspectWithin exceeds the sum of the plugin's own timeouts for an inspection.
const inspectWithin = 200 * time.Second

// Inspect examines an existing cluster without changing it. It fails if the store cannot be
// opened. If `otherData` is set, the plugin also looks for the data of other clients.
func (c *Client) Inspect(ctx context.Context, setup driver.Setup, otherData bool) (protocol.Inspection, error) {
	found, err := c.inspect(ctx, setup, otherData)
	if err != nil {
		err = c.nameOtherStore(ctx, setup, setup.Endpoints, err)
	}
	return found, err
}

// nameOtherStore returns the error with which the driver failed to use some endpoints, or a
// better one if another store answers there.
func (c *Client) nameOtherStore(ctx context.Context, setup driver.Setup, endpoints []string, failure error) error {
	// From a remote load generator, the same address may lead to another server.
	if !setup.External || len(setup.Hosts) > 0 || errors.Is(failure, ErrPlugin) {
		return failure
	}
	return explainWrongStore(ctx, c.store, endpoints, failure)
}

func (c *Client) inspect(ctx context.Context, setup driver.Setup, otherData bool) (found protocol.Inspection, err error) {
	request := &driverpb.InspectRequest{OtherData: otherData}
	if request.SetupJson, err = json.Marshal(c.forDriver(setup)); err != nil {
		return found, err
	}
	ctx, cancel := context.WithTimeout(ctx, inspectWithin)
	defer cancel()
	reply, err := ask(ctx, c, "inspect the cluster", c.inspection.Inspect, request)
	if err != nil {
		return found, err
	}
	if err := c.read("inspection", reply.InspectionJson, &found); err != nil {
		return found, err
	}
	if len(found.Members) > protocol.MaxNodes {
		return protocol.Inspection{}, Failf(nil, "plugin %s reports %d members: the limit is %d", c.store, len(found.Members), protocol.MaxNodes)
	}
	if maxIDs := 2 * protocol.MaxNodes; len(found.ClusterIDs) > maxIDs {
		return protocol.Inspection{}, Failf(nil, "plugin %s reports %d cluster IDs: the limit is %d", c.store, len(found.ClusterIDs), maxIDs)
	}
	for _, text := range []*string{&found.MembersError, &found.OtherDataError, &found.SpaceError} {
		*text = protocol.Line(*text)
	}
	if found.Connections != nil {
		found.Connections.Setting = protocol.Line(found.Connections.Setting)
	}
	for i, hazard := range found.Hazards {
		if !slices.Contains(driver.HazardKinds, hazard.Kind) {
			return protocol.Inspection{}, Failf(nil, "plugin %s reports the unknown hazard %.60q", c.store, hazard.Kind)
		}
		found.Hazards[i].Reason = protocol.Line(hazard.Reason)
	}
	for i := range found.Members {
		found.Members[i].Name = protocol.Line(found.Members[i].Name)
	}
	return found, nil
}
