package consul

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// watchBuffer is the capacity of a watch's event channel.
const watchBuffer = 1024

// entry is a key as Consul lists it.
type entry struct {
	Key                      string
	Value                    []byte
	Session                  string // the Consul session that holds the key
	CreateIndex, ModifyIndex uint64
}

// blockingQuery polls a key, or the keys below a prefix, with Consul's blocking queries.
type blockingQuery struct {
	connection *connection
	path       string // URL path including query parameters
	index      uint64 // index of the last result; 0 before the first
}

// next blocks until something has changed since the previous call, and returns all current
// entries. It may also return without a change, because the query has a time limit. That
// limit distinguishes an unresponsive agent from an idle agent.
func (q *blockingQuery) next(ctx context.Context) ([]entry, error) {
	limit := q.connection.store.setup.Timeout
	wait := max(limit, time.Second)
	if q.index > 0 { // otherwise the query does not block
		limit += wait + wait/16 // Consul adds up to wait/16 of jitter
	}
	r, err := q.connection.poll(ctx, limit, http.MethodGet, fmt.Sprintf("%s&wait=%dms&index=%d", q.path, wait.Milliseconds(), q.index))
	if err != nil {
		return nil, err
	}
	return q.decode(r)
}

// decode returns the entries of a response, and notes its index.
func (q *blockingQuery) decode(r reply) (entries []entry, err error) {
	if r.index < q.index { // the index went backwards, as after a restore, so start over
		r.index = 0
	}
	q.index = r.index
	if r.status == http.StatusNotFound {
		return nil, nil
	}
	err = json.Unmarshal(r.body, &entries)
	return entries, err
}

// Watch reports the differences between successive results of a blocking query. It always
// queries the leader, whatever the read consistency, so that results never go back in
// time.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	q := blockingQuery{connection: &connection{store: s.store, route: s.connection.route}, path: "/v1/kv" + string(prefix) + "?recurse"}
	entries, err := q.next(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		err = driver.ErrTimeout
	}
	if err != nil {
		q.connection.close()
		return nil, err
	}
	known, _ := changes(nil, entries)
	ctx, leave := contexts.Within(ctx, s.lifetime)
	events := make(chan driver.WatchEvent, watchBuffer)
	go func() {
		defer close(events)
		defer q.connection.close()
		defer leave()
		for ctx.Err() == nil {
			entries, err := q.next(ctx)
			if err != nil {
				contexts.Sleep(ctx, driver.ReconnectPause)
				continue
			}
			var changed []driver.WatchEvent
			known, changed = changes(known, entries)
			for _, event := range changed {
				select {
				case events <- event:
				case <-ctx.Done():
					return
				}
			}
		}
	}()
	return events, nil
}

// changes compares the current entries with the known ones and returns the events.
// Deletions come first, because Consul does not report when they happened. The other
// events are in commit order.
func changes(known map[string]entry, entries []entry) (now map[string]entry, changed []driver.WatchEvent) {
	now = make(map[string]entry, len(entries))
	slices.SortFunc(entries, func(a, b entry) int { return cmp.Compare(a.ModifyIndex, b.ModifyIndex) })
	for _, e := range entries {
		before, exists := known[e.Key]
		event := driver.WatchEvent{Type: driver.Changed, Key: "/" + e.Key, Value: e.Value}
		switch {
		case !exists:
			event.Type = driver.Created
		case before.CreateIndex != e.CreateIndex: // the key was deleted and created again
			event.Type, event.Missed = driver.Created, 1
		}
		if !exists || before.ModifyIndex != e.ModifyIndex {
			changed = append(changed, event)
		}
		e.Value = nil
		now[e.Key] = e
	}
	var deleted []driver.WatchEvent
	for key := range known {
		if _, exists := now[key]; !exists {
			deleted = append(deleted, driver.WatchEvent{Type: driver.Deleted, Key: "/" + key})
		}
	}
	return now, append(deleted, changed...)
}
