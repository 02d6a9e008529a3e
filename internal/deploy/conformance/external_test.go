package conformance_test

import (
	"bufio"
	"context"
	"encoding/binary"
	"encoding/json"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/loadgen/foreign"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// TestOutOfProcessDriver runs the suite on the fake driver over the frames protocol, as
// used by plugins without an engine.
func TestOutOfProcessDriver(t *testing.T) {
	t.Parallel()
	d, err := foreign.Connect(t.Context(), listen(t, wholeDriver("")))
	if err != nil {
		t.Fatal(err)
	}
	results := drivertest.Results(t, d, driver.Setup{})
	// The driver declares these functions, but frames cannot carry their requests.
	notForwarded := []conformance.Function{
		conformance.Range, conformance.VersionedWrite, conformance.Lease, conformance.Multi, conformance.Compaction, conformance.InFlight,
		conformance.NativeLock, conformance.NativeElection,
	}
	for _, r := range results {
		want := conformance.Passed
		if slices.Contains(notForwarded, r.Function) || r.Case == "failover" { // failover needs several nodes
			want = conformance.Lacking
		}
		if r.Verdict != want {
			t.Errorf("%+v", r)
		}
	}
	if len(results) != len(conformance.Cases()) {
		t.Errorf("%d of %d cases", len(results), len(conformance.Cases()))
	}
}

// listen serves a driver over the frames protocol, implemented only from
// plugins/pymap/frames.md, and returns the socket's path.
func listen(t *testing.T, d driver.Driver) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "frames") // t.TempDir may be too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("unix", filepath.Join(dir, "s"))
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	var first net.Conn
	serving.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			if first == nil {
				first = conn
			}
			serving.Go((&served{driver: d, conn: conn, in: bufio.NewReader(conn)}).serve)
		}
	})
	t.Cleanup(func() {
		listener.Close()
		first.Close() // the driver keeps this connection open for the life of its process
		serving.Wait()
		os.RemoveAll(dir)
	})
	return listener.Addr().String()
}

// served is the server side of one frames connection.
type served struct {
	driver  driver.Driver
	conn    net.Conn
	in      *bufio.Reader
	store   driver.Store
	session driver.Session
	looked  chan struct{} // closed when the background Peek returns; nil if there is none
}

func (s *served) serve() {
	defer s.close()
	defer s.conn.Close()
	for {
		if s.looked != nil {
			<-s.looked
		}
		head := make([]byte, 5)
		if _, err := io.ReadFull(s.in, head); err != nil {
			return
		}
		body := make([]byte, binary.BigEndian.Uint32(head))
		if _, err := io.ReadFull(s.in, body); err != nil {
			return
		}
		if head[4] == 1 {
			s.write(1, s.answer(body))
			continue
		}
		s.execute(body)
	}
}

func (s *served) write(kind byte, body []byte) {
	frame := append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), kind)
	_, _ = s.conn.Write(append(frame, body...)) // the client may have gone
}

func (s *served) close() {
	if s.session != nil {
		_ = s.session.Close()
	}
	if s.store != nil {
		_ = s.store.Close()
	}
}

func (s *served) answer(question []byte) []byte {
	var q struct {
		Ask     string
		Setup   driver.Setup
		Session int
	}
	ctx, err := context.Background(), json.Unmarshal(question, &q)
	var answer any = struct{}{}
	switch {
	case err != nil:
	case q.Ask == "describe":
		d := protocol.Describe(s.driver)
		d.Capabilities = driver.CapabilitiesOf(s.driver.Info().Session)
		answer = d
	case q.Ask == "prepare":
		var g driver.Guarantees
		g, err = s.driver.Guarantees(ctx, q.Setup)
		answer = map[string]any{"guarantees": g}
	case q.Ask == "open" || q.Ask == "session":
		if s.store, err = s.driver.Open(ctx, q.Setup); err == nil && q.Ask == "session" {
			s.session, err = s.store.Session(ctx, q.Session)
		}
	case q.Ask == "abandon":
		err = s.session.(driver.Abandoner).Abandon()
	case q.Ask == "close":
		s.close()
	}
	if err != nil {
		answer = map[string]any{"error": err.Error(), "status": driver.Classify(err)}
	}
	text, _ := json.Marshal(answer) // these values always marshal
	return text
}

func (s *served) execute(body []byte) {
	until := int64(binary.BigEndian.Uint64(body))
	var results []byte
	for body = body[8:]; len(body) > 0; {
		op, key, value := body[0], int(binary.BigEndian.Uint16(body[1:])), int(binary.BigEndian.Uint32(body[3:]))
		due := int64(binary.BigEndian.Uint64(body[7:]))
		rest := body[15:]
		body = rest[key+value:]
		time.Sleep(time.Duration(due - shown()))
		start := shown()
		if results != nil && start >= until {
			break
		}
		if op == 15 {
			s.watch(rest[:key])
			return
		}
		data, err := s.request(op, rest[:key], rest[key:key+value])
		if err != nil {
			data = []byte(err.Error())
		}
		results = append(results, byte(driver.Classify(err)))
		results = binary.BigEndian.AppendUint64(results, uint64(start))
		results = binary.BigEndian.AppendUint64(results, uint64(shown()-start))
		results = binary.BigEndian.AppendUint32(results, uint32(len(data)))
		results = append(results, data...)
	}
	s.write(2, results)
}

// shown reads the simulated process's clock, which has its own origin.
func shown() int64 { return int64(time.Since(began)) + 1e9 }

var began = time.Now()

// request executes one operation. Closing the connection cancels a wait.
func (s *served) request(op byte, key, value []byte) ([]byte, error) {
	ctx, done := context.WithCancel(context.Background())
	defer done()
	version := func(n int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)) }
	if op == 132 || op == 133 {
		s.looked = make(chan struct{})
		go func() {
			defer close(s.looked)
			if _, err := s.in.Peek(1); err != nil {
				done()
			}
		}()
	}
	switch op {
	case 1:
		return nil, s.session.Create(ctx, key, value)
	case 2:
		return nil, s.session.Set(ctx, key, value)
	case 3:
		return nil, s.session.(driver.Putter).Put(ctx, key, value)
	case 4:
		return s.session.Get(ctx, key)
	case 5:
		return nil, s.session.Delete(ctx, key)
	case 6:
		keys, err := s.session.List(ctx, key)
		return []byte(strings.Join(keys, "\n")), err
	case 7:
		return nil, s.session.(driver.EphemeralCreator).CreateEphemeral(ctx, key, value)
	case 8:
		created, err := s.session.(driver.SequentialCreator).CreateSequential(ctx, key, value)
		return []byte(created), err
	case 9:
		now, err := s.session.(driver.CompareAndSetter).CompareAndSet(ctx, key, value[8:], int64(binary.BigEndian.Uint64(value)))
		return version(now), err
	case 11:
		var keys, values [][]byte
		for len(value) > 0 {
			k, v := 6+int(binary.BigEndian.Uint16(value)), int(binary.BigEndian.Uint32(value[2:]))
			keys, values, value = append(keys, value[6:k]), append(values, value[k:k+v]), value[k+v:]
		}
		return nil, s.session.(driver.Transactor).SetAll(ctx, keys, values)
	case 129:
		found, now, err := s.session.(driver.CompareAndSetter).GetVersion(ctx, key)
		return append(version(now), found...), err
	case 130:
		created, err := s.session.(driver.EphemeralSequentialCreator).CreateEphemeralSequential(ctx, key, value)
		return []byte(created), err
	case 131:
		return nil, s.session.(driver.Syncer).Sync(ctx)
	case 132:
		return nil, s.session.(driver.Awaiter).AwaitPresent(ctx, key)
	case 133:
		return nil, s.session.(driver.Awaiter).AwaitAbsent(ctx, key)
	}
	return nil, nil // no-op
}

// watch sends changes until the connection ends.
func (s *served) watch(prefix []byte) {
	ctx, done := context.WithCancel(context.Background())
	events, err := s.session.(driver.Watcher).Watch(ctx, prefix)
	s.write(2, append([]byte{byte(driver.Classify(err))}, make([]byte, 20)...))
	go func() {
		_, _ = s.in.Peek(1)
		done()
	}()
	for e := range events {
		change := []byte{byte(slices.Index([]driver.WatchType{driver.Created, driver.Changed, driver.Deleted}, e.Type))}
		change = binary.BigEndian.AppendUint32(change, uint32(e.Missed))
		change = binary.BigEndian.AppendUint16(change, uint16(len(e.Key)))
		change = binary.BigEndian.AppendUint32(change, uint32(len(e.Value)))
		s.write(3, slices.Concat(change, []byte(e.Key), e.Value))
	}
}
