package engine

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/verify/journal"
	"github.com/benchctl/benchctl/internal/model/load"
)

const (
	readBackGiveUp = 10 * time.Second      // time for a session to find a node that responds
	readBackRenew  = time.Second           // time after which a new session is tried
	readBackLate   = 2 * time.Second       // time for a session with stale reads to catch up
	readBackPause  = 20 * time.Millisecond // pause before a request is repeated
)

// reader is a thread's session during one read-back.
type reader struct {
	verifier *verifier
	worker   *worker
	spare    *spare
	found    findings

	gaveUp     atomic.Bool // no node responded for readBackGiveUp, so the reader has given up
	renewed    bool        // the spare has replaced the thread's session
	late       bool        // the deadline passed before all keys were read
	staleUntil time.Time   // a read that returns a wrong value is repeated until this time
}

// readAll checks keys until a deadline, if there is one.
func (r *reader) readAll(ctx context.Context, keys []journal.Key, deadline time.Time) {
	for pipeline := r.worker.ahead != nil; len(keys) > 0 && ctx.Err() == nil && !r.gaveUp.Load(); {
		if !deadline.IsZero() && time.Now().After(deadline) {
			r.late = true
			return
		}
		if !pipeline || r.renewed {
			r.read(ctx, keys[0])
			keys = keys[1:]
			continue
		}
		var again []journal.Key
		keys, again = r.readPipelined(ctx, keys)
		if len(again) > 0 {
			keys, pipeline = slices.Concat(again, keys), false
		}
	}
}

// readPipelined sends the first entries of `keys` as one batch of reads to a driver in
// another process. It returns the keys that have not been read yet, and the keys that must
// be read again one by one.
func (r *reader) readPipelined(ctx context.Context, keys []journal.Key) (rest, again []journal.Key) {
	for _, key := range keys {
		if !r.worker.ahead.Add(sample.OpGet, time.Time{}, key.Name, nil) {
			break
		}
	}
	executed, err := r.worker.ahead.Execute(ctx, time.Now().Add(aheadLasts))
	if err != nil { // the run is being stopped
		r.found.failure = cmp.Or(r.found.failure, fmt.Sprintf("%s could not be read: %v", keys[0].Name, err))
		return nil, nil
	}
	r.verifier.work.Add(1)
	for i, e := range executed {
		wrong, answered := r.judge(keys[i], e.Data, e.Err)
		if !answered || wrong != "" && r.verifier.readsLate() {
			again = append(again, keys[i])
			continue
		}
		r.count(keys[i], wrong)
	}
	return keys[len(executed):], again
}

// read checks one key.
func (r *reader) read(ctx context.Context, key journal.Key) {
	for {
		var value []byte
		get := func(s driver.Session) error {
			got, err := s.Get(ctx, key.Name)
			value = bytes.Clone(got) // another reader may use the session next
			return err
		}
		err := r.answered(ctx, get)
		if driver.Classify(err) == sample.Other && !r.renewed {
			err = r.renew(ctx, get, err)
		}
		wrong, answered := r.judge(key, value, err)
		switch {
		case !answered:
			r.found.failure = cmp.Or(r.found.failure, fmt.Sprintf("%s could not be read: %v", key.Name, err))
			r.gaveUp.Store(unanswered(err))
			return
		case wrong == "" || !r.awaitFresh():
			r.count(key, wrong)
			return
		case ctx.Err() != nil:
			return
		}
	}
}

func (r *reader) count(key journal.Key, wrong string) {
	if wrong != "" {
		r.found.violate(wrong)
	}
	if wrong != "" || !key.Inexact {
		r.found.checked++
	}
}

// judge compares the result of a Get with the key's expected state. The result `wrong`
// describes the mismatch, and is empty if there is none.
func (r *reader) judge(key journal.Key, value []byte, err error) (wrong string, answered bool) {
	switch class := driver.Classify(err); {
	case class == sample.NotFound && (key.MayBeAbsent || key.Leased && r.verifier.leasesDue()), class == sample.OK && key.AnyValue:
		return "", true
	case (class == sample.NotFound || class == sample.OK) && key.Ephemeral && r.mayHaveExpired():
		return "", true
	case class == sample.NotFound:
		return fmt.Sprintf("%s is missing, though %s was acknowledged", key.Name, nameWrites(key)), true
	case class != sample.OK:
		return "", false
	}
	for _, w := range key.Values {
		if bytes.Equal(value, r.worker.operations.ValueOf(w.Thread, w.Number)) {
			return "", true
		}
	}
	if key.Acknowledged == 0 {
		return fmt.Sprintf("%s is present, though its deletion was acknowledged", key.Name), true
	}
	return fmt.Sprintf("%s has %s, though %s was acknowledged after it", key.Name, nameValue(value), nameWrites(key)), true
}

// list checks that the number of keys below a prefix is in the expected range, and reports
// whether it could list them.
func (r *reader) list(ctx context.Context, d journal.Directory) bool {
	for ctx.Err() == nil && !r.gaveUp.Load() {
		var keys []string
		err := r.answered(ctx, func(s driver.Session) (err error) {
			keys, err = s.List(ctx, []byte(d.Prefix))
			return err
		})
		if err != nil {
			r.gaveUp.Store(unanswered(err))
			break
		}
		if r.mayHaveExpired() {
			break
		}
		if r.verifier.leasesDue() {
			d.Min, d.Leased = d.Min-d.Leased, 0
		}
		n := int64(len(keys))
		if n >= d.Min && n <= d.Max {
			return true
		}
		if !r.awaitFresh() {
			want := fmt.Sprint(d.Min)
			if d.Max > d.Min {
				want = fmt.Sprintf("%d to %d", d.Min, d.Max)
			}
			r.found.violate(fmt.Sprintf("%s lists %d keys instead of %s", d.Prefix, n, want))
			return true
		}
	}
	return false
}

// answered repeats a request for as long as no node responds. After a fault, a session may
// still be reconnecting although all nodes are ready. Giving up at that point could hide a
// lost write.
func (r *reader) answered(ctx context.Context, ask func(driver.Session) error) error {
	if r.renewed {
		return r.spare.do(ctx, ask)
	}
	own := func() error { return ask(r.worker.session) }
	began := time.Now()
	err := r.verifier.repeat(ctx, began.Add(readBackRenew), own)
	if !unanswered(err) || ctx.Err() != nil {
		return err
	}
	err = r.renew(ctx, ask, err)
	if r.renewed {
		return err
	}
	return r.verifier.repeat(ctx, began.Add(readBackGiveUp), own)
}

// renew sends a request that has failed again, in a new session. If the store answers, the reader keeps
// that session. Otherwise renew returns `failure`.
func (r *reader) renew(ctx context.Context, ask func(driver.Session) error, failure error) error {
	err := r.spare.do(ctx, ask)
	if unanswered(err) || driver.Classify(err) == sample.Other {
		return failure
	}
	r.renewed = true
	r.verifier.replaced.Store(true)
	return err
}

// mayHaveExpired reports whether ephemeral keys may be gone. A session that cannot reach the store
// does not learn that it has expired.
func (r *reader) mayHaveExpired() bool {
	v := r.verifier
	return v.keysExpired() || v.replaced.Load() && slices.ContainsFunc(v.Load.Ops(), sample.Op.Ephemeral)
}

// repeat sends a request until a node responds or the deadline has passed.
func (v *verifier) repeat(ctx context.Context, deadline time.Time, ask func() error) error {
	for ; ; time.Sleep(readBackPause) {
		err := ask()
		v.work.Add(1)
		if !unanswered(err) || ctx.Err() != nil || time.Now().After(deadline) {
			return err
		}
	}
}

func unanswered(err error) bool {
	class := driver.Classify(err)
	return class == driver.Unavailable || class == driver.Timeout
}

// awaitFresh pauses after a wrong result that may just be stale, and reports whether to
// read again. All writes have ended, so a session has to catch up only once.
func (r *reader) awaitFresh() bool {
	if !r.verifier.readsLate() {
		return false
	}
	if r.staleUntil.IsZero() {
		r.staleUntil = time.Now().Add(readBackLate)
	}
	if time.Now().After(r.staleUntil) {
		return false
	}
	time.Sleep(readBackPause)
	return true
}

func nameValue(value []byte) string {
	thread, write, ok := load.ReadStamp(value)
	if !ok {
		return fmt.Sprintf("a value of %d bytes that is not the latest write", len(value))
	}
	return fmt.Sprintf("the value of thread %d's write %d", thread, write)
}

// nameWrites names the last acknowledged writes of a key.
func nameWrites(key journal.Key) string {
	const maxNames = 4
	var names []string
	for _, w := range key.Values[:min(key.Acknowledged, maxNames)] {
		names = append(names, fmt.Sprintf("thread %d's write %d", w.Thread, w.Number))
	}
	if key.Acknowledged > maxNames {
		names = append(names, "another concurrent write")
	}
	return strings.Join(names, " or ")
}
