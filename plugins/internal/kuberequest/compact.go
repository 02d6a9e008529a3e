package kuberequest

import (
	"context"
	"errors"
	"strconv"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
)

// CompactKey is the key that kube-apiservers use to decide which of them compacts.
const CompactKey = "compact_rev_key"

// CompactOn executes one tick of the compaction schedule: see [Requests.Tick].
func (r *Requests) CompactOn(ctx context.Context, key []byte) (compacted bool, err error) {
	target, _, err := r.Tick(ctx, key)
	if target == 0 {
		return false, err
	}
	return r.CompactTo(ctx, target)
}

// Tick elects the session that compacts. Sessions race to advance the key's version. The
// winner's target is the revision that it saw at its previous tick, and the others' is 0.
func (r *Requests) Tick(ctx context.Context, key []byte) (target, current int64, err error) {
	revision := r.compactRevision
	resp, err := r.config.KV.Txn(r.config.Begin(ctx), &pb.TxnRequest{
		Compare: []*pb.Compare{{
			Key: key, Target: pb.Compare_VERSION, Result: pb.Compare_EQUAL, TargetUnion: &pb.Compare_Version{Version: r.compactVersion},
		}},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: key, Value: strconv.AppendInt(nil, revision, 10)}}}},
		Failure: []*pb.RequestOp{{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: key}}}},
	})
	if err := r.config.End(err); err != nil {
		return 0, 0, err
	}
	r.compactRevision = resp.Header.Revision
	if !resp.Succeeded {
		r.compactVersion = found(resp).GetVersion()
		return 0, r.compactRevision, nil
	}
	r.compactVersion++
	return revision, r.compactRevision, nil
}

// CompactTo requests a compaction, and reports whether the server accepted it.
func (r *Requests) CompactTo(ctx context.Context, revision int64) (accepted bool, err error) {
	_, err = r.config.KV.Compact(r.config.Begin(ctx), &pb.CompactionRequest{Revision: revision})
	if errors.Is(rpctypes.Error(err), rpctypes.ErrCompacted) { // another client has compacted further
		return false, r.config.End(nil)
	}
	err = r.config.End(err)
	return err == nil, err
}
