package engine_test

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/buggystore"
	"github.com/benchctl/benchctl/plugins/memory"
)

func verifiedRun(t testing.TB, l *load.Load, threads int) protocol.RunRequest {
	return protocol.RunRequest{
		Setup: driver.Setup{Nodes: 1, Timeout: time.Minute}, Load: l, Threads: threads, Seed: 1, Verify: load.VerifyReadBack,
		KeyPrefix: "/t", SpillDir: t.TempDir(), StartTimeout: time.Minute,
	}
}

// readBacks executes a run and returns its read-back verdicts in order.
func readBacks(t testing.TB, d driver.Driver, r protocol.RunRequest) (all []record.Verdict) {
	t.Helper()
	var s sink
	if err := drivertest.Serve(t, d).Run(t.Context(), r, &s); err != nil {
		t.Fatal(err)
	}
	for phase := range r.Load.Phases {
		if v, ok := s.verdicts[phase]["read-back"]; ok {
			all = append(all, v)
		}
	}
	return all
}

// inOrder returns a workload whose phases touch each key once, so that no later write
// hides a loss.
func inOrder(ops int64, of ...sample.Op) *load.Load {
	l := phases(ops, of...)
	l.Keys.Choose = load.ChooseSequential
	return l
}

func TestOneLostWriteIsFound(t *testing.T) {
	const threads, each = 4, 600
	fill := load.Phase{Name: "fill", Warmup: true, Fill: true, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}}
	own := inOrder(each, sample.OpCreate, sample.OpSet, sample.OpDelete)
	tree := inOrder(each, sample.OpCreate, sample.OpSet, sample.OpDelete)
	tree.Keys.Depth, tree.Keys.FanOut = 2, 3
	tree.Phases = append([]load.Phase{{Name: "warm-up", Warmup: true, Ops: 50, Mix: fill.Mix}}, tree.Phases...)
	shared := inOrder(each, sample.OpSet, sample.OpCreate, sample.OpDelete)
	shared.Keys.Space, shared.Keys.Count, shared.Phases = load.SpaceShared, threads*each, append([]load.Phase{fill}, shared.Phases...)
	transactions := inOrder(each/3, sample.OpTransaction)
	transactions.Phases[0].KeysPerTransaction = 3
	transactions.Keys, transactions.Phases = shared.Keys, append([]load.Phase{fill}, transactions.Phases...)
	sequence := inOrder(each, sample.OpCreateSequential)
	sharedSequence := inOrder(each, sample.OpCreateSequential)
	sharedSequence.Keys = shared.Keys

	all := []string{buggystore.Create, buggystore.Overwrite, buggystore.Delete}
	found := map[string]string{
		buggystore.Create:    `^/t/\S+ is missing, though thread \d's write \d+ was acknowledged; checked`,
		buggystore.Overwrite: `^/t/\S+ has the value of thread \d's write \d+, though thread \d's write \d+ was acknowledged after it`,
		buggystore.Delete:    `^/t/\S+ is present, though its deletion was acknowledged; checked`,
	}
	for name, c := range map[string]struct {
		load      *load.Load
		losses    []string
		pipelined bool
	}{
		"keys of threads":        {load: own, losses: all},
		"tree after a warm-up":   {load: tree, losses: all},
		"shared keys":            {load: shared, losses: all},
		"transactions":           {load: transactions, losses: []string{buggystore.Overwrite}},
		"sequential keys":        {load: sequence, losses: []string{buggystore.Create}},
		"shared sequential keys": {load: sharedSequence, losses: []string{buggystore.Create}},
		"pipelined":              {load: own, losses: all, pipelined: true},
	} {
		for _, lose := range append([]string{buggystore.Nothing}, c.losses...) {
			for _, timeouts := range []string{"0", "37"} {
				t.Run(fmt.Sprintf("%s/lose %s/timeouts %s", name, lose, timeouts), func(t *testing.T) {
					d, r := buggystore.Driver(), verifiedRun(t, c.load, threads)
					if c.pipelined {
						d = &distant{Driver: d, ahead: 16, executed: map[int][]string{}}
					}
					r.Setup.Options = map[string]string{"lose": lose, "at": "500", "timeouts": timeouts}
					verdicts := readBacks(t, d, r)
					for _, v := range verdicts {
						if v.Result == record.Held {
							continue
						}
						if lose == buggystore.Nothing || v.Result != record.Violated || !regexp.MustCompile(found[lose]).MatchString(v.Detail) {
							t.Errorf("%+v", v)
						}
						return
					}
					if lose != buggystore.Nothing || len(verdicts) == 0 {
						t.Errorf("passed: %+v", verdicts)
					}
				})
			}
		}
	}
}

// hooked is a store that calls a function before each Get. The function can make the Get
// fail.
type hooked struct {
	driver.Driver
	before func(ctx context.Context, s driver.Session, key []byte) error
}

func (h hooked) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	opened, err := h.Driver.Open(ctx, setup)
	return hookedStore{opened, h}, err
}

type hookedStore struct {
	driver.Store
	driver hooked
}

func (s hookedStore) Session(ctx context.Context, thread int) (driver.Session, error) {
	opened, err := s.Store.Session(ctx, thread)
	return hookedSession{opened, s.driver}, err
}

type hookedSession struct {
	driver.Session
	driver hooked
}

func (s hookedSession) Get(ctx context.Context, key []byte) ([]byte, error) {
	if err := s.driver.before(ctx, s.Session, key); err != nil {
		return nil, err
	}
	return s.Session.Get(ctx, key)
}

func TestPartialReadBackDoesNotPass(t *testing.T) {
	var gets atomic.Int64
	h := hooked{memory.Driver(), func(context.Context, driver.Session, []byte) error {
		if gets.Add(1) > 1000 {
			return errors.New("quota exceeded")
		}
		return nil
	}}
	v := readBacks(t, h, verifiedRun(t, phases(2100, sample.OpCreate), 1))[0]
	if want := "checked 1,000 of 2,100 values: /t/t000/00001000 could not be read: quota exceeded"; v.Result != record.Undecided || v.Detail != want {
		t.Errorf("%+v, want %q", v, want)
	}
	if got, ok := v.Sample(); !ok || got != (record.Coverage{Checked: 1000, Of: 2100}) {
		t.Errorf("coverage %+v, %v", got, ok)
	}
}

func TestOnlyRunsWithoutFaultsHaveATimeBudget(t *testing.T) {
	engine.ExhaustReadBackBudget(t)
	for faulty, want := range map[bool]string{false: "undecided: checked 0 of 100 values: the store's reads are too slow", true: "held: checked 100 of 100 values"} {
		l := phases(100, sample.OpCreate)
		l.Phases[0].Faulty = faulty
		outbox := engine.NewOutbox(t.TempDir(), engine.OutboxMemory)
		var s sink
		if err := engine.Run(t.Context(), engine.Plan{RunRequest: verifiedRun(t, l, 1), Driver: memory.Driver()}, outbox); err != nil {
			t.Fatal(err)
		}
		drain(t, outbox, &s)
		if v := s.verdicts[0]["read-back"]; !strings.HasPrefix(string(v.Result)+": "+v.Detail, want) {
			t.Errorf("%+v, want %q", v, want)
		}
	}
}

func TestDetectsUnexpectedKey(t *testing.T) {
	h := hooked{memory.Driver(), func(ctx context.Context, s driver.Session, _ []byte) error {
		_ = s.Create(ctx, []byte("/t/t000/extra"), nil) // fails harmlessly once the key exists
		return nil
	}}
	v := readBacks(t, h, verifiedRun(t, phases(10, sample.OpCreate), 1))[0]
	if v.Result != record.Violated || !strings.HasPrefix(v.Detail, "/t/t000/ lists 11 keys instead of 10") {
		t.Errorf("%+v", v)
	}
}

func TestManyUnchangedKeysAreReadAfterTheLastPhase(t *testing.T) {
	l := phases(10_001, sample.OpCreate, sample.OpSet, sample.OpList)
	l.Phases[1].Ops, l.Phases[2].Ops = 1, 1
	var got []int64
	for _, v := range readBacks(t, memory.Driver(), verifiedRun(t, l, 1)) {
		got = append(got, v.Checked)
	}
	if fmt.Sprint(got) != "[10001 1 10001]" {
		t.Errorf("values checked after each phase: %v", got)
	}
}

// drain passes all events of a run to a sink.
func drain(t *testing.T, outbox *engine.Outbox, s protocol.Sink) {
	t.Helper()
	for {
		event, err := outbox.Take()
		if err == nil {
			err = protocol.Hand(event, s)
		}
		if err != nil {
			t.Fatal(err)
		}
		if event.GetFinished() != nil {
			return
		}
	}
}

// progressing is a sink that stops its run at the first Progress event after the end of a
// phase.
type progressing struct {
	sink
	stop func()
}

func (p *progressing) Progress(int, time.Duration, int64, int64) {
	if p.ended > 0 {
		p.stop()
	}
}

// The read-back would take minutes. The test interrupts it as soon as it reports progress.
func TestReadBackReportsProgressAndDoesNotPassIfInterrupted(t *testing.T) {
	h := hooked{memory.Driver(), func(context.Context, driver.Session, []byte) error {
		time.Sleep(20 * time.Millisecond)
		return nil
	}}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	outbox, p := engine.NewOutbox(t.TempDir(), engine.OutboxMemory), &progressing{stop: stop}
	r, done := verifiedRun(t, phases(10_000, sample.OpCreate), 1), make(chan error, 1)
	go func() { done <- engine.Run(ctx, engine.Plan{RunRequest: r, Driver: h}, outbox) }()
	drain(t, outbox, p)
	if err := <-done; err != nil || !p.finished.Stopped || len(p.verdicts) > 0 {
		t.Errorf("error %v, stopped %v, verdicts %+v", err, p.finished.Stopped, p.verdicts)
	}
}

// blank is a store that keeps nothing, so that only the engine uses the heap. It derives
// each value from the key's number, which gives the correct value if a single thread does
// nothing but create keys.
type blank struct {
	driver.Driver
	values *load.Generator
	peak   uint64 // peak live heap, in bytes
}

func (b *blank) Open(context.Context, driver.Setup) (driver.Store, error) { return b, nil }
func (b *blank) Close() error                                             { return nil }
func (b *blank) Session(context.Context, int) (driver.Session, error) {
	return blankSession{store: b}, nil
}

type blankSession struct {
	driver.Session
	store *blank
}

func (blankSession) Close() error                                 { return nil }
func (blankSession) Create(context.Context, []byte, []byte) error { return nil }

func (s blankSession) Get(_ context.Context, key []byte) ([]byte, error) {
	var number int64
	for _, digit := range key[len("/t/t000/"):] {
		number = 10*number + int64(digit-'0')
	}
	if number%500_000 == 100_000 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		s.store.peak = max(s.store.peak, m.HeapAlloc)
	}
	return s.store.values.ValueOf(0, number), nil
}

// BenchmarkReadBack measures the engine's own time per key, and its live heap.
func BenchmarkReadBack(b *testing.B) {
	for _, keys := range []int64{210_000, 1_000_000, 5_000_000} {
		b.Run(fmt.Sprint(keys, "-keys"), func(b *testing.B) {
			l := phases(keys, sample.OpCreate)
			d := &blank{Driver: memory.Driver(), values: load.NewGenerator(l, 1, 0, 1, "/t")}
			var took time.Duration
			for b.Loop() {
				var s sink
				began := time.Now()
				if err := drivertest.Serve(b, d).Run(b.Context(), verifiedRun(b, l, 1), &s); err != nil || s.verdicts[0]["read-back"].Result != record.Held {
					b.Fatal(err, s.verdicts)
				}
				took += time.Since(began) - s.ended
			}
			b.ReportMetric(float64(took)/float64(keys)/float64(b.N), "ns/key")
			b.ReportMetric(float64(d.peak)/(1<<20), "MiB-heap")
		})
	}
}
