package launch_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	goplugin "github.com/hashicorp/go-plugin"
	"go.uber.org/goleak"
	"google.golang.org/grpc"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/loadgen/foreign"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

// TestMain lets the test binary also act as a plugin, an engine or a controller, depending
// on the name under which it is started.
func TestMain(m *testing.M) {
	switch name := filepath.Base(os.Args[0]); name {
	case protocol.BinaryPrefix + "scripted":
		plugin.Serve(scripted{})
		return
	case protocol.BinaryPrefix + "lingering":
		plugin.Serve(scripted{})
		time.Sleep(time.Hour)
		return
	case protocol.BinaryPrefix + "bare":
		serveBare()
		return
	case protocol.BinaryPrefix + "handmade":
		if err := serveHandmade(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	case protocol.BinaryPrefix + "engineless":
		serveEngineless()
		return
	case "benchctl-engine":
		foreign.Serve()
		return
	case protocol.BinaryPrefix + "mute":
		listenMutely()
		return
	case "controller":
		control()
		return
	}
	goleak.VerifyTestMain(m)
}

// control launches the plugin given as its argument, prints the plugin's process ID and
// waits to be killed.
func control() {
	p, err := launch.Launch(context.Background(), "scripted", os.Args[1], launch.Options{})
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(p.PID())
	time.Sleep(time.Hour)
}

// scripted is a driver whose behaviour is selected by the option "behave".
type scripted struct{}

func (scripted) Info() driver.Info {
	return driver.Info{
		Name: "scripted", Version: "1.2.3", StoreVersion: "4.5", Summary: "does what a test says", Session: session{},
		Options: []driver.Option{{Name: "behave", Type: driver.String, Allowed: []string{"", "log", "exit", "panic", "slow-open", "fail", "own-binary", "flood"}, Help: "how"}},
	}
}

func (scripted) Guarantees(_ context.Context, setup driver.Setup) (driver.Guarantees, error) {
	switch {
	case setup.Option("behave") == "log":
		writeLogs()
	case setup.Option("behave") == "exit":
		os.Exit(7)
	case setup.Option("behave") == "flood":
		for {
			fmt.Fprintln(os.Stderr, strings.Repeat("x", lineOfFlood))
		}
	case setup.Nodes > 5:
		return driver.Guarantees{}, fmt.Errorf("%d nodes are too many: use at most 5", setup.Nodes)
	}
	return driver.Guarantees{Durability: driver.DurableFsync, Reads: setup.Reads, Notes: []string{"a note"}}, nil
}

const lineOfFlood = 4000

// writeLogs writes to both of a plugin's stderr streams. Loggers that were created early
// keep the original stream, and later ones use go-plugin's replacement.
func writeLogs() {
	json := hclog.New(&hclog.LoggerOptions{Name: "store", Level: hclog.Trace, Output: os.Stderr, JSONFormat: true})
	text := hclog.New(&hclog.LoggerOptions{Name: "store", Level: hclog.Trace, Output: os.Stderr})
	json.Warn("disk is slow", "ms", 12)
	json.Debug("a detail")
	text.Error("no leader")
	fmt.Fprintln(os.Stderr, "a bare line")
	fmt.Fprintln(os.Stdout, "to standard output")
	early := os.NewFile(2, "stderr")
	hclog.New(&hclog.LoggerOptions{Level: hclog.Trace, Output: early, JSONFormat: true}).Warn("from an early logger")
	hclog.New(&hclog.LoggerOptions{Level: hclog.Trace, Output: early}).Error("from an early logger in text form")
}

func (scripted) Ports(_ context.Context, setup driver.Setup) (int, error) {
	return 2 * setup.Nodes, nil
}

func (scripted) Provision(_ context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	if setup.Option("behave") == "fail" {
		return nil, errors.New("there is no server binary: install one")
	}
	nodes := make([]driver.Node, len(places))
	for i, place := range places {
		nodes[i] = driver.Node{
			Name: "n" + strconv.Itoa(i), Endpoint: fmt.Sprintf("127.0.0.1:%d", place.Ports[0]),
			Command: []string{"server", place.Dir}, Env: []string{"A=b"}, Files: map[string]string{"x/y": "z"},
			Ready: driver.Probe{Address: fmt.Sprintf("127.0.0.1:%d", place.Ports[1]), Send: "ruok", Expect: "imok"},
		}
		if setup.Option("behave") == "own-binary" {
			self, err := os.Executable()
			if err != nil {
				return nil, err
			}
			nodes[i].Command = []string{self, "describe"}
		}
	}
	return nodes, nil
}

func (scripted) StartNode(_ context.Context, node string) error { return controlNode("start", node) }
func (scripted) StopNode(_ context.Context, node string) error  { return controlNode("stop", node) }
func (scripted) KillNode(_ context.Context, node string) error  { return controlNode("kill", node) }

func controlNode(verb, node string) error {
	if node == "n0" {
		return nil
	}
	return fmt.Errorf("cannot %s %s", verb, node)
}

func (scripted) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	if setup.Option("behave") == "slow-open" {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	if setup.Option("behave") == "fail" {
		return nil, errors.New("connection refused: start the store")
	}
	return &store{panics: setup.Option("behave") == "panic"}, nil
}

type store struct {
	panics bool
	done   atomic.Int64
}

func (s *store) Session(context.Context, int) (driver.Session, error) { return session{s}, nil }
func (s *store) Close() error                                         { return nil }

type session struct{ store *store }

func (s session) Create(context.Context, []byte, []byte) error {
	time.Sleep(100 * time.Microsecond)
	if n := s.store.done.Add(1); s.store.panics && n == 1500 {
		panic("out of luck")
	}
	return nil
}
func (session) Set(context.Context, []byte, []byte) error      { return nil }
func (session) Get(context.Context, []byte) ([]byte, error)    { return nil, nil }
func (session) Delete(context.Context, []byte) error           { return nil }
func (session) List(context.Context, []byte) ([]string, error) { return nil, nil }
func (session) Close() error                                   { return nil }

// bare is a plugin that does not use the SDK. It sends as many chunks as the request's
// Seed says, and then closes the stream without a Finished message.
type bare struct {
	driverpb.UnimplementedDriverServer
}

// bareRequest returns a request for the given number of chunks.
func bareRequest(t testing.TB, chunks uint64) protocol.RunRequest {
	r := request(t, "", 1)
	r.Seed, r.Load.Phases = chunks, []load.Phase{{Name: "chunks", For: time.Second, Mix: r.Load.Phases[0].Mix}}
	return r
}

func (bare) Describe(context.Context, *driverpb.DescribeRequest) (*driverpb.DescribeReply, error) {
	return &driverpb.DescribeReply{DescriptionJson: []byte("not JSON")}, nil
}

func (bare) Run(r *driverpb.RunRequest, stream driverpb.Driver_RunServer) error {
	encoder, random := sample.NewEncoder(), rand.New(rand.NewPCG(1, 2))
	err := errors.Join(stream.Send(protocol.Started(time.Now(), "")), stream.Send(protocol.PhaseStarted(0, 0)))
	samples, end := make([]sample.Sample, sample.MaxCount), int64(0)
	for i := range int64(r.Seed) {
		for n := range samples {
			samples[n] = sample.Sample{Intended: end, Start: end, Latency: 10 + random.Int64N(100), Op: sample.OpCreate}
			end = samples[n].End()
		}
		header := sample.Header{First: i * sample.MaxCount, Count: sample.MaxCount}
		if err = errors.Join(err, stream.Send(protocol.Chunk(header, encoder.Append(nil, samples)))); err != nil {
			return err
		}
	}
	return err
}

type barePlugin struct {
	goplugin.NetRPCUnsupportedPlugin
}

func (barePlugin) GRPCServer(_ *goplugin.GRPCBroker, s *grpc.Server) error {
	driverpb.RegisterDriverServer(s, bare{})
	return nil
}

func (barePlugin) GRPCClient(context.Context, *goplugin.GRPCBroker, *grpc.ClientConn) (any, error) {
	return nil, errors.New("a plugin is no client")
}

func serveBare() {
	goplugin.Serve(&goplugin.ServeConfig{
		MagicCookieKey: protocol.CookieKey, MagicCookieValue: protocol.CookieValue,
		VersionedPlugins: map[int]goplugin.PluginSet{protocol.Version: {protocol.PluginName: barePlugin{}}},
		GRPCServer:       goplugin.DefaultGRPCServer,
	})
}

// binary returns a link to the test binary with the given name.
func binary(t testing.TB, name string) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), name)
	if err := os.Symlink(self, path); err != nil {
		t.Fatal(err)
	}
	return path
}

// logs captures a plugin's log.
type logs struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *logs) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *logs) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func (l *logs) at(level hclog.Level) hclog.Logger {
	return hclog.New(&hclog.LoggerOptions{Name: "plugin", Level: level, Output: l, DisableTime: true})
}

// launched launches a plugin that is closed at the end of the test.
func launched(t testing.TB, store string, options launch.Options) *launch.Plugin {
	t.Helper()
	p, err := launch.Launch(context.Background(), store, binary(t, protocol.BinaryPrefix+store), options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Close() })
	return p
}

func setup(behave string) driver.Setup {
	return driver.Setup{Nodes: 1, Reads: driver.Linearizable, Options: map[string]string{"behave": behave}, Timeout: 5 * time.Second}
}

// request returns a request for a run of create operations: 100 for warm-up, followed by
// `ops` measured operations.
func request(t testing.TB, behave string, ops int64) protocol.RunRequest {
	return protocol.RunRequest{
		Setup: setup(behave), Threads: 2, Seed: 1, KeyPrefix: "/t", SpillDir: t.TempDir(), StartTimeout: 30 * time.Second,
		Load: &load.Load{
			Name: "test", Version: 1,
			Keys:   load.Keys{Space: load.SpaceThread, Choose: load.ChooseSequential},
			Values: load.Values{Size: 10},
			Phases: []load.Phase{
				{Name: "warm-up", Warmup: true, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}, Ops: 100},
				{Name: "measured", Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}, Ops: ops},
			},
		},
	}
}

// endless is an operation count that no test completes.
const endless = 1 << 30

// sink records a run's output.
type sink struct {
	finished protocol.Finished
	mu       sync.Mutex
	order    []string // event kinds, without consecutive duplicates
	zero     time.Time
	samples  int64 // sum over all chunks
	counted  int64 // sum reported by PhaseEnded
	chunk    func() error
}

func (s *sink) event(kind string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.order) == 0 || s.order[len(s.order)-1] != kind {
		s.order = append(s.order, kind)
	}
}

func (s *sink) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.order, " ")
}

func (s *sink) Incident(time.Duration, driver.Incident) error { return nil }

func (s *sink) Started(zero time.Time, _ string) error {
	s.zero = zero
	s.event("started")
	return nil
}

func (s *sink) PhaseStarted(phase int, _ time.Duration) error {
	s.event(fmt.Sprintf("phase-%d", phase))
	return nil
}

func (s *sink) Chunk(h sample.Header, _ []byte) error {
	s.event("chunks")
	s.mu.Lock()
	s.samples += int64(h.Count)
	s.mu.Unlock()
	if s.chunk != nil {
		return s.chunk()
	}
	return nil
}

func (s *sink) Verdict(int, record.Verdict) error { return nil }
func (s *sink) Failure(int, record.Failure) error { return nil }

func (s *sink) Finished(f protocol.Finished) error { s.finished = f; return nil }

func (s *sink) Offered(int, record.Offered) error { return nil }

func (s *sink) PhaseEnded(phase int, _ time.Duration, samples, _ int64) error {
	s.event(fmt.Sprintf("end-%d", phase))
	s.counted += samples
	return nil
}

func (s *sink) Progress(int, time.Duration, int64, int64) {}
