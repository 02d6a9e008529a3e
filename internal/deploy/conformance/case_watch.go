package conformance

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

// eventWithin is the timeout for an event. Once no event has arrived for the duration
// `quiet`, no more events are expected.
const (
	eventWithin = 30 * time.Second
	quiet       = 300 * time.Millisecond
)

// startWatch creates a key below w/, and then watches that directory from another session.
func (t *trial) startWatch(ctx context.Context, existing string) (writer *client.Session, events <-chan driver.WatchEvent) {
	watcher, writer := t.session(), t.session()
	t.must("create", writer.Create(t.ctx, t.key(existing), nil))
	t.current(watcher)
	events, err := watcher.Watch(ctx, t.key("w/"))
	t.must("watch", err)
	return writer, events
}

// watch makes one change at a time and expects its event before making the next.
func watch(t *trial) (string, string) {
	ctx, cancel := context.WithCancel(t.ctx)
	defer cancel()
	writer, events := t.startWatch(ctx, "w/before")
	key := t.key("w/a")
	for round := range 5 {
		for _, change := range []struct {
			kind driver.WatchType
			make func() error
		}{
			{driver.Created, func() error { return writer.Create(t.ctx, key, []byte("1")) }},
			{driver.Changed, func() error { return writer.Set(t.ctx, key, []byte("2")) }},
			{driver.Deleted, func() error { return writer.Delete(t.ctx, key) }},
		} {
			t.must("create outside of the watch", writer.Create(t.ctx, t.key(fmt.Sprintf("w%d-%s", round, change.kind)), nil))
			t.must(string(change.kind), change.make())
			t.saw(events, change.kind, key)
		}
	}
	return "", "the watch saw each of 15 changes before the next was made"
}

// saw fails the case unless the next event is the given change, and returns the event's
// value.
func (t *trial) saw(events <-chan driver.WatchEvent, kind driver.WatchType, key []byte) []byte {
	select {
	case got, ok := <-events:
		if !ok {
			t.failf("the watch ended unexpectedly")
		}
		if got.Type != kind || got.Key != string(key) || got.Missed != 0 {
			t.failf("the watch saw %s, but the change was %s of %s", told(got), kind, key)
		}
		return got.Value
	case <-time.After(eventWithin):
		t.failf("a change (%s) was not seen within %v", kind, eventWithin)
	}
	return nil
}

// told returns a short description of an event.
func told(e driver.WatchEvent) string {
	text := fmt.Sprintf("%s of %s with %s", e.Type, e.Key, shown(e.Value))
	if e.Missed > 0 {
		text += fmt.Sprintf(" after %d missed", e.Missed)
	}
	return text
}

// watchValues checks that events carry the key's new value.
func watchValues(t *trial) (string, string) {
	ctx, cancel := context.WithCancel(t.ctx)
	defer cancel()
	writer, events := t.startWatch(ctx, "w/before")
	key := t.key("w/a")
	carries := func(kind driver.WatchType, value []byte, err error) {
		t.must(string(kind), err)
		if got := t.saw(events, kind, key); !bytes.Equal(got, value) {
			t.failf("an event (%s) has a value (%d bytes) that differs from the written value (%d bytes)", kind, len(got), len(value))
		}
	}
	big := min(64<<10, t.claims.largestValue())
	values := [][]byte{[]byte("1"), {}, []byte("ä\n\x00b"), bytes.Repeat([]byte("x"), big)}
	for i, first := range values {
		next := values[(i+1)%len(values)]
		carries(driver.Created, first, writer.Create(t.ctx, key, first))
		carries(driver.Changed, next, writer.Set(t.ctx, key, next))
		carries(driver.Deleted, nil, writer.Delete(t.ctx, key))
	}
	return "events include the value", fmt.Sprintf("%d changes with values of up to %d bytes", 3*len(values), big)
}

// watchBurst makes changes as fast as possible. A driver that declares coalescing watches
// may skip events, but must deliver the final state.
func watchBurst(t *trial) (string, string) {
	const keys = 24
	ctx, cancel := context.WithCancel(t.ctx)
	defer cancel()
	writer, events := t.startWatch(ctx, "w/a")
	var made []driver.WatchEvent
	change := func(kind driver.WatchType, key, value []byte, err error) {
		t.must(string(kind), err)
		made = append(made, driver.WatchEvent{Type: kind, Key: string(key), Value: value})
	}
	for i := range keys {
		key := t.key(fmt.Sprintf("w/%03d", i))
		one := []byte("1")
		count := []byte(fmt.Sprint(i))
		change(driver.Created, key, nil, writer.Create(t.ctx, key, nil))
		change(driver.Changed, key, one, writer.Set(t.ctx, key, one))
		change(driver.Changed, t.key("w/a"), count, writer.Set(t.ctx, t.key("w/a"), count))
		if i%2 == 0 {
			change(driver.Deleted, key, nil, writer.Delete(t.ctx, key))
		}
	}
	if t.claims.coalesces() {
		seen, missed := t.gather(events, func(seen []driver.WatchEvent, _ int) bool {
			_, wrong := outOfOrder(made, seen)
			return wrong == ""
		})
		if key, wrong := outOfOrder(made, seen); wrong != "" {
			t.failAt(key, "%s", wrong)
		}
		t.notMore(made, seen, missed)
		skipped := len(made) - len(seen) - missed
		detail := fmt.Sprintf("%d changes: %d seen, %d counted as missed, %d skipped without notice", len(made), len(seen), missed, skipped)
		return "reports the latest state and counts known gaps", detail
	}
	seen, missed := t.gather(events, func(seen []driver.WatchEvent, missed int) bool { return len(seen)+missed >= len(made) })
	for i, change := range made {
		switch {
		case i == len(seen):
			t.failAt(change.Key, "%d changes were made, but the watch saw only %d; the next should be %s", len(made), i, told(change))
		case !same(seen[i], change) || !bytes.Equal(seen[i].Value, change.Value):
			t.failAt(change.Key, "change %d was %s, but the watch saw %s: an event is missing or out of order", i, told(change), told(seen[i]))
		}
	}
	t.notMore(made, seen, missed)
	return "reports every change in order", fmt.Sprintf("%d changes", len(made))
}

func (t *trial) notMore(made, seen []driver.WatchEvent, missed int) {
	if len(seen)+missed > len(made) {
		t.failf("%d changes were made; the watch saw %d and reported %d as missed", len(made), len(seen), missed)
	}
}

// same reports whether two events have the same type and key.
func same(a, b driver.WatchEvent) bool { return a.Type == b.Type && a.Key == b.Key }

// gather collects events until the function `enough` returns true and no more events
// arrive.
func (t *trial) gather(events <-chan driver.WatchEvent, enough func(seen []driver.WatchEvent, missed int) bool) (seen []driver.WatchEvent, missed int) {
	timeLimit := eventWithin
	for {
		select {
		case e, ok := <-events:
			if !ok {
				t.failf("the watch ended unexpectedly")
			}
			missed += e.Missed
			e.Missed = 0
			seen = append(seen, e)
		case <-time.After(timeLimit):
			return seen, missed
		}
		if enough(seen, missed) {
			timeLimit = quiet
		}
	}
}

// outOfOrder checks that each key's events arrive in the order of its changes, possibly
// with gaps, and end with its last change. If not, it returns the key and a description of
// the problem.
func outOfOrder(made, seen []driver.WatchEvent) (key, wrong string) {
	at, last := map[string]int{}, map[string]driver.WatchEvent{}
	for _, e := range seen {
		i := at[e.Key]
		for i < len(made) && !same(made[i], e) {
			i++
		}
		if i == len(made) {
			return e.Key, fmt.Sprintf("the watch saw %s, which matches no change at that point", told(e))
		}
		at[e.Key], last[e.Key] = i+1, e
	}
	ends := map[string]driver.WatchEvent{}
	for _, e := range made {
		ends[e.Key] = e
	}
	for key, end := range ends {
		saw, ok := last[key]
		switch {
		case !ok && end.Type == driver.Deleted: // created and deleted before the watch saw it
		case !ok:
			return key, fmt.Sprintf("the watch saw no event for %s, but the last change was %s", key, told(end))
		case (saw.Type == driver.Deleted) != (end.Type == driver.Deleted) || !bytes.Equal(saw.Value, end.Value):
			return key, fmt.Sprintf("the watch's last event was %s, but the last change was %s", told(saw), told(end))
		}
	}
	return "", ""
}

// watchEnds checks that cancelling one watch's context ends that watch and no other.
func watchEnds(t *trial) (string, string) {
	watcher, writer := t.session(), t.session()
	ctx, cancel := context.WithCancel(t.ctx)
	defer cancel()
	t.must("create", writer.Create(t.ctx, t.key("w/z"), nil))
	t.current(watcher)
	first, err := watcher.Watch(ctx, t.key("w/"))
	t.must("watch", err)
	other, stop := context.WithCancel(t.ctx)
	defer stop()
	second, err := watcher.Watch(other, t.key("w/"))
	t.must("second watch", err)
	cancel()
	deadline := time.After(eventWithin)
	for open := true; open; {
		select {
		case _, open = <-first:
		case <-deadline:
			t.failf("the channel of a watch is still open %v after its context ended", eventWithin)
		}
	}
	t.must("create", writer.Create(t.ctx, t.key("w/a"), nil))
	select {
	case e := <-second:
		if e.Key != string(t.key("w/a")) {
			t.failf("after one watch was cancelled, the other saw the unexpected event %+v", e)
		}
	case <-time.After(eventWithin):
		t.failf("cancelling one watch also ended the other")
	}
	t.must("operation on a watching session", watcher.Set(t.ctx, t.key("w/a"), []byte("1")))
	return "", "cancelling a watch's context ends only that watch"
}
