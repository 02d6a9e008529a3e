package generators_test

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/generators"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
)

// remoteHost simulates a remote load generator whose clock offset is `ahead`. A probe's
// request takes longer than its response by 2 × `off`, so the estimated offset is wrong by
// `off`.
type remoteHost struct {
	generators.Generator
	ahead, off time.Duration
	trusts     bool // treats the others' timestamps as exact
}

func (h remoteHost) Clock(ctx context.Context) (protocol.ClockProbe, error) {
	p, err := h.Generator.Clock(ctx)
	p.Sent -= 2 * h.off
	p.Asked, p.Answered = p.Asked+h.ahead, p.Answered+h.ahead
	return p, err
}

func (h remoteHost) Begin(ctx context.Context, b protocol.Beginning) (protocol.Over, error) {
	b.Zero -= h.ahead
	return h.Generator.Begin(ctx, b)
}

func (h remoteHost) Ready(ctx context.Context, r protocol.Readiness) ([]byte, error) {
	for i := range r.Memories {
		if h.trusts {
			r.Memories[i].Unsure = 0
		}
	}
	return h.Generator.Ready(ctx, r)
}

// telling adds watches to the memory store. Events are delivered after a delay.
type telling struct {
	driver.Driver
	after time.Duration
	keeps func(thread int, key string) bool // reports whether to withhold an event; may be nil

	mu      sync.Mutex
	watches map[*watch]bool
}

type watch struct {
	thread  int
	changes chan change
}

type change struct {
	driver.WatchEvent
	at time.Time
}

func newTelling(after time.Duration) *telling {
	return &telling{Driver: memory.Driver(), after: after, watches: map[*watch]bool{}}
}

func (t *telling) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	store, err := t.Driver.Open(ctx, setup)
	return tellingStore{store, t}, err
}

type tellingStore struct {
	driver.Store
	driver *telling
}

func (s tellingStore) Session(ctx context.Context, thread int) (driver.Session, error) {
	session, err := s.Store.Session(ctx, thread)
	return tellingSession{session, s.driver, thread}, err
}

type tellingSession struct {
	driver.Session
	driver *telling
	thread int
}

func (s tellingSession) Set(ctx context.Context, key, value []byte) error {
	s.driver.mu.Lock()
	defer s.driver.mu.Unlock()
	err := s.Session.Set(ctx, key, value)
	for w := range s.driver.watches {
		if s.driver.keeps == nil || !s.driver.keeps(w.thread, string(key)) {
			w.changes <- change{driver.WatchEvent{Type: driver.Changed, Key: string(key), Value: bytes.Clone(value)}, time.Now()}
		}
	}
	return err
}

func (s tellingSession) Watch(ctx context.Context, _ []byte) (<-chan driver.WatchEvent, error) {
	w, told := &watch{s.thread, make(chan change, 1<<12)}, make(chan driver.WatchEvent)
	s.driver.mu.Lock()
	defer s.driver.mu.Unlock()
	s.driver.watches[w] = true
	go func() {
		defer close(told)
		for {
			select {
			case c := <-w.changes:
				time.Sleep(time.Until(c.at.Add(s.driver.after)))
				told <- c.WatchEvent
			case <-ctx.Done():
				s.driver.mu.Lock()
				defer s.driver.mu.Unlock()
				delete(s.driver.watches, w)
				return
			}
		}
	}()
	return told, nil
}

// executeApart runs a load with one local and several simulated remote load generators.
func executeApart(t *testing.T, d driver.Driver, r protocol.RunRequest, here remoteHost, others ...remoteHost) *run {
	t.Helper()
	l := &generators.Load{}
	for i, h := range append([]remoteHost{here}, others...) {
		h.Generator = drivertest.Serve(t, d)
		l.Members = append(l.Members, generators.Member{Name: fmt.Sprint("client-", i+1), Generator: h})
	}
	into := &run{t: t, samples: map[string][]sample.Sample{}}
	if err := l.Run(t.Context(), r, into); err != nil {
		t.Fatal(err)
	}
	return into
}

func (r *run) verdict(t *testing.T, property string) record.Verdict {
	t.Helper()
	i := slices.IndexFunc(r.verdicts, func(v record.Verdict) bool { return v.Property == property })
	if i < 0 || slices.ContainsFunc(r.verdicts[i+1:], func(v record.Verdict) bool { return v.Property == property }) {
		t.Fatalf("there is not one verdict of %s: %+v", property, r.verdicts)
	}
	return r.verdicts[i]
}

// watched counts its operations, because a busy machine may start none within a short
// open-loop phase.
var watched = &load.Load{
	Name: "test", Version: 1,
	Keys:   load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 7},
	Values: load.Values{Size: 16},
	Phases: []load.Phase{
		{Name: "fill", Warmup: true, Fill: true, Mix: shares(sample.OpCreate)},
		{Name: "change", Rate: 1000, Per: load.PerTotal, Arrivals: load.ProcessConstant, Ops: 60, Watchers: 4, Mix: shares(sample.OpSet)},
	},
}

// Watchers receive the writes of all threads with plausible delays, whichever load
// generator made the write and whatever that generator's clock offset is.
func TestWatchersAcrossGenerators(t *testing.T) {
	for n := range 4 {
		t.Run(fmt.Sprint(n+1), func(t *testing.T) {
			r := request(t, watched)
			r.Verify = load.VerifyNone
			got := executeApart(t, newTelling(0), r, remoteHost{}, slices.Repeat([]remoteHost{{ahead: -time.Hour}}, n)...)
			var writes []sample.Sample
			for thread := range 5 {
				writes = append(writes, got.samples[fmt.Sprint("1/", thread)]...)
			}
			changes := len(writes)
			for watcher := range 4 {
				told := got.samples[fmt.Sprint("1/", 5+watcher)]
				if len(told) != changes {
					t.Errorf("watcher %d has %d samples of %d changes", watcher, len(told), changes)
				}
				for _, s := range told {
					if s.End() > int64(got.ended[1])+int64(time.Minute) || s.Start < int64(got.began[1]) {
						t.Fatalf("a change was told from %v to %v", time.Duration(s.Start), time.Duration(s.End()))
					}
					isItsWrite := func(w sample.Sample) bool {
						return s.Intended == min(w.Intended, s.End()) && s.Start == min(w.End(), s.End())
					}
					if !slices.ContainsFunc(writes, isItsWrite) {
						t.Fatalf("the event %+v has the times of no write", s)
					}
				}
			}
			want := fmt.Sprintf("4 watchers received %d events in total and missed 0; %d were expected per watcher", 4*changes, changes)
			if v := got.verdict(t, "watch"); v.Result != record.Held || v.Detail != want || changes == 0 {
				t.Errorf("%+v, want %s", v, want)
			}
		})
	}
}

func TestRemoteWatcherMissesEvent(t *testing.T) {
	t.Parallel() // mostly waits for the missing event
	l := *watched
	l.Phases = slices.Clone(l.Phases)
	l.Phases[1].Ops = 10
	telling := newTelling(0)
	telling.keeps = func(thread int, key string) bool { return thread == 5+3 && strings.HasSuffix(key, "3") }
	got := executeApart(t, telling, request(t, &l), remoteHost{}, remoteHost{})
	if v := got.verdict(t, "watch"); v.Result != record.Violated || !strings.HasPrefix(v.Detail, "watcher 3 received ") {
		t.Errorf("%+v", v)
	}
}

// A warning is given if the clock uncertainty is significant compared with the watch
// delays.
func TestWatchDelaysBelowClockUncertainty(t *testing.T) {
	l := *watched
	l.Phases = slices.Clone(l.Phases)
	l.Phases[1].Ops = 10
	for off, warns := range map[time.Duration]bool{0: false, 50 * time.Millisecond: true} {
		delay := off
		if !warns {
			delay = time.Second // far above the real uncertainty, even on a busy machine
		}
		got := executeApart(t, newTelling(delay), request(t, &l), remoteHost{}, remoteHost{off: off})
		if warned := strings.Contains(strings.Join(got.finished.Warnings, "\n"), "phase change: clock offsets between load generators may distort watch delays by "); warned != warns {
			t.Errorf("times are off by %v: %q", off, got.finished.Warnings)
		}
	}
}

// The linearizability check must allow for clock uncertainty. Otherwise threads with a
// slow clock would appear to read future writes.
func TestHistoriesWithSkewedClocks(t *testing.T) {
	l := &load.Load{
		Name: "test", Version: 1,
		Keys:   load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 2},
		Values: load.Values{Size: 16},
		Phases: []load.Phase{
			{Name: "fill", Warmup: true, Fill: true, Mix: shares(sample.OpCreate)},
			{Name: "mixed", Rate: 200, Per: load.PerTotal, Arrivals: load.ProcessConstant, Ops: 16, Mix: shares(sample.OpSet, sample.OpGet)},
		},
	}
	for _, trusts := range []bool{false, true} {
		got := executeApart(t, memory.Driver(), request(t, l), remoteHost{trusts: trusts}, remoteHost{ahead: time.Hour, off: 20 * time.Millisecond})
		want := record.Held
		if trusts {
			want = record.Violated
		}
		if v := got.verdict(t, "linearizable"); v.Result != want {
			t.Errorf("clocks are trusted: %v; %s: %s", trusts, v.Result, v.Detail)
		}
	}
}
