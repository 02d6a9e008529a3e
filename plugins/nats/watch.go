package nats

import (
	"context"
	"errors"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// watchBuffer is the capacity of a watch's event channel.
const watchBuffer = 1024

// follow returns a consumer for the changes of the given subjects, starting at the
// revision `from`. If that revision is 0, the consumer starts after the last acknowledged
// write.
func (s *session) follow(ctx context.Context, subjects string, from uint64) (*consumer, error) {
	if from == 0 {
		bucket, err := s.js.Stream(ctx, stream) // served by the leader, so LastSeq is current
		if err != nil {
			return nil, err
		}
		from = bucket.CachedInfo().State.LastSeq + 1
	}
	config := jetstream.ConsumerConfig{FilterSubject: subjects, DeliverPolicy: jetstream.DeliverByStartSequencePolicy, OptStartSeq: from}
	return s.consume(ctx, config)
}

// Watch reports changes of the keys below a prefix. The bucket keeps only the last change
// of each key, so a watch may miss earlier ones.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	below := subject(prefix) + ">"
	var changes *consumer
	err := s.do(ctx, func(ctx context.Context) (err error) {
		changes, err = s.follow(ctx, below, 0)
		return err
	})
	if err != nil {
		return nil, err
	}
	keys, err := s.List(ctx, prefix)
	if err != nil {
		changes.stop()
		return nil, err
	}
	present := map[string]bool{}
	for _, key := range keys {
		present[key] = true
	}
	ctx, cancel := contexts.Within(ctx, s.lifetime)
	events := make(chan driver.WatchEvent, watchBuffer)
	go func() {
		defer close(events)
		defer cancel()
		for ctx.Err() == nil {
			message, err := changes.next(ctx)
			if err != nil {
				changes = s.resume(ctx, below, changes)
				continue
			}
			select {
			case events <- eventOf(message, present):
			case <-ctx.Done():
			}
		}
		changes.stop()
	}()
	return events, nil
}

// resume replaces a broken consumer with one that continues after its last message, on any
// server.
func (s *session) resume(ctx context.Context, subjects string, broken *consumer) *consumer {
	broken.stop()
	for ctx.Err() == nil {
		within, cancel := context.WithTimeout(ctx, s.store.setup.Timeout)
		var next *consumer
		socket, err := s.link.run(within, func(ctx context.Context) (err error) {
			next, err = s.follow(ctx, subjects, broken.last+1)
			return err
		})
		cancel()
		if err == nil {
			return next
		}
		if errors.Is(err, context.DeadlineExceeded) { // fail over here, because a watcher's session has no operation that would time out
			s.link.leave(socket)
		}
		contexts.Sleep(ctx, driver.ReconnectPause)
	}
	return broken
}

// eventOf converts a message to a watch event and updates the set `present`.
func eventOf(message *nats.Msg, present map[string]bool) driver.WatchEvent {
	event := driver.WatchEvent{Type: driver.Changed, Key: keyOf(message.Subject), Value: message.Data}
	switch {
	case !newEntry(0, message.Header, nil).present:
		event.Type, event.Value = driver.Deleted, nil
		delete(present, event.Key)
	case !present[event.Key]:
		event.Type = driver.Created
		present[event.Key] = true
	}
	return event
}
