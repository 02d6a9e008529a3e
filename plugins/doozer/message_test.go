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

// TestAConversation has the driver do all that it can, and compares every message with
// those that were exchanged with a real doozerd. UPDATE=1 records them anew, for which
// a doozerd has to be there.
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

	folder, a, b := []byte("/t/d/"), []byte("/t/d/a_1.x-"), []byte("/t/d/b")
	want := func(what string, err, want error) {
		t.Helper()
		if driver.Classify(err) != driver.Classify(want) {
			t.Errorf("%s: %v, want %v", what, err, want)
		}
	}
	events, err := s.Watch(ctx, folder)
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
	want("compare-and-set on a version that has passed", err, driver.ErrConflict)
	_, err = s.CompareAndSet(ctx, b, nil, version)
	want("compare-and-set of an absent key", err, driver.ErrNotFound)
	want("put", s.Put(ctx, b, []byte{0, 255}), nil)
	numbered, err := s.CreateSequential(ctx, []byte("/t/d/n-"), nil)
	if want("create-sequential", err, nil); len(numbered) != len("/t/d/n-0123456789") {
		t.Errorf("a numbered key is called %s", numbered)
	}
	want("await", errors.Join(s.AwaitPresent(ctx, a), s.AwaitAbsent(ctx, []byte("/t/d/c"))), nil)
	keys, err := s.List(ctx, folder)
	if want("list", err, nil); !slices.Equal(keys, []string{string(a), string(b), numbered}) {
		t.Errorf("listed: %v", keys)
	}
	want("delete", s.Delete(ctx, b), nil)
	_, err = s.Get(ctx, b)
	want("get of what was deleted", err, driver.ErrNotFound)
	want("sync", s.Sync(ctx), nil)

	var seen []string
	for range 6 {
		e := <-events
		seen = append(seen, string(e.Type)+" "+e.Key+" "+string(e.Value))
	}
	if changes := []string{
		"created /t/d/a_1.x- one", "changed /t/d/a_1.x- two", "changed /t/d/a_1.x- three", "created /t/d/b \x00\xff",
		"created " + numbered + " ", "deleted /t/d/b ",
	}; !slices.Equal(seen, changes) {
		t.Errorf("watched:\n%q, want\n%q", seen, changes)
	}
	want("clean", opened.(driver.Cleaner).Clean(ctx, []byte("/t/")), nil)
	if keys, err := s.List(ctx, folder); len(keys) > 0 || err != nil {
		t.Errorf("left: %v, %v", keys, err)
	}
}

// TestWhatCannotBeSent: a packet that is too long would stop the store for ever.
func TestWhatCannotBeSent(t *testing.T) {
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
			t.Errorf("%s is at %s, want %s; that is the key %s", key, path, want, keyOf(path))
		}
	}
}

// TestOthersThatAnswer: what is no doozerd is said to be none, and does not take up memory.
func TestOthersThatAnswer(t *testing.T) {
	for answer, want := range map[string]string{
		"HTTP/1.1 400 Bad Request\r\n\r\n": "a message of 1213486160 bytes is announced: is it a doozerd?",
		"\x00\x00\x00\x02\x08\x02":         "doozerd answered request 2, and 1 was sent",
		"\x00\x00\x00\x01\x08":             "doozerd sent what is no message of its protocol",
	} {
		node := listen(t, func(_ int, client net.Conn) {
			_, _ = receive(client)
			_, _ = client.Write([]byte(answer))
		})
		if _, err := new(store).reach(context.Background(), node); err == nil || !strings.Contains(err.Error(), want) || driver.Classify(err) != driver.Unavailable || !driver.IsRefused(err) {
			t.Errorf("%q: %v, want %s", answer, err, want)
		}
	}
}

// TestAFolderWithoutEnd: a server that names a file below each file is no doozerd, and
// is not followed for ever.
func TestAFolderWithoutEnd(t *testing.T) {
	entry := "\x08\x01\x2a\x64" + strings.Repeat("x", 100)
	l, err := new(store).dial(t.Context(), listen(t, func(_ int, client net.Conn) {
		for {
			if _, err := receive(client); err != nil || send(client, []byte(entry)) != nil {
				return
			}
		}
	}))
	if err != nil {
		t.Fatal(err)
	}
	defer l.cut()
	if _, _, err := l.files("/t"); err == nil || !strings.Contains(err.Error(), "too long to have been written") {
		t.Error(err)
	}
}

func FuzzResponse(f *testing.F) {
	for _, connection := range readTape(f) {
		for _, e := range connection {
			f.Add(e.response)
		}
	}
	f.Fuzz(func(t *testing.T, message []byte) {
		var r response
		if err := r.parse(message); err == nil && len(r.path)+len(r.value)+len(r.detail) > len(message) {
			t.Errorf("%x has more in it than it is long: %+v", message, r)
		}
	})
}
