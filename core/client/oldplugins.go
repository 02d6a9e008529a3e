package client

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// errNoClean replaces the error that a legacy plugin returns for the verb CLEAN, which
// such plugins do not know.
var errNoClean = errors.New("the plugin was built with an older SDK and cannot remove keys")

// unsupported finds out which features the plugin does not implement, by trying their
// calls. The calls were added in the order Proceed, Clock, Turn. Clock and a probe of Turn
// have no side effects. Proceed has a side effect during a run, so it is tried only if the
// plugin does not implement Clock. Errors other than Unimplemented are ignored here; the
// call that needs the feature reports them.
func (c *Client) unsupported(ctx context.Context) []protocol.Feature {
	ctx, cancel := context.WithTimeout(ctx, c.grace)
	defer cancel()
	if _, err := c.rpc.Clock(ctx, &driverpb.ClockRequest{}); status.Code(err) != codes.Unimplemented {
		if _, err := c.pairing.Turn(ctx, &driverpb.TurnRequest{Probe: true}); status.Code(err) == codes.Unimplemented {
			return []protocol.Feature{protocol.FeaturePaired}
		}
		return nil
	}
	if _, err := c.rpc.Proceed(ctx, &driverpb.ProceedRequest{}); status.Code(err) != codes.Unimplemented {
		return []protocol.Feature{protocol.FeatureHosts, protocol.FeaturePaired}
	}
	return []protocol.Feature{protocol.FeatureFaults, protocol.FeatureHosts, protocol.FeaturePaired}
}

// description returns the result of the last Describe, or the zero value.
func (c *Client) description() protocol.Description {
	if d := c.described.Load(); d != nil {
		return *d
	}
	return protocol.Description{}
}

// deriveFailures builds the Failure events of the current phase from the phase's samples,
// because a legacy plugin does not send these events. The events have no error texts,
// since samples carry none.
func (i *inspector) deriveFailures() error {
	p := &i.phase
	byOpAndStatus := func(a, b failureKind) int { return cmp.Or(cmp.Compare(a.op, b.op), cmp.Compare(a.status, b.status)) }
	for _, kind := range slices.SortedFunc(maps.Keys(p.failed), byOpAndStatus) {
		if p.named[kind] > 0 {
			continue
		}
		failure := &driverpb.Failure{
			Phase: int32(i.next), Op: int32(kind.op), Status: int32(kind.status),
			Count: p.failed[kind], AtNs: max(p.firstFailed[kind], p.began),
		}
		if err := i.take(&driverpb.RunEvent{Event: &driverpb.RunEvent_Failure{Failure: failure}}); err != nil {
			return err
		}
	}
	return nil
}
