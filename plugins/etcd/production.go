package etcd

import (
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/kuberequest"
)

// UseKubernetesRequests makes Get and Watch send the same requests as kube-apiserver.
func (s *session) UseKubernetesRequests() { s.kubernetes = true }

// CompactHistory compacts as kube-apiserver does. An external cluster may serve a real
// kube-apiserver. On such a cluster the sessions therefore coordinate through a key that
// belongs to the run, and Clean removes that key.
func (s *session) CompactHistory(ctx context.Context, prefix []byte) (bool, error) {
	key := kuberequest.CompactKey
	if s.store.setup.External {
		key = s.store.counter(prefix) + ":" + key
	}
	return s.CompactOn(ctx, []byte(key))
}

// Share returns a handle with the session's connection and lease.
func (s *session) Share() (driver.Session, error) {
	handle := newHandle(s.store, s.connection)
	handle.shared = true
	handle.kubernetes = s.kubernetes
	handle.lease = s.lease
	handle.lifetime, handle.leave = context.WithCancel(s.lifetime)
	return handle, nil
}

// Multi sends one transaction that compares each key's create revision. The else branch
// counts how many of the keys to be created already exist. That count shows whether the
// transaction failed on an existing key or on a missing key.
func (s *session) Multi(ctx context.Context, steps []driver.Step) error {
	request := &pb.TxnRequest{Compare: make([]*pb.Compare, len(steps))}
	for i, step := range steps {
		request.Compare[i] = &pb.Compare{
			Key: step.Key, Target: pb.Compare_CREATE, Result: pb.Compare_GREATER, TargetUnion: &pb.Compare_CreateRevision{},
		}
		op := new(pb.RequestOp)
		switch step.Kind {
		case driver.StepCreate:
			request.Compare[i].Result = pb.Compare_EQUAL
			op.Request = &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: step.Key, Value: step.Value}}
			count := &pb.RangeRequest{Key: step.Key, CountOnly: true}
			request.Failure = append(request.Failure, &pb.RequestOp{Request: &pb.RequestOp_RequestRange{RequestRange: count}})
		case driver.StepSet:
			op.Request = &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: step.Key, Value: step.Value, IgnoreLease: true}}
		case driver.StepDelete:
			op.Request = &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: &pb.DeleteRangeRequest{Key: step.Key}}
		default:
			continue
		}
		request.Success = append(request.Success, op)
	}
	if len(request.Success) == 0 {
		// etcd serves a transaction without any request as a serializable read.
		count := &pb.RangeRequest{Key: steps[0].Key, CountOnly: true}
		request.Success = []*pb.RequestOp{{Request: &pb.RequestOp_RequestRange{RequestRange: count}}}
	}
	resp, err := s.commit(ctx, request)
	if err != nil || resp.Succeeded {
		return err
	}
	for _, response := range resp.Responses {
		if response.GetResponseRange().GetCount() > 0 {
			return driver.ErrExists
		}
	}
	return driver.ErrNotFound
}
