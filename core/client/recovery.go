package client

import (
	"context"
	"encoding/json"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// Await waits until a condition holds for the node at endpoint, or ctx ends. It returns
// errors.ErrUnsupported if the driver cannot tell.
func (c *Client) Await(ctx context.Context, setup driver.Setup, until protocol.Condition, endpoint string) error {
	setupJSON, err := json.Marshal(setup)
	if err != nil {
		return err
	}
	_, err = c.rpc.Operate(ctx, &driverpb.OperateRequest{SetupJson: setupJSON, What: string(until), Endpoint: endpoint})
	switch {
	case err == nil:
		return nil
	case status.Code(err) == codes.Unimplemented:
		return errors.ErrUnsupported
	}
	return c.coordinationError(ctx, string(until), err)
}

// FaultsOver lets a phase with load.Phase.UntilRecovered end.
func (c *Client) FaultsOver(ctx context.Context, phase int) error {
	_, err := ask(ctx, c, "end a phase", c.rpc.End, &driverpb.EndRequest{Phase: int32(phase), Recovered: true})
	return err
}
