package consul

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// watchBuffer is the capacity of a watch's event channel.
const watchBuffer = 1024

// entry is a key as Consul lists it.
type entry struct {
	Key                      string
	Value                    []byte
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
func (v *blockingQuery) next(ctx context.Context) (entries []entry, err error) {
	timeout := v.connection.store.setup.Timeout
	wait := max(timeout, time.Second)
	within, cancel := context.WithTimeout(ctx, wait+wait/16+timeout) // Consul adds up to wait/16 of jitter
	defer cancel()
	a, err := v.connection.sendContext(within, http.MethodGet, fmt.Sprintf("%s&wait=%dms&index=%d", v.path, wait.Milliseconds(), v.index), nil)
	if err != nil && within.Err() != nil && ctx.Err() == nil {
		return nil, driver.Classed(driver.Unavailable, err)
	}
	if err != nil {
		return nil, err
	}
	if a.index < v.index { // the index went backwards, as after a restore, so start over
		a.index = 0
	}
	v.index = a.index
	if a.status == http.StatusNotFound {
		return nil, nil
	}
	return entries, json.Unmarshal(a.body, &entries)
}

// Watch reports the differences between successive results of a blocking query. It always
// queries the leader, whatever the read consistency, so that results never go back in
// time.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	v := blockingQuery{connection: &connection{store: s.store, number: s.connection.number}, path: "/v1/kv" + string(prefix) + "?recurse"}
	opening, cancel := context.WithTimeout(ctx, s.store.setup.Timeout)
	defer cancel()
	entries, err := v.next(opening)
	if err != nil {
		v.connection.close()
		return nil, err
	}
	known, _ := changes(nil, entries)
	ctx, leave := s.sessionContext(ctx)
	events := make(chan driver.WatchEvent, watchBuffer)
	go func() {
		defer close(events)
		defer v.connection.close()
		defer leave()
		for ctx.Err() == nil {
			entries, err := v.next(ctx)
			if err != nil {
				pause(ctx)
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

func pause(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(driver.ReconnectPause):
	}
}
