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
)

// buffer is how many changes may wait for their reader.
const buffer = 1024

// entry is a key as Consul lists it.
type entry struct {
	Key                      string
	Value                    []byte
	CreateIndex, ModifyIndex uint64
}

// view is what was last seen of a key, or of those below a prefix.
type view struct {
	line  *line
	path  string // with its parameters
	index uint64 // 0: nothing was seen yet
}

// next waits until something has changed since the last look, and returns all that is
// there. It may return without a change: the agent is asked to answer after a timeout at the
// latest, because a silent agent could not be told from an idle one otherwise.
func (v *view) next(ctx context.Context) (there []entry, err error) {
	timeout := v.line.store.setup.Timeout
	wait := max(timeout, time.Second)
	within, cancel := context.WithTimeout(ctx, wait+wait/16+timeout) // Consul adds up to a sixteenth
	defer cancel()
	a, err := v.line.askUntil(within, http.MethodGet, fmt.Sprintf("%s&wait=%dms&index=%d", v.path, wait.Milliseconds(), v.index), nil)
	if err != nil && within.Err() != nil && ctx.Err() == nil {
		return nil, driver.Classed(driver.Unavailable, err)
	}
	if err != nil {
		return nil, err
	}
	if a.index < v.index { // as after a backup was restored: look anew
		a.index = 0
	}
	v.index = a.index
	if a.status == http.StatusNotFound {
		return nil, nil
	}
	return there, json.Unmarshal(a.body, &there)
}

// Watch tells what differs from one look to the next. The leader is asked, whatever
// other reads do: it never is behind what was told.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	v := view{line: &line{store: s.store, number: s.line.number}, path: "/v1/kv" + string(prefix) + "?recurse"}
	opening, cancel := context.WithTimeout(ctx, s.store.setup.Timeout)
	defer cancel()
	there, err := v.next(opening)
	if err != nil {
		v.line.close()
		return nil, err
	}
	known, _ := changes(nil, there)
	ctx, leave := s.whileLiving(ctx)
	events := make(chan driver.WatchEvent, buffer)
	go func() {
		defer close(events)
		defer v.line.close()
		defer leave()
		for ctx.Err() == nil {
			there, err := v.next(ctx)
			if err != nil {
				pause(ctx)
				continue
			}
			var told []driver.WatchEvent
			known, told = changes(known, there)
			for _, event := range told {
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

// changes tells what has become of the keys that were known, deletions first, as Consul
// does not say when they were. The others are in the order in which they took effect.
func changes(known map[string]entry, there []entry) (now map[string]entry, told []driver.WatchEvent) {
	now = make(map[string]entry, len(there))
	slices.SortFunc(there, func(a, b entry) int { return cmp.Compare(a.ModifyIndex, b.ModifyIndex) })
	for _, e := range there {
		before, there := known[e.Key]
		event := driver.WatchEvent{Type: driver.Changed, Key: "/" + e.Key, Value: e.Value}
		switch {
		case !there:
			event.Type = driver.Created
		case before.CreateIndex != e.CreateIndex: // it was deleted meanwhile
			event.Type, event.Missed = driver.Created, 1
		}
		if !there || before.ModifyIndex != e.ModifyIndex {
			told = append(told, event)
		}
		e.Value = nil
		now[e.Key] = e
	}
	var deleted []driver.WatchEvent
	for key := range known {
		if _, there := now[key]; !there {
			deleted = append(deleted, driver.WatchEvent{Type: driver.Deleted, Key: "/" + key})
		}
	}
	return now, append(deleted, told...)
}

func pause(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(driver.ReconnectPause):
	}
}

// AwaitPresent waits until a key is there.
func (s *session) AwaitPresent(ctx context.Context, key []byte) error {
	return s.await(ctx, key, func(there []entry) bool { return len(there) > 0 })
}

// AwaitAbsent waits until a key is gone, or is another one than at first.
func (s *session) AwaitAbsent(ctx context.Context, key []byte) error {
	var first uint64
	return s.await(ctx, key, func(there []entry) bool {
		if len(there) > 0 && first == 0 {
			first = there[0].CreateIndex
		}
		return len(there) == 0 || there[0].CreateIndex != first
	})
}

func (s *session) await(ctx context.Context, key []byte, seen func([]entry) bool) error {
	waiting, cancel := s.whileLiving(ctx)
	defer cancel()
	v := view{line: &s.waits, path: "/v1/kv" + string(key) + "?" + s.store.reads}
	for waiting.Err() == nil {
		there, err := v.next(waiting)
		switch {
		case err == nil && seen(there):
			return nil
		case err == nil:
		case waiting.Err() == nil && !errors.Is(err, driver.ErrUnavailable):
			return err
		default:
			v.index = 0
			pause(waiting)
		}
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return driver.ErrUnavailable // the session has ended
}
