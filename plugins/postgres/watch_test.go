package postgres

import (
	"bytes"
	"context"
	"crypto/rand"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

func (r *sessionRig) watch(ctx context.Context, s *session, prefix string) <-chan driver.WatchEvent {
	r.t.Helper()
	events, err := s.Watch(ctx, []byte(prefix))
	r.must(err)
	return events
}

// expect fails the test unless the next event is the given one.
func (r *sessionRig) expect(events <-chan driver.WatchEvent, kind driver.WatchType, key string, value []byte) {
	r.t.Helper()
	select {
	case e := <-events:
		if e.Type != kind || e.Key != key || !bytes.Equal(e.Value, value) {
			r.t.Fatalf("got %s %s with %d bytes, want %s %s with %d", e.Type, e.Key, len(e.Value), kind, key, len(value))
		}
	case <-time.After(time.Minute):
		r.t.Fatalf("no event for %s", key)
	}
}

func TestWatches(t *testing.T) {
	rig := newSessionRig(t, driver.Setup{})
	t.Run("only watched writes notify", func(t *testing.T) { testOnlyWatchedWritesNotify(rig.sub(t)) })
	for _, target := range []string{"/race/", "/race/key"} {
		t.Run("a listener waits for a write that has not seen it: "+target, func(t *testing.T) { testListenerWaits(rig.sub(t), target) })
	}
	t.Run("values of any length, and equal ones", func(t *testing.T) {
		r := rig.sub(t)
		s := r.client()
		events := r.watch(t.Context(), r.client(), "/values/")
		long := "/values/" + string(bytes.Repeat([]byte("k"), 242))
		keys := [][]byte{[]byte("/values/a"), []byte(long)}
		for _, key := range keys {
			r.must(s.Create(t.Context(), key, nil))
			r.expect(events, driver.Created, string(key), nil)
		}
		for _, size := range []int{1, 5399, 5400, 5401, 10800, 2 << 20} {
			random := make([]byte, size)
			_, _ = rand.Read(random)
			for _, value := range [][]byte{random, make([]byte, size)} {
				r.must(s.SetAll(t.Context(), keys, [][]byte{value, value}))
				r.expect(events, driver.Changed, "/values/a", value)
				r.expect(events, driver.Changed, long, value)
			}
		}
	})
	t.Run("a lost listener ends its watch and is forgotten", func(t *testing.T) {
		r := rig.sub(t)
		events := r.watch(t.Context(), r.client(), "/lost/")
		r.exec(r.admin, "SELECT pg_terminate_backend(pid) FROM {schema}.watches WHERE target = '/lost/'")
		if event, open := <-events; open {
			t.Errorf("got %+v", event)
		}
		r.await("NOT EXISTS (SELECT FROM {schema}.watches)")
	})
}

func testOnlyWatchedWritesNotify(r *sessionRig) {
	ctx := r.t.Context()
	writer := r.client()
	spy := r.connect(0)
	for _, target := range []string{"/", "/a/", "/b/", "/a/1", "/b/1"} {
		var channel string
		r.must(spy.QueryRow(ctx, expand(r.Setup, "SELECT {schema}.channel($1)"), target).Scan(&channel))
		r.exec(spy, "LISTEN "+channel)
	}
	r.exec(spy, "LISTEN done")
	notified := func(key string) int {
		r.must(writer.Put(ctx, []byte(key), nil))
		r.exec(r.admin, "NOTIFY done")
		for count := 0; ; count++ {
			notification, err := spy.WaitForNotification(ctx)
			r.must(err)
			if notification.Channel == "done" {
				return count
			}
		}
	}
	counts := []int{notified("/a/1")}
	r.await("NOT EXISTS (SELECT FROM pg_trigger WHERE tgname = 'notify')")
	watching, cancel := context.WithCancel(ctx)
	defer cancel()
	r.watch(watching, r.client(), "/a/")
	r.watch(watching, r.client(), "/a/")
	r.must(r.client().AwaitPresent(ctx, []byte("/a/1")))
	r.await("count(*) = 2 FROM {schema}.watches")
	counts = append(counts, notified("/a/1"), notified("/b/1"))
	cancel()
	r.await("NOT EXISTS (SELECT FROM {schema}.watches)")
	counts = append(counts, notified("/a/1"))
	if !slices.Equal(counts, []int{0, 1, 0, 0}) {
		r.t.Errorf("notifications before the watches, inside and outside their prefix, and after them: %v", counts)
	}
}

func testListenerWaits(r *sessionRig, target string) {
	ctx, cancel := context.WithTimeout(r.t.Context(), time.Minute)
	defer cancel()
	s := r.client()
	r.watch(ctx, s, "/elsewhere/") // creates the trigger, whose table lock would also wait
	early := r.connect(0)
	r.exec(early, "DELETE FROM {schema}.keys")
	r.exec(early, "BEGIN; INSERT INTO {schema}.keys VALUES ('/race/key', '')")
	var events <-chan driver.WatchEvent
	started := inBackground(func() (err error) {
		if target == "/race/key" {
			return s.AwaitPresent(ctx, []byte(target))
		}
		events, err = s.Watch(ctx, []byte(target))
		return err
	})
	r.await(waitingFor("advisory"))
	r.must(r.client().Create(ctx, []byte("/race/late"), nil)) // the gate does not hold up writers
	r.exec(early, "COMMIT")
	r.must(<-started)
	if events != nil {
		r.expect(events, driver.Created, "/race/late", nil)
	}
}

func FuzzDecodePayload(f *testing.F) {
	f.Add("I /a 4 0 YWJj\n", "I /a 4 3 ZA==")
	f.Add("D /a 0 0 ", "U /b 9 3 YQ==")
	f.Add("I /a", "X /a 1 0 YQ==")
	f.Fuzz(func(t *testing.T, first, second string) {
		var event driver.WatchEvent
		for _, payload := range []string{first, second} {
			complete, err := decodePayload(payload, &event)
			if complete && (err != nil || event.Type == "") {
				t.Errorf("%q completed %+v with the error %v", payload, event, err)
			}
		}
	})
}
