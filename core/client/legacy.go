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

// errNoClean replaces the answer of a legacy plugin to the verb CLEAN, which it does not know.
var errNoClean = errors.New("the plugin was built with an older SDK and cannot remove keys")

// unsupported probes which features the plugin does not implement. Clock has no side
// effects, and neither does a probe of Turn, the newest call. Proceed has a side effect
// during a run, so it is tried only on a plugin without Clock, which was added later.
// Other errors are left to the call that needs the feature.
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

// deriveFailures makes the Failure events of the current phase from its samples,
// for a legacy plugin, which sends none. The samples have no error texts.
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
