package conformance

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

// waits is the summary that the await cases report.
const waits = "can wait for a single key"

// wait is an await call that runs concurrently with the case.
type wait struct {
	trial *trial
	what  string
	over  chan error
}

// until starts an await call in the background.
func (t *trial) until(ctx context.Context, what string, s *client.Session, await func(*client.Session, context.Context, []byte) error, key []byte) wait {
	t.current(s)
	w := wait{t, what, make(chan error, 1)}
	go func() { w.over <- await(s, ctx, key) }()
	return w
}

// The variables `present` and `absent` are the two kinds of await call.
var (
	present = (*client.Session).AwaitPresent
	absent  = (*client.Session).AwaitAbsent
)

// ended fails the case unless the wait returns soon and without an error.
func (w wait) ended() {
	select {
	case err := <-w.over:
		w.trial.must(w.what, err)
	case <-time.After(eventWithin):
		w.trial.failf("%s did not return within %v of the expected time", w.what, eventWithin)
	}
}

// goesOn fails the case if the wait returns within the given time.
func (w wait) goesOn(within time.Duration) {
	select {
	case err := <-w.over:
		w.trial.failf("%s returned %q before its condition was met", w.what, driver.Classify(err))
	case <-time.After(within):
	}
}

func await(t *trial) (string, string) {
	s := t.session()
	other := t.session()
	key := t.key("a")
	t.until(t.ctx, "a wait for the absence of an absent key", s, absent, key).ended()
	w := t.until(t.ctx, "a wait for a key to be present", s, present, key)
	w.goesOn(quiet)
	t.must("create", other.Create(t.ctx, t.key("ab"), nil))
	t.must("create", other.Create(t.ctx, t.key("a-"), nil))
	w.goesOn(quiet)
	t.must("create", other.Create(t.ctx, key, []byte("1")))
	w.ended()
	t.until(t.ctx, "a wait for the presence of a present key", s, present, key).ended()
	w = t.until(t.ctx, "a wait for a key to be absent", s, absent, key)
	w.goesOn(quiet)
	t.must("set", other.Set(t.ctx, key, []byte("2")))
	t.must("delete", other.Delete(t.ctx, t.key("ab")))
	t.must("set", other.Set(t.ctx, key, []byte("3")))
	w.goesOn(quiet)
	t.must("delete", other.Delete(t.ctx, key))
	w.ended()
	t.must("operation after a wait", s.Create(t.ctx, key, nil))
	t.must("operation after a wait", s.Delete(t.ctx, key))
	return waits, "waits for creation and deletion, and returns immediately if the condition already holds"
}

// awaitMany checks that one change wakes all sessions that wait for it.
func awaitMany(t *trial) (string, string) {
	const sessions = 10
	writer, key := t.session(), t.key("a")
	all := t.sessions(sessions)
	for _, step := range []struct {
		what   string
		await  func(*client.Session, context.Context, []byte) error
		change func() error
	}{
		{"to be present", present, func() error { return writer.Create(t.ctx, key, nil) }},
		{"to be absent", absent, func() error { return writer.Delete(t.ctx, key) }},
		{"to be present again", present, func() error { return writer.Create(t.ctx, key, nil) }},
	} {
		var waiting []wait
		for _, s := range all {
			waiting = append(waiting, t.until(t.ctx, fmt.Sprintf("one of %d concurrent waits for a key %s", sessions, step.what), s, step.await, key))
		}
		waiting[0].goesOn(quiet)
		t.must("change of an awaited key", step.change())
		for _, w := range waiting {
			w.ended()
		}
	}
	return waits, fmt.Sprintf("%d concurrent sessions", sessions)
}

// awaitRecreated checks that a wait notices a key that is absent only briefly. The case
// deletes and recreates the key several times, because it cannot know when the wait became
// active.
func awaitRecreated(t *trial) (string, string) {
	s := t.session()
	other := t.session()
	key := t.key("a")
	t.must("create", other.Create(t.ctx, key, nil))
	w := t.until(t.ctx, "a wait for the absence of a key that is immediately recreated", s, absent, key)
	w.goesOn(quiet)
	for moments := 5; moments > 0 && len(w.over) == 0; moments-- {
		t.must("delete", other.Delete(t.ctx, key))
		t.must("create", other.Create(t.ctx, key, nil))
		time.Sleep(quiet)
	}
	w.ended()
	w = t.until(t.ctx, "a wait for the absence of a recreated key", s, absent, key)
	w.goesOn(quiet)
	t.must("delete", other.Delete(t.ctx, key))
	w.ended()
	return waits, "detects a key that is only briefly absent"
}

// awaitCancelled checks that cancelling the context ends a wait and leaves the session
// usable.
func awaitCancelled(t *trial) (string, string) {
	s := t.session()
	other := t.session()
	key := t.key("a")
	for round := range 3 {
		ctx, cancel := context.WithCancel(t.ctx)
		w := t.until(ctx, "a wait", s, present, key)
		w.goesOn(quiet)
		cancel()
		err := <-w.over
		if errors.Is(err, client.ErrDeaf) {
			t.failf("%v", err)
		}
		t.want("a wait whose context was cancelled", err, context.Canceled)
		t.must("operation after a wait that was cancelled", s.Create(t.ctx, t.key(fmt.Sprint(round)), nil))
	}
	w := t.until(t.ctx, "a wait that followed cancelled waits", s, present, key)
	w.goesOn(quiet)
	t.must("create", other.Create(t.ctx, key, nil))
	w.ended()
	ended, cancel := context.WithCancel(t.ctx)
	cancel()
	if err := s.AwaitAbsent(ended, key); err == nil || errors.Is(err, client.ErrDeaf) {
		t.failf("a wait with an already cancelled context returned %v", err)
	}
	t.must("operation after a wait that was cancelled", s.Delete(t.ctx, key))
	return waits, "cancelling the context ends a wait, and the session remains usable"
}

// awaitLong checks that a wait can outlast the operation timeout.
func awaitLong(t *trial) (string, string) {
	setup := t.claims.setup
	setup.Timeout = min(setup.Timeout, 5*time.Second)
	t.store.HangUp()
	t.open(setup)
	s := t.session()
	other := t.session()
	key := t.key("a")
	w := t.until(t.ctx, fmt.Sprintf("a wait with an operation timeout of %v", setup.Timeout), s, present, key)
	w.goesOn(setup.Timeout + time.Second)
	t.must("create", other.Create(t.ctx, key, nil))
	w.ended()
	t.must("operation after a long wait", s.Delete(t.ctx, key))
	return waits, fmt.Sprintf("waited %v with an operation timeout of %v", setup.Timeout+time.Second, setup.Timeout)
}
