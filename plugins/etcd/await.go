package etcd

import (
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// retryPause is the pause between attempts of a request that is retried.
const retryPause = driver.ReconnectPause

// AwaitPresent waits until a key is put.
func (s *session) AwaitPresent(ctx context.Context, key []byte) error {
	return s.await(ctx, key, true, clientv3.WithFilterDelete())
}

// AwaitAbsent waits until a key is deleted.
func (s *session) AwaitAbsent(ctx context.Context, key []byte) error {
	return s.await(ctx, key, false, clientv3.WithFilterPut())
}

// await opens a watch first and then reads the key, so that no change is missed in
// between. Reading first and watching from that revision would be slower: any write in
// between puts the watch in etcd's "unsynced" group, which etcd serves only every 100 ms.
func (s *session) await(ctx context.Context, key []byte, present bool, filter clientv3.OpOption) error {
	watching, cancel := contexts.Within(ctx, s.lifetime)
	defer cancel()
	for watching.Err() == nil {
		seen, err := s.watchOnce(watching, key, present, filter)
		switch class := driver.Classify(err); {
		case seen:
			return nil
		case err == nil, ctx.Err() != nil, class == driver.Unavailable, class == driver.Timeout:
		default:
			return err
		}
		contexts.Sleep(watching, retryPause)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return driver.ErrUnavailable // the session has ended
}

// watchOnce reports whether the key reached the wanted state before the watch ended. The
// watch survives a failover, but may end for other reasons, such as compaction.
func (s *session) watchOnce(ctx context.Context, key []byte, present bool, filter clientv3.OpOption) (bool, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	responses, err := s.openWatch(ctx, cancel, string(key), filter)
	if err != nil {
		return false, err
	}
	s.get.Key = key
	resp, err := s.kv.Range(s.begin(ctx), &s.get)
	if err := s.end(err); err != nil {
		return false, err
	}
	if (len(resp.Kvs) > 0) == present {
		return true, nil
	}
	for response := range responses {
		if len(response.Events) > 0 {
			return true, nil
		}
	}
	return false, nil
}
