package client

import (
	"context"
	"encoding/json"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// Await waits until a condition holds for the node at endpoint, or ctx ends. It returns
// errors.ErrUnsupported if the driver cannot tell.
func (c *Client) Await(ctx context.Context, setup driver.Setup, until protocol.Condition, endpoint string) error {
	_, err := c.await(ctx, setup, &driverpb.OperateRequest{What: string(until), Endpoint: endpoint})
	return err
}

// AwaitResult is like [Client.Await], for a condition whose arguments and result are JSON documents.
func (c *Client) AwaitResult(ctx context.Context, setup driver.Setup, until protocol.Condition, arguments []byte) ([]byte, error) {
	return c.await(ctx, setup, &driverpb.OperateRequest{What: string(until), ArgumentsJson: arguments})
}

// Leader asks a [driver.LeaderFinder] for the index of the leader's endpoint, which it does not check.
// It returns errors.ErrUnsupported if the driver or its plugin cannot tell.
func (c *Client) Leader(ctx context.Context, setup driver.Setup) (index int, err error) {
	result, err := c.AwaitResult(ctx, setup, protocol.LeaderFound, nil)
	if err == nil {
		err = c.read("leader", result, &index)
	}
	return index, err
}

func (c *Client) await(ctx context.Context, setup driver.Setup, request *driverpb.OperateRequest) (result []byte, err error) {
	request.SetupJson, err = json.Marshal(c.forDriver(setup))
	if err != nil {
		return nil, err
	}
	reply, err := c.rpc.Operate(ctx, request)
	switch {
	case err == nil:
		return reply.GetResultJson(), nil
	case status.Code(err) == codes.Unimplemented:
		return nil, errors.ErrUnsupported
	}
	return nil, c.coordinationError(ctx, request.What, err)
}

// FaultsOver lets a phase with load.Phase.UntilRecovered end.
func (c *Client) FaultsOver(ctx context.Context, phase int) error {
	_, err := ask(ctx, c, "end a phase", c.rpc.End, &driverpb.EndRequest{Phase: int32(phase), Recovered: true})
	return err
}
