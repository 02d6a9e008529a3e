package conformance

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/client"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
)

// trial is a case on its way.
type trial struct {
	plugin *client.Client
	claims claims

	ctx     context.Context
	prefix  string // of the case's keys
	store   *client.Store
	history history
}

// failure ends a case.
type failure struct {
	text  string
	shown []client.Operation // that show it

	// Of a history that is not linearizable:
	judged []access // the part in which it shows
	starts []any    // what the key may have had before
}

// notOffered ends a case that turns out not to apply to the driver, and says why.
type notOffered string

// failf ends the case. What shows why is what was done last to the key that was
// last asked for.
func (t *trial) failf(format string, args ...any) {
	t.failAt(t.history.latest(), format, args...)
}

// failAt ends the case for what befell a key.
func (t *trial) failAt(key string, format string, args ...any) {
	panic(&failure{text: fmt.Sprintf(format, args...), shown: t.history.of(key)})
}

// want fails unless err is of the class of target, nil for none.
func (t *trial) want(what string, err, target error) {
	if driver.Classify(err) == driver.Classify(target) {
		return
	}
	if target == nil {
		t.failf("%s failed: %v", what, err)
	}
	if err == nil {
		t.failf("%s succeeded, and should fail as %v", what, target)
	}
	t.failf("%s failed as %v (%v), and should fail as %v", what, driver.Classify(err), err, target)
}

func (t *trial) must(what string, err error) { t.want(what, err, nil) }

func (t *trial) key(name string) []byte { return []byte(t.prefix + "/" + name) }

// open opens the store for the case.
func (t *trial) open(setup driver.Setup) {
	store, err := t.plugin.Open(t.ctx, setup)
	if err != nil {
		t.failf("open the store: %v", err)
	}
	t.store = store
	t.history.began = time.Now()
	store.Observe(t.history.add)
}

func (t *trial) session() *client.Session {
	s, err := t.store.Session(t.ctx)
	if err != nil {
		t.failf("open a session: %v", err)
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

// together has sessions act at the same time. What one of them finds wrong ends the
// case, once all have come back.
func (t *trial) together(all []*client.Session, act func(i int, s *client.Session)) {
	found := make([]*failure, len(all))
	var group sync.WaitGroup
	for i, s := range all {
		group.Go(func() {
			defer func() {
				if reason := recover(); reason != nil {
					var ok bool
					if found[i], ok = reason.(*failure); !ok {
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

// How what was written is read back. This is the one place that knows what reads of
// a setup may do: whether a session has to sync before, or whether what it reads may
// be late and nothing tells how long. Such reads are repeated until they are right.

const (
	lateWithin = 30 * time.Second     // a late read must be right
	settles    = time.Second          // after which late reads are taken to be current
	pauseLeast = 5 * time.Millisecond // between two looks, which come ever more rarely
	pauseMost  = 500 * time.Millisecond
)

// current makes sessions see all that was acknowledged. What must not have changed is
// read after it: a late read would not show that it has.
func (t *trial) current(all ...*client.Session) {
	if t.claims.late() {
		_, ended := t.history.lastWrite()
		time.Sleep(time.Until(ended.Add(settles)))
		return
	}
	for _, s := range all {
		t.sync(s)
	}
}

// sync makes one session see all that was acknowledged, where it can be made to. One
// that has seen all writes need not ask again, unless its reads may go back.
func (t *trial) sync(s *client.Session) {
	if t.claims.reads() == driver.Linearizable || t.claims.late() || !t.claims.back() && t.history.seen(s) {
		return
	}
	writes, _ := t.history.lastWrite()
	t.must("sync", s.Sync(t.ctx))
	t.history.sees(s, writes)
}

// look fails unless what a session sees is right; wrong says of a key what is not.
func (t *trial) look(s *client.Session, see func() (key, wrong string)) {
	t.sync(s)
	began := time.Now()
	for pause := pauseLeast; ; pause = min(2*pause, pauseMost) {
		key, wrong := see()
		switch {
		case wrong == "":
			return
		case !t.claims.late():
			t.failAt(key, "%s", wrong)
		case time.Since(began) > lateWithin || t.ctx.Err() != nil:
			t.failAt(key, "%s, %v after the last write", wrong, time.Since(began).Round(time.Second))
		}
		time.Sleep(pause)
	}
}

// reads fails unless a key has a value, after what was done.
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

// lacks fails unless a key is absent, after what was done.
func (t *trial) lacks(s *client.Session, key []byte, after string) {
	t.look(s, func() (string, string) {
		got, err := s.Get(t.ctx, key)
		switch {
		case err == nil:
			return string(key), fmt.Sprintf("after %s, get of the absent key %s succeeded with %s, and should fail as not-found", after, key, shown(got))
		case driver.Classify(err) != sample.NotFound:
			return string(key), fmt.Sprintf("after %s, get of the absent key %s failed as %v (%v), and should fail as not-found", after, key, driver.Classify(err), err)
		}
		return "", ""
	})
}

// lists fails unless the keys below a prefix are those that are wanted, in ascending
// order, after what was done.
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
		return key, fmt.Sprintf("after %s, list of %s returned %d keys where %d should be: %s", after, prefix, len(got), len(want), how)
	})
}

// difference names the first keys that a list has too few or too many.
func difference(got, want []string) (key, how string) {
	lacking := func(from, of []string) []string {
		return slices.DeleteFunc(slices.Clone(of), func(key string) bool { return slices.Contains(from, key) })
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
		return got[0], "they are not in ascending order, or not each once: " + some(got)
	}
	return key, strings.Join(parts, ", ")
}

// some names the first of some keys.
func some(keys []string) string {
	const most = 3
	if more := len(keys) - most; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(keys[:most], ", "), more)
	}
	return strings.Join(keys, ", ")
}

// gone waits until an ephemeral key has vanished.
func (t *trial) gone(observer *client.Session, key []byte, within time.Duration, since string) {
	began := time.Now()
	for pause := pauseLeast; ; pause = min(2*pause, pauseMost) {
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
