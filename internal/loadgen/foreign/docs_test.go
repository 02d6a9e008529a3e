package foreign

import (
	"bufio"
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// vector is an example from plugins/pymap/frames.md: a request to the plugin, and its
// response.
type vector struct {
	name         string
	asks, answer []byte
}

// vectors reads the examples from plugins/pymap/frames.md, in order.
func vectors(t testing.TB) []vector {
	t.Helper()
	page, err := os.ReadFile(testenv.Path("plugins/pymap/frames.md"))
	if err != nil {
		t.Fatal(err)
	}
	var all []vector
	part := regexp.MustCompile(`'([^']*)'|[0-9a-f]+|#.*`)
	for _, example := range regexp.MustCompile("(?s)```frames ([a-z-]+)\n(.*?)```").FindAllSubmatch(page, -1) {
		v := vector{name: string(example[1])}
		for line := range strings.Lines(string(example[2])) {
			side := &v.asks
			if line[0] == '<' {
				side = &v.answer
			}
			for _, found := range part.FindAllStringSubmatch(line[1:], -1) {
				switch found[0][0] {
				case '#':
				case '\'':
					*side = append(*side, found[1]...)
				default:
					data, err := hex.DecodeString(found[0])
					if err != nil {
						t.Fatalf("%s: %s: %v", v.name, found[0], err)
					}
					*side = append(*side, data...)
				}
			}
		}
		all = append(all, v)
	}
	return all
}

// frames splits data into its frames.
func frames(t testing.TB, data []byte) (all [][]byte) {
	t.Helper()
	for len(data) > 0 {
		end := frameHead + int(order.Uint32(data))
		all, data = append(all, data[:end]), data[end:]
	}
	return all
}

// played returns a connection to a fake process that expects a vector's request and sends
// its response.
func played(t *testing.T, v vector) *connection {
	t.Helper()
	ours, theirs := net.Pipe()
	done := make(chan struct{})
	go func() {
		defer close(done)
		asked := make([]byte, len(v.asks))
		if _, err := io.ReadFull(theirs, asked); err != nil || !bytes.Equal(asked, v.asks) {
			t.Errorf("it was sent (-want +got):\n%s", cmp.Diff(hex.Dump(v.asks), hex.Dump(asked)))
		}
		_, _ = theirs.Write(v.answer) // the test fails elsewhere if the response is not read
	}()
	t.Cleanup(func() { ours.Close(); <-done; theirs.Close() })
	return &connection{socket: ours, in: bufio.NewReader(ours)}
}

// TestDocumentedFrameExamples plays each example against the engine's side.
func TestDocumentedFrameExamples(t *testing.T) {
	setup := driver.Setup{Nodes: 1, Reads: driver.Linearizable, Options: map[string]string{"x": "y"}, Timeout: 5 * time.Second}
	number := 0
	documents := map[string]struct {
		question
		want string
	}{
		"describe":   {question{Ask: "describe"}, `map[capabilities:[put provision] name:mystore summary:a store version:1]`},
		"prepare":    {question{Ask: "prepare", Setup: &setup}, `map[guarantees:map[connections:1 durability:fsync held_by:majority reads:linearizable] ports:2]`},
		"provision":  {question{Ask: "provision", Setup: &setup, Places: []driver.Place{{Dir: "/d", Ports: []int{1, 2}}}}, `map[nodes:[map[command:[server] endpoint:127.0.0.1:1 name:node-1 ready:map[address:127.0.0.1:1]]]]`},
		"initiate":   {question{Ask: "initiate", Setup: &setup, Places: []driver.Place{{Dir: "/d", Ports: []int{1, 2}}}}, `map[]`},
		"clean":      {question{Ask: "clean", Prefix: "/benchctl/7/"}, `map[]`},
		"start-node": {question{Ask: "start-node", Node: "node-1"}, `there is no node node-1`},
		"open":       {question{Ask: "open", Setup: &setup}, `map[version:mystore 2.1]`},
		"session":    {question{Ask: "session", Setup: &setup, Session: &number}, `unavailable: nobody answers`},
		"close":      {question{Ask: "close"}, `map[]`},
		"abandon":    {question{Ask: "abandon"}, `map[]`},
	}
	a, b := []byte("/a"), []byte("/b")
	requests := map[string]struct {
		do   func(ctx context.Context, s *session) (any, error)
		want string
	}{
		"create":       {func(ctx context.Context, s *session) (any, error) { return nil, s.Create(ctx, a, []byte("one")) }, "<nil> <nil>"},
		"create-again": {func(ctx context.Context, s *session) (any, error) { return nil, s.Create(ctx, a, []byte("two")) }, "<nil> exists"},
		"set":          {func(ctx context.Context, s *session) (any, error) { return nil, s.Set(ctx, a, []byte("two")) }, "<nil> <nil>"},
		"put":          {func(ctx context.Context, s *session) (any, error) { return nil, s.Put(ctx, b, []byte("three")) }, "<nil> <nil>"},
		"get":          {func(ctx context.Context, s *session) (any, error) { v, err := s.Get(ctx, a); return string(v), err }, "two <nil>"},
		"list":         {func(ctx context.Context, s *session) (any, error) { return s.List(ctx, []byte("/")) }, "[/a /b] <nil>"},
		"delete":       {func(ctx context.Context, s *session) (any, error) { return nil, s.Delete(ctx, b) }, "<nil> <nil>"},
		"get-absent":   {func(ctx context.Context, s *session) (any, error) { v, err := s.Get(ctx, b); return string(v), err }, " not-found"},
		"create-ephemeral": {func(ctx context.Context, s *session) (any, error) {
			return nil, s.CreateEphemeral(ctx, []byte("/e"), []byte("x"))
		}, "<nil> other: disk full"},
		"create-sequential": {func(ctx context.Context, s *session) (any, error) {
			return s.CreateSequential(ctx, []byte("/s-"), []byte("x"))
		}, "/s-0001 <nil>"},
		"create-ephemeral-sequential": {func(ctx context.Context, s *session) (any, error) {
			return s.CreateEphemeralSequential(ctx, []byte("/s-"), []byte("x"))
		}, "/s-0002 <nil>"},
		"get-version": {func(ctx context.Context, s *session) (any, error) {
			v, version, err := s.GetVersion(ctx, a)
			return fmt.Sprint(string(v), version), err
		}, "one7 <nil>"},
		"compare-and-set": {func(ctx context.Context, s *session) (any, error) {
			return s.CompareAndSet(ctx, a, []byte("two"), 7)
		}, "8 <nil>"},
		"transaction": {func(ctx context.Context, s *session) (any, error) {
			return nil, s.SetAll(ctx, [][]byte{a, b}, [][]byte{[]byte("x"), []byte("x")})
		}, "<nil> not-found"},
		"sync":          {func(ctx context.Context, s *session) (any, error) { return nil, s.Sync(ctx) }, "<nil> <nil>"},
		"await-present": {func(ctx context.Context, s *session) (any, error) { return nil, s.AwaitPresent(ctx, a) }, "<nil> <nil>"},
		"await-absent":  {func(ctx context.Context, s *session) (any, error) { return nil, s.AwaitAbsent(ctx, a) }, "<nil> <nil>"},
		"incident":      {func(ctx context.Context, s *session) (any, error) { v, err := s.Get(ctx, a); return string(v), err }, "two <nil>"},
		"batch": {func(ctx context.Context, s *session) (any, error) {
			at := func(shown int64) time.Time { return s.store.clock.time(shown) }
			s.Add(sample.OpSet, at(9000), a, []byte("four"))
			s.Add(sample.OpGet, at(10_000), a, nil)
			s.Add(sample.OpGet, at(11_000), a, nil)
			done, err := s.Execute(ctx, at(12_000))
			var got string
			for _, e := range done {
				got += fmt.Sprintf("%d+%d %s;", s.store.clock.shows(e.Start), e.Latency, e.Data)
			}
			return got, err
		}, "9100+1000 ;10200+2000 four; <nil>"},
		"watch": {func(ctx context.Context, s *session) (any, error) {
			events, err := follow(ctx, s.own, []byte("/a/"), time.Minute)
			if err != nil {
				return nil, err
			}
			one, two := <-events, <-events
			return fmt.Sprintf("%s %s %s %d, %s %s %s %d", one.Type, one.Key, one.Value, one.Missed, two.Type, two.Key, two.Value, two.Missed), nil
		}, "created /a/b one 0, deleted /a/b 2 <nil>"},
	}
	incident := ""
	for _, v := range vectors(t) {
		t.Run(v.name, func(t *testing.T) {
			c := played(t, v)
			if document, ok := documents[v.name]; ok {
				var answer any
				err := c.ask(t.Context(), document.question, &answer)
				if got := fmt.Sprint(answer); err == nil && got != document.want || err != nil && err.Error() != document.want {
					t.Errorf("%s, %v; want %s", got, err, document.want)
				}
				return
			}
			request, ok := requests[v.name]
			if !ok {
				t.Fatal("nobody plays this example")
			}
			// Set the clock so that the example's timestamps are the current time.
			st := &store{within: time.Minute, ahead: 3, clock: clock{epoch: time.Now()}}
			st.Notify(func(i driver.Incident) { incident = fmt.Sprint(i) })
			c.store = st
			s := &session{store: st, own: c, waits: c, able: []driver.Capability{driver.CapabilitySync}}
			result, err := request.do(t.Context(), s)
			if got := fmt.Sprint(result, " ", errors.Unwrap(fmt.Errorf("%w", err))); strings.Join(strings.Fields(got), " ") != strings.Join(strings.Fields(request.want), " ") {
				t.Errorf("%s; want %s", got, request.want)
			}
		})
	}
	if incident != "{session-lost 127.0.0.1:1 reset by peer}" {
		t.Errorf("incident: %s", incident)
	}
}
