package conformance

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

// syncs checks that after a sync, a session sees all writes that were acknowledged before
// the sync.
func syncs(t *trial) (string, string) {
	const sessions, rounds = 3, 12
	writer, readers := t.session(), t.sessions(sessions)
	key := t.key("a")
	t.must("create", writer.Create(t.ctx, key, []byte("-1")))
	for i := range rounds {
		t.must("set", writer.Set(t.ctx, key, []byte(strconv.Itoa(i))))
		for _, s := range readers {
			t.must("sync", s.Sync(t.ctx))
			got, err := s.Get(t.ctx, key)
			t.must("get", err)
			if string(got) != strconv.Itoa(i) {
				t.failf("after a sync a session read %s from %s, but the write of %d had already been acknowledged", got, key, i)
			}
		}
	}
	return "", fmt.Sprintf("none of %d reads after a sync was stale", sessions*rounds)
}

// consistency checks the read consistency that the driver declares.
func consistency(t *trial) (string, string) {
	switch t.claims.reads() {
	case driver.Linearizable:
		return linearizable(t)
	case driver.Sequential:
		return sequential(t)
	}
	return string(t.claims.reads()), "as declared"
}

// linearizable runs concurrent operations on a few keys and checks that the history is
// linearizable.
func linearizable(t *trial) (string, string) {
	const sessions, keys, asks, within = 5, 3, 150, 30 * time.Second
	del := func(s *client.Session, ctx context.Context, key, _ []byte) error { return s.Delete(ctx, key) }
	read := func(s *client.Session, ctx context.Context, key, _ []byte) error {
		_, err := s.Get(ctx, key)
		return err
	}
	ops := []func(s *client.Session, ctx context.Context, key, value []byte) error{
		(*client.Session).Create, (*client.Session).Set, (*client.Session).Set, del, read, read, read, read,
	}
	if t.claims.can(sample.OpPut) {
		ops = append(ops, (*client.Session).Put)
	}
	all := t.sessions(sessions)
	before := len(t.history.all())
	end := time.Now().Add(within)
	t.together(all, func(i int, s *client.Session) {
		random := rand.New(rand.NewPCG(3, uint64(i)))
		for n := 0; n < asks && time.Now().Before(end); n++ {
			key := t.key(strconv.Itoa(random.IntN(keys)))
			switch err := ops[random.IntN(len(ops))](s, t.ctx, key, fmt.Appendf(nil, "%d-%d", i, n)); driver.Classify(err) {
			case sample.OK, sample.Exists, sample.NotFound:
			default:
				t.must("an operation in the linearizability check", err)
			}
		}
	})
	asked := t.history.all()[before:]
	if wrong := decide(asked, within); wrong != nil {
		panic(wrong)
	}
	return "linearizable", fmt.Sprintf("checked a history of %d operations from %d sessions", len(asked), sessions)
}

// sequential checks that a session's reads are monotonic and that it reads its own writes.
func sequential(t *trial) (string, string) {
	key := t.key("a")
	reads, _ := t.ascends(4, [][]byte{key}, func(writer *client.Session, count string) {
		t.must("set", writer.Set(t.ctx, key, []byte(count)))
		if got, err := writer.Get(t.ctx, key); err != nil || string(got) != count {
			t.failf("a session wrote %s to %s, but its next get returned %q (%v)", count, key, got, err)
		}
	})
	return "sequential", fmt.Sprintf("checked %d reads that ran concurrently with one writer", reads)
}

// ascends checks that reads are monotonic across keys. One session writes an increasing
// counter to all keys while the other sessions read, until there are enough reads and
// writes. Reads come in bursts, because back-to-back reads are the most likely to expose
// reordering. Pauses between bursts limit the number of reads when writes are slow.
func (t *trial) ascends(readers int, keys [][]byte, write func(writer *client.Session, count string)) (reads, writes int64) {
	const minReads, minWrites, burst = 400, 60, 4
	all := t.sessions(1 + readers)
	for _, key := range keys {
		t.must("create", all[0].Create(t.ctx, key, []byte("0")))
	}
	for _, s := range all {
		for _, key := range keys {
			t.reads(s, key, "0", "its creation")
		}
	}
	var done, read atomic.Int64
	var over atomic.Bool
	t.together(all, func(i int, s *client.Session) {
		defer over.Store(true)
		if i == 0 {
			for !over.Load() && (done.Load() < minWrites || read.Load() < minReads) {
				write(s, strconv.FormatInt(done.Add(1), 10))
			}
			return
		}
		random := rand.New(rand.NewPCG(5, uint64(i)))
		last, from := int64(0), keys[0]
		for n := 1; !over.Load(); n++ {
			key := keys[random.IntN(len(keys))]
			text, err := s.Get(t.ctx, key)
			t.must("get", err)
			count, err := strconv.ParseInt(string(text), 10, 64)
			if err != nil || count < last {
				t.failAt(string(key), "non-monotonic reads: a session read %d from %s and then %q from %s", last, from, text, key)
			}
			last, from = count, key
			read.Add(1)
			if n%burst == 0 {
				time.Sleep(time.Millisecond)
			}
		}
	})
	return read.Load(), done.Load()
}
