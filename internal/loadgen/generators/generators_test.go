package generators_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/generators"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
)

// noted wraps the memory store and records each thread's operations.
type noted struct {
	driver.Driver
	mu   sync.Mutex
	done map[int][]string      // by thread
	lose func(key []byte) bool // reports whether to drop a set
	slow func(thread int) bool // reports whether to delay a thread's deletes
}

func newNoted() *noted { return &noted{Driver: memory.Driver(), done: map[int][]string{}} }

func (n *noted) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	store, err := n.Driver.Open(ctx, setup)
	return notedStore{store, n}, err
}

type notedStore struct {
	driver.Store
	driver *noted
}

func (s notedStore) Session(ctx context.Context, thread int) (driver.Session, error) {
	session, err := s.Store.Session(ctx, thread)
	return &notedSession{session, s.driver, thread}, err
}

type notedSession struct {
	driver.Session
	driver *noted
	thread int
}

func (s *notedSession) note(op string, key, value []byte) {
	s.driver.mu.Lock()
	defer s.driver.mu.Unlock()
	s.driver.done[s.thread] = append(s.driver.done[s.thread], fmt.Sprintf("%s %s %x", op, key, value))
}

func (s *notedSession) Create(ctx context.Context, key, value []byte) error {
	s.note("create", key, value)
	return s.Session.Create(ctx, key, value)
}

func (s *notedSession) Set(ctx context.Context, key, value []byte) error {
	s.note("set", key, value)
	if s.driver.lose != nil && s.driver.lose(key) {
		return nil
	}
	return s.Session.Set(ctx, key, value)
}

func (s *notedSession) Delete(ctx context.Context, key []byte) error {
	s.note("delete", key, nil)
	if s.driver.slow != nil && s.driver.slow(s.thread) {
		time.Sleep(5 * time.Millisecond)
	}
	return s.Session.Delete(ctx, key)
}

// run is a sink that records everything it receives.
type run struct {
	t        *testing.T
	zero     time.Time
	phases   []string
	began    []time.Duration
	ended    []time.Duration
	samples  map[string][]sample.Sample // by phase and thread
	verdicts []record.Verdict
	failures []record.Failure
	finished *protocol.Finished
}

func (r *run) Started(zero time.Time, _ string) error {
	if !r.zero.IsZero() {
		r.t.Error("a run has two zeros")
	}
	r.zero = zero
	return nil
}

func (r *run) PhaseStarted(phase int, at time.Duration) error {
	r.phases, r.began = append(r.phases, fmt.Sprint("begin ", phase)), append(r.began, at)
	return nil
}

func (r *run) Offered(int, record.Offered) error { return nil }

func (r *run) Chunk(h sample.Header, data []byte) error {
	key := fmt.Sprintf("%d/%d", h.Phase, h.Thread)
	if int(h.First) != len(r.samples[key]) {
		r.t.Errorf("%s: a chunk begins with sample %d after %d", key, h.First, len(r.samples[key]))
	}
	var err error
	r.samples[key], err = sample.NewDecoder().Decode(r.samples[key], data)
	return err
}

func (r *run) PhaseEnded(phase int, at time.Duration, samples, _ int64) error {
	r.phases, r.ended = append(r.phases, fmt.Sprint("end ", phase)), append(r.ended, at)
	n := int64(0)
	for key, of := range r.samples {
		if strings.HasPrefix(key, fmt.Sprint(phase, "/")) {
			n += int64(len(of))
		}
	}
	if n != samples {
		r.t.Errorf("phase %d has %d samples, and %d came", phase, samples, n)
	}
	return nil
}

func (r *run) Progress(int, time.Duration, int64, int64)     {}
func (r *run) Incident(time.Duration, driver.Incident) error { return nil }
func (r *run) Verdict(_ int, v record.Verdict) error         { r.verdicts = append(r.verdicts, v); return nil }
func (r *run) Failure(_ int, f record.Failure) error         { r.failures = append(r.failures, f); return nil }
func (r *run) Finished(f protocol.Finished) error            { r.finished = &f; return nil }

func (r *run) count() (n int) {
	for _, samples := range r.samples {
		n += len(samples)
	}
	return n
}

// request returns a run request with 5 threads.
func request(t *testing.T, l *load.Load) protocol.RunRequest {
	return protocol.RunRequest{
		Setup: driver.Setup{Nodes: 1, Timeout: 5 * time.Second}, Load: l, Threads: 5, Seed: 7, KeyPrefix: "/t", SpillDir: t.TempDir(), StartTimeout: time.Minute,
		Verify: load.VerifyLinearizable,
	}
}

func shares(ops ...sample.Op) (mix []load.Share) {
	for _, op := range ops {
		mix = append(mix, load.Share{Op: op, Weight: 1 / float64(len(ops))})
	}
	return mix
}

// execute runs a load with n load generators.
func execute(t *testing.T, d driver.Driver, n int, r protocol.RunRequest) (*run, error) {
	t.Helper()
	l := &generators.Load{}
	for i := range n {
		l.Members = append(l.Members, generators.Member{Name: fmt.Sprint("client-", i+1), Generator: drivertest.Serve(t, d)})
	}
	l.Clocks = func(c generators.Clock) {
		if c.Ahead.Min > 0 || c.Ahead.Max < 0 || c.RoundTrip <= 0 { // both sides read the same clock
			t.Errorf("of a clock that is right it is said: %+v", c)
		}
	}
	into := &run{t: t, samples: map[string][]sample.Sample{}}
	return into, l.Run(t.Context(), r, into)
}

var shared = &load.Load{
	Name: "test", Version: 1,
	Keys:   load.Keys{Space: load.SpaceShared, Choose: load.ChooseZipfian, Count: 103, Skew: 1},
	Values: load.Values{Size: 16},
	Phases: []load.Phase{
		{Name: "fill", Warmup: true, Fill: true, Mix: shares(sample.OpCreate)},
		{Name: "mixed", Ops: 400, Mix: shares(sample.OpSet, sample.OpGet)},
	},
}

var own = &load.Load{
	Name: "test", Version: 1,
	Keys:   load.Keys{Space: load.SpaceThread, Choose: load.ChooseUniform},
	Values: load.Values{Size: 16, SizeTo: 50},
	Phases: []load.Phase{
		{Name: "warm-up", Warmup: true, Ops: 50, Mix: shares(sample.OpCreate)},
		{Name: "create", Ops: 200, Mix: shares(sample.OpCreate)},
		{Name: "set", Ops: 300, Mix: shares(sample.OpSet)},
	},
}

// Any number of load generators executes the same operations and produces a single run.
func TestSeveralGeneratorsExecuteSameOperationsAsOne(t *testing.T) {
	for name, l := range map[string]*load.Load{"keys of threads": own, "shared keys": shared} {
		t.Run(name, func(t *testing.T) {
			var one map[int][]string
			for n := range 4 {
				noted := newNoted()
				var got *run
				var err error
				if n == 0 {
					got = &run{t: t, samples: map[string][]sample.Sample{}}
					err = drivertest.Serve(t, noted).Run(t.Context(), request(t, l), got)
					one = noted.done
				} else {
					got, err = execute(t, noted, n, request(t, l))
				}
				if err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(one, noted.done); diff != "" {
					t.Fatalf("%d load generators: %s", n, diff)
				}
				if got.finished == nil || int(got.finished.Samples) != got.count() || got.finished.Stopped {
					t.Errorf("%d load generators: %d samples came, and the end is %+v", n, got.count(), got.finished)
				}
				if len(got.verdicts) == 0 {
					t.Errorf("%d load generators: nothing was checked", n)
				}
				for _, v := range got.verdicts {
					if v.Result != record.Held {
						t.Errorf("%d load generators: %s %s: %s", n, v.Property, v.Result, v.Detail)
					}
				}
				var phases []string
				for i := range l.Phases {
					phases = append(phases, fmt.Sprint("begin ", i), fmt.Sprint("end ", i))
				}
				if !slices.Equal(got.phases, phases) {
					t.Errorf("%d load generators: the phases are %v", n, got.phases)
				}
			}
		})
	}
}

func TestRunWithoutVerification(t *testing.T) {
	r := request(t, shared)
	r.Verify = load.VerifyNone
	got, err := execute(t, newNoted(), 2, r)
	if err != nil || len(got.verdicts) > 0 || got.count() != 103+5*400 {
		t.Errorf("%d samples and %v: %v", got.count(), got.verdicts, err)
	}
}

// Verification finds lost writes even if a different load generator made them.
func TestLostWriteIsFoundByAnotherGenerator(t *testing.T) {
	n := newNoted()
	sets := 0
	n.lose = func([]byte) bool {
		n.mu.Lock()
		defer n.mu.Unlock()
		sets++
		return sets > 1400 // the last 100 of 1500
	}
	got, err := execute(t, n, 3, request(t, own))
	if err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(got.verdicts, func(v record.Verdict) bool { return v.Property == "read-back" && v.Result == record.Violated }) {
		t.Errorf("no loss was found: %+v", got.verdicts)
	}
}

// A timed phase lasts equally long on all members. If one member runs out of keys, the
// phase ends for all.
func TestPhasesEndTogether(t *testing.T) {
	l := *own
	l.Phases = []load.Phase{
		{Name: "create", Ops: 300, Mix: shares(sample.OpCreate)},
		{Name: "read", For: 100 * time.Millisecond, Mix: shares(sample.OpGet)},
		{Name: "delete", For: time.Hour, Mix: shares(sample.OpDelete)},
	}
	noted := newNoted()
	noted.slow = func(thread int) bool { return thread > 1 } // the second member's threads
	got, err := execute(t, noted, 2, request(t, &l))
	if err != nil {
		t.Fatal(err)
	}
	if took := got.ended[1] - got.began[1]; took < 100*time.Millisecond {
		t.Errorf("a phase of 100 ms took %v", took)
	}
	for thread := range 5 {
		for phase := range 2 {
			samples := got.samples[fmt.Sprint(phase, "/", thread)]
			if len(samples) == 0 || samples[0].Start < int64(got.began[phase]) {
				t.Errorf("phase %d, thread %d: %d samples, of a phase that began at %v", phase, thread, len(samples), got.began[phase])
			}
		}
		if n := len(got.samples[fmt.Sprint("2/", thread)]); thread > 1 && n == 300 {
			t.Errorf("thread %d deleted all its keys, when a faster one had none left", thread)
		}
	}
}

func TestLostMemberEndsRun(t *testing.T) {
	w := *own
	w.Phases = []load.Phase{{Name: "create", For: time.Hour, Mix: shares(sample.OpCreate)}}
	n := newNoted()
	dies := errors.New("its host is gone")
	l := &generators.Load{Members: []generators.Member{
		{Name: "client", Generator: drivertest.Serve(t, n)},
		{Name: "client-2", Generator: dying{drivertest.Serve(t, n), dies}},
	}}
	got := &run{t: t, samples: map[string][]sample.Sample{}}
	err := l.Run(t.Context(), request(t, &w), got)
	if !errors.Is(err, dies) || !strings.Contains(err.Error(), "load generator client-2") {
		t.Errorf("the run ended with %v", err)
	}
	if got.count() == 0 {
		t.Error("nothing is left of what was measured")
	}
}

// dying is a load generator that dies during the first phase.
type dying struct {
	generators.Generator
	err error
}

func (d dying) Run(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := d.Generator.Run(ctx, r, killed{sink, cancel}); err != nil && !errors.Is(err, context.Canceled) {
		return err
	}
	return d.err
}

type killed struct {
	protocol.Sink
	kill context.CancelFunc
}

func (k killed) Chunk(h sample.Header, data []byte) error {
	defer k.kill()
	return k.Sink.Chunk(h, data)
}

// healing is a sink whose PhaseEnded returns only once the cluster is healthy again.
type healing struct {
	*run
	whole atomic.Bool
}

func (h *healing) PhaseEnded(phase int, at time.Duration, samples, unstarted int64) error {
	time.Sleep(20 * time.Millisecond)
	h.whole.Store(true)
	return h.run.PhaseEnded(phase, at, samples, unstarted)
}

// waiting is a load generator that fails the test if it continues before the cluster is
// healthy.
type waiting struct {
	generators.Generator
	healing *healing
}

func (w waiting) Run(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
	return w.Generator.Run(ctx, r, waitingSink{sink, w.healing})
}

type waitingSink struct {
	protocol.Sink
	healing *healing
}

func (w waitingSink) PhaseEnded(phase int, at time.Duration, samples, unstarted int64) error {
	err := w.Sink.PhaseEnded(phase, at, samples, unstarted)
	if !w.healing.whole.Load() {
		w.healing.t.Error("a load generator goes on, and the store is not whole")
	}
	return err
}

func TestMembersWaitForHealthyCluster(t *testing.T) {
	w := *own
	w.Phases = []load.Phase{{Name: "create", Ops: 50, Mix: shares(sample.OpCreate), Faulty: true}}
	into, l, n := &healing{run: &run{t: t, samples: map[string][]sample.Sample{}}}, &generators.Load{}, newNoted()
	for i := range 3 {
		l.Members = append(l.Members, generators.Member{Name: fmt.Sprint(i), Generator: waiting{drivertest.Serve(t, n), into}})
	}
	if err := l.Run(t.Context(), request(t, &w), into); err != nil || into.finished == nil {
		t.Error(err)
	}
}

func TestStoppedRunKeepsSamples(t *testing.T) {
	w := *own
	w.Phases = []load.Phase{{Name: "create", For: time.Hour, Mix: shares(sample.OpCreate)}}
	n := newNoted()
	l := &generators.Load{}
	for i := range 2 {
		l.Members = append(l.Members, generators.Member{Name: fmt.Sprint(i), Generator: drivertest.Serve(t, n)})
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	got := &run{t: t, samples: map[string][]sample.Sample{}}
	err := l.Run(ctx, request(t, &w), killed{got, cancel})
	if !errors.Is(err, context.Canceled) || got.finished == nil || !got.finished.Stopped || int(got.finished.Samples) != got.count() {
		t.Errorf("the run ended with %v and %+v, and %d samples came", err, got.finished, got.count())
	}
}

func TestRejectsIndivisibleLoad(t *testing.T) {
	search := *own
	search.Phases = []load.Phase{{
		Name: "search", For: time.Second, Mix: shares(sample.OpCreate), Rate: 1, RateTo: 2, Steps: 2, Per: load.PerTotal, Arrivals: load.ProcessConstant,
		Until: &load.Bound{Of: "p99", Below: time.Second},
	}}
	if _, err := execute(t, newNoted(), 2, request(t, &search)); err == nil || !strings.Contains(err.Error(), "only one load generator can execute it") {
		t.Errorf("a search by two load generators: %v", err)
	}
	if _, err := execute(t, newNoted(), 6, request(t, own)); err == nil || !strings.Contains(err.Error(), "5 threads cannot be divided among 6 load generators") {
		t.Errorf("6 load generators of 5 threads: %v", err)
	}
}
