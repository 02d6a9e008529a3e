package conformance

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// trial is the state of a running case.
type trial struct {
	plugin *client.Client
	claims claims

	ctx     context.Context
	prefix  string // prefix of the case's keys
	store   *client.Store
	history history
}

// failure is the panic value that fails a case.
type failure struct {
	text  string
	shown []client.Operation // operations that show the failure
	field string             // the field or method to change, if it is not the one that the case tests

	// Set only for a non-linearizable history:
	judged []access // the counterexample
	starts []any    // possible initial values of the key
}

// notOffered is the panic value that ends a case that does not apply to the driver. The
// value is the reason why the case does not apply.
type notOffered string

// failf fails the case, and shows the recent operations on the most recently used key.
func (t *trial) failf(format string, args ...any) {
	t.failAt(t.history.latest(), format, args...)
}

// failAt fails the case, and shows the recent operations on key.
func (t *trial) failAt(key string, format string, args ...any) {
	panic(&failure{text: fmt.Sprintf(format, args...), shown: t.history.of(key)})
}

// failField fails the case because of one field or method of the driver.
func (t *trial) failField(field, text string) { panic(&failure{text: text, field: field}) }

// want fails the case unless err has the same class as target. A nil target means success.
func (t *trial) want(what string, err, target error) {
	if driver.Classify(err) == driver.Classify(target) {
		return
	}
	if target == nil {
		t.failf("%s failed: %v", what, err)
	}
	if err == nil {
		t.failf("%s succeeded, but should fail with %v", what, target)
	}
	t.failf("%s failed with %v (%v), but should fail with %v", what, driver.Classify(err), err, target)
}

func (t *trial) must(what string, err error) { t.want(what, err, nil) }

func (t *trial) key(name string) []byte { return []byte(t.prefix + "/" + name) }

// open opens the store for the case.
func (t *trial) open(setup driver.Setup) {
	store, err := t.plugin.Open(t.ctx, setup)
	if err != nil {
		t.failField("Driver.Open", "open the store: "+err.Error())
	}
	t.store = store
	t.history.began = time.Now()
	store.Observe(t.history.add)
}

func (t *trial) session() *client.Session {
	s, err := t.store.Session(t.ctx)
	if err != nil {
		t.failField("Store.Session", "open a session: "+err.Error())
	}
	return s
}

func (t *trial) sessions(n int) []*client.Session {
	all := make([]*client.Session, n)
	for i := range all {
		all[i] = t.session()
	}
	return all
}

// together calls the function `act` concurrently for all sessions. If any call fails, the
// case fails after all calls have returned.
func (t *trial) together(all []*client.Session, act func(i int, s *client.Session)) {
	found := make([]*failure, len(all))
	var group sync.WaitGroup
	for i, s := range all {
		group.Go(func() {
			defer func() {
				if reason := recover(); reason != nil {
					var ok bool
					found[i], ok = reason.(*failure)
					if !ok {
						panic(reason)
					}
				}
			}()
			act(i, s)
		})
	}
	group.Wait()
	for _, f := range found {
		if f != nil {
			panic(f)
		}
	}
}

// These constants set the timing for reading back writes. The functions below are the only
// ones that deal with a setup's read consistency: a session may need to sync first, or its
// reads may be stale for an unknown time. Stale reads are retried until they return the
// expected result.

const (
	lateWithin = 30 * time.Second     // time allowed for stale reads to catch up
	settles    = time.Second          // age of a write after which reads are assumed to see it
	minPause   = 5 * time.Millisecond // first pause between retries; later pauses are longer
	maxPause   = 500 * time.Millisecond
)

// current makes the sessions see all acknowledged writes. Call it before checking that a
// key is unchanged, because a stale read would hide a change.
func (t *trial) current(all ...*client.Session) {
	if t.claims.staleWithoutSync() {
		_, ended := t.history.lastWrite()
		time.Sleep(time.Until(ended.Add(settles)))
		return
	}
	for _, s := range all {
		t.sync(s)
	}
}

// sync makes a session see all acknowledged writes, if the driver supports that. It skips
// a session that has already seen all writes, unless its reads are non-monotonic.
func (t *trial) sync(s *client.Session) {
	if t.claims.reads() == driver.Linearizable || t.claims.staleWithoutSync() || !t.claims.nonMonotonic() && t.history.seen(s) {
		return
	}
	writes, _ := t.history.lastWrite()
	t.must("sync", s.Sync(t.ctx))
	t.history.sees(s, writes)
}

// look fails the case if the function `see` reports a problem with a key. It retries while
// reads may be stale.
func (t *trial) look(s *client.Session, see func() (key, wrong string)) {
	t.sync(s)
	began := time.Now()
	for pause := minPause; ; pause = min(2*pause, maxPause) {
		key, wrong := see()
		switch {
		case wrong == "":
			return
		case !t.claims.staleWithoutSync():
			t.failAt(key, "%s", wrong)
		case time.Since(began) > lateWithin || t.ctx.Err() != nil:
			t.failAt(key, "%s, %v after the last write", wrong, time.Since(began).Round(time.Second))
		}
		time.Sleep(pause)
	}
}

// reads fails the case unless the key has the value `want`. The argument `after` names the
// preceding step in the failure message.
func (t *trial) reads(s *client.Session, key []byte, want, after string) {
	t.look(s, func() (string, string) {
		got, err := s.Get(t.ctx, key)
		switch {
		case driver.Classify(err) == sample.NotFound:
			return string(key), fmt.Sprintf("after %s the key %s is missing", after, key)
		case err != nil:
			return string(key), fmt.Sprintf("after %s, get of %s failed: %v", after, key, err)
		case string(got) != want:
			return string(key), fmt.Sprintf("after %s the key %s has %s instead of %s", after, key, shown(got), shown([]byte(want)))
		}
		return "", ""
	})
}

// wantAbsent fails the case unless the key is absent. The argument `after` names the preceding
// step in the failure message.
func (t *trial) wantAbsent(s *client.Session, key []byte, after string) {
	t.look(s, func() (string, string) {
		got, err := s.Get(t.ctx, key)
		switch {
		case err == nil:
			return string(key), fmt.Sprintf("after %s, get of the absent key %s succeeded with %s, but should fail with not-found", after, key, shown(got))
		case driver.Classify(err) != sample.NotFound:
			return string(key), fmt.Sprintf("after %s, get of the absent key %s failed with %v (%v), but should fail with not-found",
				after, key, driver.Classify(err), err)
		}
		return "", ""
	})
}

// lists fails the case unless listing the prefix returns exactly the keys in `want`, in
// ascending order. The argument `after` names the preceding step in the failure message.
func (t *trial) lists(s *client.Session, prefix []byte, want []string, after string) {
	want = slices.Sorted(slices.Values(want))
	t.look(s, func() (string, string) {
		got, err := s.List(t.ctx, prefix)
		if err != nil {
			return string(prefix), fmt.Sprintf("after %s, list of %s failed: %v", after, prefix, err)
		}
		if slices.Equal(got, want) {
			return "", ""
		}
		key, how := difference(got, want)
		return key, fmt.Sprintf("after %s, list of %s returned %d keys, want %d: %s", after, prefix, len(got), len(want), how)
	})
}

// difference describes the first missing or unexpected keys in a list.
func difference(got, want []string) (key, how string) {
	lacking := func(from, of []string) []string {
		return moreslices.Filter(of, func(key string) bool { return !slices.Contains(from, key) })
	}
	var parts []string
	if missing := lacking(got, want); len(missing) > 0 {
		key = missing[0]
		parts = append(parts, some(missing)+" missing")
	}
	if extra := lacking(want, got); len(extra) > 0 {
		key = extra[0]
		parts = append(parts, some(extra)+" should not be there")
	}
	if parts == nil {
		return got[0], "the keys are not in ascending order or contain duplicates: " + some(got)
	}
	return key, strings.Join(parts, ", ")
}

// some formats the first few keys.
func some(keys []string) string {
	const maxKeys = 3
	if more := len(keys) - maxKeys; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(keys[:maxKeys], ", "), more)
	}
	return strings.Join(keys, ", ")
}

// gone waits until an ephemeral or leased key has vanished.
func (t *trial) gone(observer *client.Session, key []byte, within time.Duration, since string) {
	t.current(observer) // a stale read from before the key's creation would also find no key
	began := time.Now()
	for pause := minPause; ; pause = min(2*pause, maxPause) {
		t.sync(observer)
		_, err := observer.Get(t.ctx, key)
		if driver.Classify(err) == sample.NotFound {
			return
		}
		t.must("get", err)
		if time.Since(began) > within {
			t.failAt(string(key), "the ephemeral key %s is still there %v after %s", key, within, since)
		}
		time.Sleep(pause)
	}
}
