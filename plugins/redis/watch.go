package redis

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	// keyspace is what the name of a key stands behind in the channel that tells of it.
	keyspace = "__keyspace@0__:"
	// buffer is how many changes may wait for their reader.
	buffer = 1024
)

// The words in which Redis tells of keys.
const (
	created = "new" // comes before set
	set     = "set"
)

// gone are its words for a key that is no longer there.
var gone = map[string]bool{"del": true, "expired": true, "evicted": true}

// tell publishes what keys have become, in the channel of a watch.
const tell = `
for _, key in ipairs(KEYS) do
  local value = redis.call('GET', key)
  if value then redis.call('PUBLISH', ARGV[1], key .. '\n' .. value) end
end
return 0`

// watch puts events together. Redis tells which key has changed, without the value,
// and that only once: so the server is asked to tell the value in the same channel as
// the changes. Those that came before it have led to it.
type watch struct {
	prefix  string
	channel string                        // in which values are told
	pending map[string]*driver.WatchEvent // changes that wait for it

	// The keys whose values are to be published. Adding one must never block: the replies
	// to those requests arrive on the same connection as the notifications, behind them.
	mu    sync.Mutex
	asked []string
	wake  chan struct{}
}

// Watch receives changes and their values on a connection of its own. If that is lost
// the watch ends, because the events in between are unknown.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	ctx, cancel := s.whileLiving(ctx)
	w := &watch{prefix: string(prefix), channel: s.store.private("watch") + "/" + newID(), wake: make(chan struct{}, 1), pending: map[string]*driver.WatchEvent{}}
	heard, err := s.store.listen(ctx, w.channel, w.prefix)
	if err != nil {
		cancel()
		return nil, err
	}
	asking := make(chan struct{})
	go func() {
		defer close(asking)
		defer cancel()
		w.ask(ctx, heard.conn)
	}()
	events := make(chan driver.WatchEvent, buffer)
	go func() {
		defer func() {
			cancel()
			close(events)
			<-asking // before the connection goes back to the pool
			heard.close()
		}()
		for {
			select {
			case <-ctx.Done():
				return
			case <-heard.broken: //nolint:errcheck // that it broke says it all
				return
			case m := <-heard.messages:
				event := w.hear(m)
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

// ask has the server publish values, those of many changes with one request.
func (w *watch) ask(ctx context.Context, conn rueidis.DedicatedClient) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.wake:
		}
		w.mu.Lock()
		asked := w.asked
		w.asked = nil
		w.mu.Unlock()
		for keys := range slices.Chunk(asked, atOnce) {
			if conn.Do(ctx, conn.B().Eval().Script(tell).Numkeys(int64(len(keys))).Key(keys...).Arg(w.channel).Build()).Error() != nil {
				return
			}
		}
	}
}

// hear takes what was told, and returns an event if one is complete.
func (w *watch) hear(m rueidis.PubSubMessage) *driver.WatchEvent {
	if m.Pattern == "" {
		key, text, _ := strings.Cut(m.Message, "\n")
		event := w.pending[key]
		if event == nil {
			return nil // another value is to come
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
		w.wait(driver.WatchEvent{Type: driver.Created, Key: key, Missed: -1})
	case m.Message == set && event == nil:
		w.wait(driver.WatchEvent{Type: driver.Changed, Key: key})
	case m.Message == set:
		if event.Missed++; event.Missed > 0 {
			event.Type = driver.Changed
		}
	}
	return nil
}

// wait asks for the value of a change.
func (w *watch) wait(event driver.WatchEvent) {
	w.pending[event.Key] = &event
	w.mu.Lock()
	w.asked = append(w.asked, event.Key)
	w.mu.Unlock()
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// whileLiving returns a context that ends with the session, too.
func (s *session) whileLiving(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	forget := context.AfterFunc(s.living, cancel)
	return ctx, func() { forget(); cancel() }
}

// AwaitPresent waits until a key is set.
func (s *session) AwaitPresent(ctx context.Context, key []byte) error {
	return s.await(ctx, string(key), true)
}

// AwaitAbsent waits until a key is gone.
func (s *session) AwaitAbsent(ctx context.Context, key []byte) error {
	return s.await(ctx, string(key), false)
}

func (s *session) await(ctx context.Context, key string, present bool) error {
	ctx, cancel := s.whileLiving(ctx)
	defer cancel()
	for {
		err := s.awaitOnce(ctx, key, present)
		switch class := driver.Classify(err); {
		case err == nil:
			return nil
		case ctx.Err() == nil && (class == driver.Unavailable || class == driver.Timeout):
		case s.living.Err() != nil:
			return driver.ErrUnavailable
		default:
			return err
		}
		select {
		case <-ctx.Done():
		case <-time.After(driver.ReconnectPause):
		}
	}
}

// awaitOnce listens first and then looks at the key, so that nothing is missed
// between the two.
func (s *session) awaitOnce(ctx context.Context, key string, present bool) (err error) {
	heard, err := s.store.listen(ctx, keyspace+key, "")
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			go heard.close() // the server may be silent
		} else {
			heard.close()
		}
	}()
	answer, err := s.ask(ctx, s.client, s.client.B().Exists().Key(key).Build())
	if err != nil {
		return err
	}
	if there, err := answer.AsInt64(); err != nil || (there > 0) == present {
		return err
	}
	for {
		select {
		case m := <-heard.messages:
			if m.Channel == keyspace+key && (present && m.Message == set || !present && gone[m.Message]) {
				return nil
			}
		case <-heard.broken: //nolint:errcheck // that it broke says it all
			return driver.ErrUnavailable
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
