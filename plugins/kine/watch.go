package kine

import (
	"context"
	"errors"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
	"github.com/benchctl/benchctl/plugins/internal/kuberequest"
)

// watchBuffer is the capacity of a watch's event channel.
const watchBuffer = 1024

// Watch opens the same kind of watch as kube-apiserver, starting after the database's
// current revision.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	now, err := s.kv.Range(s.guard.Begin(ctx), s.store.probe())
	if err := s.end(err); err != nil {
		return nil, err
	}
	ctx, cancel := contexts.Within(clientv3.WithRequireLeader(ctx), s.lifetime)

	// clientv3 blocks until the server has created the watch.
	timeout := time.AfterFunc(s.store.setup.Timeout, cancel)
	responses := s.client.Watch(ctx, string(prefix), append(kuberequest.WatchOptions(now.Header.Revision+1), clientv3.WithCreatedNotify())...)
	switch first, open := <-responses; {
	case !timeout.Stop():
		err = driver.ErrTimeout
	case ctx.Err() != nil:
		err = errors.Join(driver.ErrTimeout, ctx.Err())
	case !open:
		err = driver.ErrUnavailable
	case first.Err() != nil:
		err = classify(first.Err())
	}
	if err != nil {
		cancel()
		return nil, err
	}
	events := make(chan driver.WatchEvent, watchBuffer)
	go kuberequest.RequestProgress(ctx, s.client)
	go func(prefix string) {
		defer close(events)
		defer cancel()
		s.forward(ctx, prefix, now.Header.Revision, responses, events)
	}(string(prefix))
	return events, nil
}

// forward sends events to the channel until ctx ends. kine cancels a watch that falls
// behind, so forward reopens the watch after the last revision seen. Revisions that were
// compacted meanwhile are counted as missed.
func (s *session) forward(ctx context.Context, prefix string, seen int64, responses clientv3.WatchChan, events chan<- driver.WatchEvent) {
	missed := 0
	for {
		for response := range responses {
			if response.CompactRevision > seen {
				missed += int(response.CompactRevision - seen - 1)
				seen = response.CompactRevision - 1
			}
			if response.IsProgressNotify() {
				seen = max(seen, response.Header.GetRevision())
			}
			for _, e := range response.Events {
				event := driver.WatchEvent{Type: driver.Changed, Key: string(e.Kv.Key), Value: e.Kv.Value, Missed: missed}
				if e.Type == mvccpb.DELETE {
					event.Type, event.Value = driver.Deleted, nil
				} else if e.IsCreate() {
					event.Type = driver.Created
				}
				missed, seen = 0, e.Kv.ModRevision
				select {
				case events <- event:
				case <-ctx.Done():
					return
				}
			}
		}
		if !contexts.Sleep(ctx, driver.ReconnectPause) {
			return
		}
		responses = s.client.Watch(ctx, prefix, kuberequest.WatchOptions(seen+1)...)
	}
}
