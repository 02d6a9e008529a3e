package etcd

import (
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

// CheckAccess rejects a cluster that is out of space. Open accepts it, so that Clean can
// still delete keys.
func (s *store) CheckAccess(ctx context.Context) error {
	client, err := s.connect(ctx, 0)
	if err != nil {
		return simplify(err)
	}
	defer client.Close()
	if _, err := pb.NewKVClient(client.ActiveConnection()).Txn(ctx, s.noopWrite()); err != nil {
		return s.explain(err)
	}
	return nil
}
