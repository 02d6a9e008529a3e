package doozer

import (
	"context"
	"errors"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

// TestAConversation exercises every operation and compares each request with a recording
// of a real doozerd. UPDATE=1 records again, which requires doozerd.
func TestAConversation(t *testing.T) {
	var node string
	if os.Getenv("UPDATE") == "" {
		node = replay(t)
	} else {
		needsServer(t)
		node = record(t, drivertest.Deploy(t, Driver(), driver.Setup{}).Endpoints()[0])
	}
	ctx := t.Context()
	opened, err := Driver().Open(ctx, driver.Setup{Nodes: 1, External: true, Endpoints: []string{node}, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	if version, err := opened.(driver.Versioner).Version(ctx); version != "doozerd 0.9.0-alpha" {
		t.Errorf("version %q: %v", version, err)
	}
	one, err := opened.Session(ctx, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer one.Close()
	s := one.(*session)

	dir, a, b := []byte("/t/d/"), []byte("/t/d/a_1.x-"), []byte("/t/d/b")
	want := func(what string, err, want error) {
		t.Helper()
		if driver.Classify(err) != driver.Classify(want) {
			t.Errorf("%s: %v, want %v", what, err, want)
		}
	}
	events, err := s.Watch(ctx, dir)
	if err != nil {
		t.Fatal(err)
	}
	want("set of an absent key", s.Set(ctx, a, nil), driver.ErrNotFound)
	want("delete of an absent key", s.Delete(ctx, a), driver.ErrNotFound)
	want("create", s.Create(ctx, a, []byte("one")), nil)
	want("second create", s.Create(ctx, a, nil), driver.ErrExists)
	want("set", s.Set(ctx, a, []byte("two")), nil)
	value, version, err := s.GetVersion(ctx, a)
	if want("get", err, nil); string(value) != "two" || version == 0 {
		t.Errorf("%q in version %d", value, version)
	}
	next, err := s.CompareAndSet(ctx, a, []byte("three"), version)
	if want("compare-and-set", err, nil); next <= version {
		t.Errorf("version %d after %d", next, version)
	}
	_, err = s.CompareAndSet(ctx, a, nil, version)
	want("compare-and-set with an outdated version", err, driver.ErrConflict)
	_, err = s.CompareAndSet(ctx, b, nil, version)
	want("compare-and-set of an absent key", err, driver.ErrNotFound)
	want("put", s.Put(ctx, b, []byte{0, 255}), nil)
	sequential, err := s.CreateSequential(ctx, []byte("/t/d/n-"), nil)
	if want("create-sequential", err, nil); len(sequential) != len("/t/d/n-0123456789") {
		t.Errorf("unexpected sequential key %s", sequential)
	}
	want("await", errors.Join(s.AwaitPresent(ctx, a), s.AwaitAbsent(ctx, []byte("/t/d/c"))), nil)
	keys, err := s.List(ctx, dir)
	if want("list", err, nil); !slices.Equal(keys, []string{string(a), string(b), sequential}) {
		t.Errorf("listed: %v", keys)
	}
	want("delete", s.Delete(ctx, b), nil)
	_, err = s.Get(ctx, b)
	want("get of a deleted key", err, driver.ErrNotFound)
	want("sync", s.Sync(ctx), nil)

	var seen []string
	for range 6 {
		e := <-events
		seen = append(seen, string(e.Type)+" "+e.Key+" "+string(e.Value))
	}
	if changes := []string{
		"created /t/d/a_1.x- one", "changed /t/d/a_1.x- two", "changed /t/d/a_1.x- three", "created /t/d/b \x00\xff",
		"created " + sequential + " ", "deleted /t/d/b ",
	}; !slices.Equal(seen, changes) {
		t.Errorf("watched:\n%q, want\n%q", seen, changes)
	}
	want("clean", opened.(driver.Cleaner).Clean(ctx, []byte("/t/")), nil)
	if keys, err := s.List(ctx, dir); len(keys) > 0 || err != nil {
		t.Errorf("left: %v, %v", keys, err)
	}
}

// An oversized packet would halt the cluster permanently.
func TestRejectsOversizedValue(t *testing.T) {
	worst := pathOf(nil, []byte(strings.Repeat("/a_", 83)))
	if err := fits(worst, make([]byte, largestValue)); err != nil {
		t.Error(err)
	}
	if err := fits(worst, make([]byte, packet-len(worst))); err == nil || driver.Classify(err) != driver.Other {
		t.Errorf("%v", err)
	}
}

func TestKeysAndPaths(t *testing.T) {
	for key, want := range map[string]string{"/a-b/0": "/a-b/0", "/_/.": "/.-/..", "/._-": "/...--", "/.-": "/..-", "/a.never": "/a..never"} {
		path := string(pathOf(nil, []byte(key)))
		if path != want || keyOf(path) != key || !isKey(path) {
			t.Errorf("path of %s = %s, want %s; it decodes to %s", key, path, want, keyOf(path))
		}
	}
}

// A server that is not a doozerd must be reported as such, without causing a large
// allocation.
func TestRejectsOtherProtocols(t *testing.T) {
	for resp, want := range map[string]string{
		"HTTP/1.1 400 Bad Request\r\n\r\n": "response length of 1213486160 bytes is too large: the server may not be a doozerd",
		"\x00\x00\x00\x02\x08\x02":         "doozerd responded with tag 2, want 1",
		"\x00\x00\x00\x01\x08":             "doozerd sent a malformed message",
	} {
		node := listen(t, func(_ int, client net.Conn) {
			_, _ = receive(client)
			_, _ = client.Write([]byte(resp))
		})
		if _, err := new(store).reach(context.Background(), node); err == nil || !strings.Contains(err.Error(), want) || driver.Classify(err) != driver.Unavailable || !driver.IsRefused(err) {
			t.Errorf("%q: %v, want %s", resp, err, want)
		}
	}
}

// The mock server lists another entry below every entry. The walk must still end.
func TestWalkStopsOnEndlessTree(t *testing.T) {
	entry := "\x08\x01\x2a\x64" + strings.Repeat("x", 100)
	c, err := new(store).dial(t.Context(), listen(t, func(_ int, client net.Conn) {
		for {
			if _, err := receive(client); err != nil || send(client, []byte(entry)) != nil {
				return
			}
		}
	}))
	if err != nil {
		t.Fatal(err)
	}
	defer c.abort()
	if _, _, err := c.files("/t"); err == nil || !strings.Contains(err.Error(), "too long to have been written") {
		t.Error(err)
	}
}

func FuzzResponse(f *testing.F) {
	for _, exchanges := range readTape(f) {
		for _, e := range exchanges {
			f.Add(e.response)
		}
	}
	f.Fuzz(func(t *testing.T, message []byte) {
		var r response
		if err := r.parse(message); err == nil && len(r.path)+len(r.value)+len(r.detail) > len(message) {
			t.Errorf("the fields decoded from %x are longer than the message: %+v", message, r)
		}
	})
}
