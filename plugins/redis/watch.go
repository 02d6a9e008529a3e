package redis

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

const (
	// keyspace is the prefix of the channel for a key's notifications. The key follows the
	// prefix.
	keyspace = "__keyspace@0__:"
	// watchBuffer is the capacity of a watch's event channel.
	watchBuffer = 1024
)

// Event names in keyspace notifications.
const (
	created = "new" // sent before the "set" event
	set     = "set"
)

// gone lists the events that mean that a key no longer exists.
var gone = map[string]bool{"del": true, "expired": true, "evicted": true}

// publishValues is the script that publishes the current values of keys on a watch's
// channel.
const publishValues = `
for _, key in ipairs(KEYS) do
  local value = redis.call('GET', key)
  if value then redis.call('PUBLISH', ARGV[1], key .. '\n' .. value) end
end
return 0`

// watch assembles watch events. A keyspace notification names the key but carries no
// value, so the watch makes the server publish the value on the same connection. Messages
// arrive in order, so a value reflects all notifications received before it.
type watch struct {
	prefix  string
	channel string                        // channel on which values are published
	pending map[string]*driver.WatchEvent // events that are waiting for their value

	// The following fields queue the keys whose values are to be published. Adding a key
	// must never block, because the replies to the publish requests arrive behind the
	// notifications on the same connection.
	mu     sync.Mutex
	queued []string
	wake   chan struct{}
}

// Watch receives changes and their values on a connection of its own. If that connection
// is lost, the watch ends, because the events missed in the meantime are unknown.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	ctx, cancel := contexts.Within(ctx, s.lifetime)
	w := &watch{
		prefix:  string(prefix),
		channel: s.store.private("watch") + "/" + newID(),
		wake:    make(chan struct{}, 1),
		pending: map[string]*driver.WatchEvent{},
	}
	sub, err := s.store.listen(ctx, w.channel, w.prefix)
	if err != nil {
		cancel()
		return nil, err
	}
	asking := make(chan struct{})
	go func() {
		defer close(asking)
		defer cancel()
		w.requestValues(ctx, sub.conn)
	}()
	events := make(chan driver.WatchEvent, watchBuffer)
	go func() {
		defer func() {
			cancel()
			close(events)
			<-asking // wait before the connection goes back to the pool
			sub.close()
		}()
		for {
			select {
			case <-ctx.Done():
				return
			case <-sub.broken: //nolint:errcheck // the cause of the failure does not matter
				return
			case m := <-sub.messages:
				event := w.handle(m)
				if event == nil {
					continue
				}
				select {
				case events <- *event:
				case <-ctx.Done():
					return
				}
			}
		}
	}()
	return events, nil
}

// requestValues makes the server publish the values of changed keys, in batches.
func (w *watch) requestValues(ctx context.Context, conn rueidis.DedicatedClient) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.wake:
		}
		w.mu.Lock()
		queued := w.queued
		w.queued = nil
		w.mu.Unlock()
		for keys := range slices.Chunk(queued, keysPerScript) {
			if conn.Do(ctx, conn.B().Eval().Script(publishValues).Numkeys(int64(len(keys))).Key(keys...).Arg(w.channel).Build()).Error() != nil {
				return
			}
		}
	}
}

// handle processes a notification or a published value, and returns an event if one is
// complete.
func (w *watch) handle(m rueidis.PubSubMessage) *driver.WatchEvent {
	if m.Pattern == "" { // a published value, because notifications arrive through a pattern
		key, text, _ := strings.Cut(m.Message, "\n")
		event := w.pending[key]
		if event == nil {
			return nil // no event is waiting for this value
		}
		delete(w.pending, key)
		event.Value, _, _ = split([]byte(text))
		return event
	}
	key := m.Channel[len(keyspace):]
	if !strings.HasPrefix(key, w.prefix) || isBookkeeping(key) {
		return nil
	}
	event := w.pending[key]
	switch {
	case gone[m.Message]:
		deleted := &driver.WatchEvent{Type: driver.Deleted, Key: key}
		if event != nil {
			deleted.Missed = event.Missed + 1
			delete(w.pending, key)
		}
		return deleted
	case m.Message == created:
		w.wait(driver.WatchEvent{Type: driver.Created, Key: key, Missed: -1}) // the "set" event that always follows raises Missed to 0
	case m.Message == set && event == nil:
		w.wait(driver.WatchEvent{Type: driver.Changed, Key: key})
	case m.Message == set:
		event.Missed++
		if event.Missed > 0 {
			event.Type = driver.Changed
		}
	}
	return nil
}

// wait records an event as pending and requests its value.
func (w *watch) wait(event driver.WatchEvent) {
	w.pending[event.Key] = &event
	w.mu.Lock()
	w.queued = append(w.queued, event.Key)
	w.mu.Unlock()
	select {
	case w.wake <- struct{}{}:
	default:
	}
}
