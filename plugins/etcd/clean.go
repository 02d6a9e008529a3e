package etcd

import (
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// cleanBatchSize limits the keys deleted per request, because a delete blocks all other
// writes on the servers.
const cleanBatchSize = 5000

// Clean deletes the keys below prefix and their sequence counters.
func (s *store) Clean(ctx context.Context, prefix []byte) error {
	client, err := s.connect(ctx, 0)
	if err != nil {
		return s.explain(err)
	}
	defer client.Close()
	for _, first := range []string{string(prefix), s.counter(prefix)} {
		for {
			found, err := client.Get(ctx, first, clientv3.WithPrefix(), clientv3.WithKeysOnly(), clientv3.WithLimit(cleanBatchSize))
			if err != nil {
				return s.explain(err)
			}
			if len(found.Kvs) == 0 {
				break
			}
			last := string(found.Kvs[len(found.Kvs)-1].Key)
			if _, err := client.Delete(ctx, first, clientv3.WithRange(last+"\x00")); err != nil {
				return s.explain(err)
			}
		}
	}
	return nil
}
