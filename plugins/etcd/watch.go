package etcd

import (
	"context"
	"errors"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
	"github.com/benchctl/benchctl/plugins/internal/kuberequest"
)

// watchBuffer is the capacity of a watch's event channel.
const watchBuffer = 1024

// Watch reports every change made after the last write that was acknowledged before the
// call. After a lost connection, the watch resumes from the last revision that it saw.
// Revisions that were compacted meanwhile are counted as missed.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	// The session's node may lag, so get the current revision with a linearizable read.
	now, err := s.kv.Range(s.begin(ctx), &pb.RangeRequest{Key: s.store.probeKey(), CountOnly: true})
	if err := s.end(err); err != nil {
		return nil, err
	}
	ctx, cancel := contexts.Within(ctx, s.lifetime)
	if s.kubernetes {
		ctx = clientv3.WithRequireLeader(ctx)
	}
	responses, err := s.openWatch(ctx, cancel, string(prefix), s.watchOptions(now.Header.Revision+1)...)
	if err != nil {
		cancel()
		return nil, err
	}
	if s.kubernetes {
		go kuberequest.RequestProgress(ctx, s.client)
	}
	events := make(chan driver.WatchEvent, watchBuffer)
	go func() {
		defer close(events)
		defer cancel()
		s.forward(ctx, string(prefix), now.Header.Revision, responses, events)
	}()
	return events, nil
}

// watchOptions returns the options of a prefix watch that starts at a revision.
func (s *session) watchOptions(revision int64) []clientv3.OpOption {
	if s.kubernetes {
		return kuberequest.WatchOptions(revision)
	}
	return []clientv3.OpOption{clientv3.WithPrefix(), clientv3.WithRev(revision)}
}

// openWatch returns a watch once the server has created it. clientv3 blocks until then, so
// a timeout has to cancel the watch's context.
func (s *session) openWatch(ctx context.Context, cancel context.CancelFunc, key string, options ...clientv3.OpOption) (clientv3.WatchChan, error) {
	moves := s.connection.moves.Load()
	timeout := time.AfterFunc(s.store.setup.Timeout, cancel)
	responses := s.client.Watch(ctx, key, append(options, clientv3.WithCreatedNotify())...)
	first, open := <-responses
	switch {
	case !timeout.Stop():
		s.connection.move(moves)
		return nil, driver.ErrTimeout
	case ctx.Err() != nil:
		return nil, errors.Join(driver.ErrTimeout, ctx.Err())
	case !open:
		return nil, driver.ErrUnavailable
	case first.Err() != nil:
		return nil, classify(first.Err())
	}
	return responses, nil
}

// forward sends events to the channel until ctx is cancelled, reopening the watch whenever
// it ends.
func (s *session) forward(ctx context.Context, prefix string, seen int64, responses clientv3.WatchChan, events chan<- driver.WatchEvent) {
	missed := 0
	for {
		for response := range responses {
			if response.CompactRevision > 0 {
				missed += int(response.CompactRevision - seen - 1)
				seen = response.CompactRevision - 1
				break
			}
			for _, e := range response.Events {
				event := driver.WatchEvent{Type: kindOf(e), Key: string(e.Kv.Key), Value: e.Kv.Value, Missed: missed}
				missed, seen = 0, e.Kv.ModRevision
				select {
				case events <- event:
				case <-ctx.Done():
					return
				}
			}
			seen = max(seen, response.Header.GetRevision())
		}
		if s.kubernetes && ctx.Err() == nil {
			time.Sleep(retryPause) // a node without a leader rejects the watch at once
		}
		if ctx.Err() != nil {
			return
		}
		responses = s.client.Watch(ctx, prefix, s.watchOptions(seen+1)...)
	}
}

func kindOf(e *clientv3.Event) driver.WatchType {
	switch {
	case e.Type == mvccpb.DELETE:
		return driver.Deleted
	case e.IsCreate():
		return driver.Created
	}
	return driver.Changed
}
