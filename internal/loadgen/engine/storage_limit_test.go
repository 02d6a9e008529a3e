package engine_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
	"github.com/benchctl/benchctl/internal/loadgen/generators"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/plugins/memory"
)

const mib = 1 << 20

// cluster is an existing cluster that discards its data, and counts the bytes that it receives.
type cluster struct {
	driver.Driver
	cost      driver.WriteCost
	space     func(c *cluster) (driver.Space, error) // nil: the store is no SpaceReporter
	write     func(ctx context.Context, c *cluster) error
	pipelined bool

	polls, writes, received atomic.Int64
}

func (c *cluster) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	setup.External = false
	return c.Driver.Guarantees(ctx, setup)
}

func (c *cluster) Open(context.Context, driver.Setup) (driver.Store, error) {
	if c.space == nil {
		return clusterStore{c}, nil
	}
	return reportingStore{clusterStore{c}}, nil
}

type clusterStore struct{ c *cluster }

func (s clusterStore) Close() error                { return nil }
func (s clusterStore) WriteCost() driver.WriteCost { return s.c.cost }
func (s clusterStore) Session(context.Context, int) (driver.Session, error) {
	return &clusterSession{c: s.c}, nil
}

type reportingStore struct{ clusterStore }

func (s reportingStore) Space(context.Context) (driver.Space, error) {
	defer s.c.polls.Add(1)
	return s.c.space(s.c)
}

type clusterSession struct {
	c     *cluster
	batch []int // bytes of each write; 0 for a read
}

func (s *clusterSession) send(ctx context.Context, bytes int) error {
	s.c.writes.Add(1)
	s.c.received.Add(int64(bytes))
	if s.c.write != nil {
		return s.c.write(ctx, s.c)
	}
	return nil
}

func (s *clusterSession) Create(ctx context.Context, key, value []byte) error {
	return s.send(ctx, len(key)+len(value))
}
func (s *clusterSession) Set(ctx context.Context, key, value []byte) error {
	return s.Create(ctx, key, value)
}
func (s *clusterSession) Delete(ctx context.Context, key []byte) error   { return s.send(ctx, len(key)) }
func (s *clusterSession) Get(context.Context, []byte) ([]byte, error)    { return nil, nil }
func (s *clusterSession) List(context.Context, []byte) ([]string, error) { return nil, nil }
func (s *clusterSession) Close() error                                   { return nil }

func (s *clusterSession) SetAll(ctx context.Context, keys, values [][]byte) error {
	return s.send(ctx, len(slices.Concat(keys...))+len(slices.Concat(values...)))
}

func (s *clusterSession) GetVersion(context.Context, []byte) ([]byte, int64, error) {
	return nil, 1, nil
}

func (s *clusterSession) CompareAndSet(ctx context.Context, key, value []byte, _ int64) (int64, error) {
	return 1, s.Create(ctx, key, value)
}

func (s *clusterSession) Ahead() int {
	if s.c.pipelined {
		return 4096
	}
	return 1
}

func (s *clusterSession) Add(op sample.Op, _ time.Time, key, value []byte) bool {
	if !op.Writes() {
		key = nil
	}
	s.batch = append(s.batch, len(key)+len(value))
	return len(s.batch) < s.Ahead()
}

// Execute omits the last operation of a large batch, as if it had missed the deadline.
func (s *clusterSession) Execute(ctx context.Context, _ time.Time) (done []engine.Executed, _ error) {
	for _, bytes := range s.batch[:len(s.batch)-min(len(s.batch)/8, 1)] {
		e := engine.Executed{Start: time.Now()}
		if bytes > 0 {
			e.Err = s.send(ctx, bytes)
		}
		done = append(done, e)
	}
	s.batch = s.batch[:0]
	return done, nil
}

func (c *cluster) request(t *testing.T, l *load.Load, threads int, terms *protocol.StorageTerms) protocol.RunRequest {
	c.Driver = memory.Driver()
	return protocol.RunRequest{
		Setup: driver.Setup{Nodes: 1, Timeout: time.Minute, External: true}, Load: l, Threads: threads, Seed: 1,
		KeyPrefix: "/t", SpillDir: t.TempDir(), StartTimeout: time.Minute, Storage: terms,
	}
}

// writing returns a load in which each thread executes `ops` operations of each kind in turn.
func writing(size int, ops int64, of ...sample.Op) *load.Load {
	l := phases(ops, of...)
	l.Values.Size = size
	return l
}

// onSharedKeys returns a load that fills 1,000 keys, and then executes a mix.
func onSharedKeys(size int, ops int64, of ...sample.Op) *load.Load {
	l := writing(size, ops)
	l.Keys = load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 1000}
	mix := load.Phase{Name: "mix", Ops: ops}
	for _, op := range of {
		if mix.Mix = append(mix.Mix, load.Share{Op: op, Weight: 1 / float64(len(of))}); op.Several() {
			mix.KeysPerTransaction = 8
		}
	}
	l.Phases = []load.Phase{{Name: "fill", Fill: true, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}}, mix}
	return l
}

func reporting(space driver.Space) func(*cluster) (driver.Space, error) {
	return func(c *cluster) (driver.Space, error) {
		now := space
		now.Used += c.received.Load()
		return now, nil
	}
}

func unreadable(*cluster) (driver.Space, error) { return driver.Space{}, errors.New("denied") }

func TestWritesStayWithinTheStoragePolicy(t *testing.T) {
	history, plain := driver.WriteCost{Copies: 1, History: true}, driver.WriteCost{Copies: 1, Overhead: 100}
	creates := writing(10_000, 100_000, sample.OpCreate)
	tenMiB := driver.Space{Used: 2 * mib, Limit: 10 * mib}
	unchanged := func(*cluster) (driver.Space, error) { return tenMiB, nil }
	// A write that overlaps a poll counts twice until the next poll, so a run with a usage that
	// grows is sure of only half of the free space.
	for name, c := range map[string]struct {
		cluster   *cluster
		load      *load.Load
		threads   int
		terms     protocol.StorageTerms
		min, max  float64 // MiB that the cluster receives before the run is stopped
		completes bool
		atBudget  bool
	}{
		"no reporter":   {cluster: &cluster{cost: history}, min: 3.9, max: 4, atBudget: true},
		"unknown usage": {cluster: &cluster{cost: history, space: unreadable}, min: 3.9, max: 4, atBudget: true},
		"unknown limit": {cluster: &cluster{cost: history, space: reporting(driver.Space{})}, terms: protocol.StorageTerms{Space: &driver.Space{}}, min: 3.9, max: 4, atBudget: true},
		"no limit": {
			cluster: &cluster{cost: history}, load: writing(mib/2, 1000, sample.OpCreate), terms: protocol.StorageTerms{Space: &driver.Space{Unlimited: true}},
			min: 250, max: 256, atBudget: true,
		},
		"the stated budget holds": {cluster: &cluster{cost: history, space: reporting(driver.Space{Limit: 1 << 40})}, min: 3.9, max: 4, atBudget: true},
		"budget of earlier runs":  {cluster: &cluster{cost: history}, terms: protocol.StorageTerms{Spent: 3 * mib}, min: 0.9, max: 1, atBudget: true},
		"given budget":            {cluster: &cluster{cost: history}, terms: protocol.StorageTerms{Limit: 8 * mib}, min: 7.9, max: 8, atBudget: true},
		"given limit": {
			cluster: &cluster{cost: history, space: reporting(driver.Space{Used: 2 * mib})},
			terms:   protocol.StorageTerms{Space: &driver.Space{Used: 2 * mib}, Limit: 10 * mib}, min: 3.4, max: 7, atBudget: true,
		},
		"a lower known limit holds": {cluster: &cluster{cost: history, space: reporting(tenMiB)}, terms: protocol.StorageTerms{Space: &tenMiB, Limit: 1 << 30}, min: 3.4, max: 7},
		"polls begin to fail": {
			cluster: &cluster{cost: history, space: func(c *cluster) (driver.Space, error) {
				if c.polls.Load() > 0 {
					return unreadable(c)
				}
				return tenMiB, nil
			}, write: func(context.Context, *cluster) error { time.Sleep(100 * time.Microsecond); return nil }},
			terms: protocol.StorageTerms{Space: &tenMiB}, min: 6.9, max: 7,
		},
		"only the inspection succeeded": {cluster: &cluster{cost: history, space: unreadable}, terms: protocol.StorageTerms{Space: &tenMiB}, min: 6.9, max: 7},
		"one huge write":                {cluster: &cluster{cost: history, space: reporting(tenMiB)}, load: writing(8*mib, 1, sample.OpCreate), threads: 1, terms: protocol.StorageTerms{Space: &tenMiB}},
		"64 writes in flight": {
			cluster: &cluster{cost: history, space: unchanged, write: func(ctx context.Context, _ *cluster) error { <-ctx.Done(); return ctx.Err() }},
			load:    writing(mib/4, 1, sample.OpCreate), threads: 64, terms: protocol.StorageTerms{Space: &tenMiB}, min: 6.5, max: 7,
		},
		"copies":        {cluster: &cluster{cost: driver.WriteCost{Copies: 4}}, min: 0.9, max: 1, atBudget: true},
		"recent writes": {cluster: &cluster{cost: driver.WriteCost{Copies: 1, Recent: 100, RecentCopies: 2}}, min: 2, max: 2.1, atBudget: true},
		"pipelined":     {cluster: &cluster{cost: history, pipelined: true}, min: 3.5, max: 4, atBudget: true},
		"transactions":  {cluster: &cluster{cost: history}, load: onSharedKeys(1000, 100_000, sample.OpTransaction), min: 3.9, max: 4, atBudget: true},
		"recipes":       {cluster: &cluster{cost: history}, load: onSharedKeys(1000, 100_000, sample.OpCompareAndSet), min: 3.9, max: 4, atBudget: true},

		"overwrites without history":           {cluster: &cluster{cost: plain}, load: onSharedKeys(1000, 10_000, sample.OpGet, sample.OpSet), completes: true, min: 16, max: 24},
		"pipelined overwrites without history": {cluster: &cluster{cost: plain, pipelined: true}, load: onSharedKeys(1000, 10_000, sample.OpGet, sample.OpSet), completes: true, min: 16, max: 24},
		"deletes without history": {
			cluster: &cluster{cost: plain}, load: writing(10_000, 90, sample.OpCreate, sample.OpDelete, sample.OpCreate, sample.OpDelete), completes: true, min: 6.8, max: 7,
		},
		"the limit is far away": {
			cluster: &cluster{cost: history, space: reporting(driver.Space{Limit: 256 * mib})}, load: writing(100_000, 250, sample.OpCreate),
			terms: protocol.StorageTerms{Space: &driver.Space{Limit: 256 * mib}}, completes: true, min: 95, max: 96,
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, l := new(spaceSink), *cmp.Or(c.load, creates)
			l.Phases = slices.Clone(l.Phases)
			for i := range l.Phases {
				l.Phases[i].Name = fmt.Sprint("phase-", i)
			}
			request := c.cluster.request(t, &l, cmp.Or(c.threads, 4), &c.terms)
			err := drivertest.Serve(t, c.cluster).Run(t.Context(), request, s)
			if (err == nil) != c.completes || err != nil && !strings.Contains(err.Error(), "stopped the run") || s.use.AtBudget != c.atBudget {
				t.Errorf("error %v, at the budget: %v", err, s.use.AtBudget)
			}
			received := c.cluster.received.Load()
			if got := float64(received) / mib; got < c.min || got > c.max {
				t.Errorf("the cluster received %.2f MiB, want %v to %v", got, c.min, c.max)
			}
			if c.cluster.cost.History && s.use.Bytes != received {
				t.Errorf("reported %d bytes, but the cluster received %d", s.use.Bytes, received)
			}
		})
	}
}

// totalSink adds up the reports of several load generators.
type totalSink struct {
	sink
	reports int
	bytes   int64
}

func (s *totalSink) StorageUsed(use protocol.StorageUse) {
	s.reports, s.bytes = s.reports+1, s.bytes+use.Bytes
}

func TestLoadGeneratorsShareTheBudget(t *testing.T) {
	c, s := &cluster{cost: driver.WriteCost{Copies: 1, History: true}}, new(totalSink)
	request := c.request(t, writing(10_000, 100_000, sample.OpCreate), 4, &protocol.StorageTerms{})
	l := generators.Load{Members: []generators.Member{{Name: "a", Generator: drivertest.Serve(t, c)}, {Name: "b", Generator: drivertest.Serve(t, c)}}}
	err := l.Run(t.Context(), request, s)
	if received := c.received.Load(); err == nil || received < mib || received > 4*mib || s.bytes != received || s.reports != 2 {
		t.Errorf("error %v after %d bytes; %d reports of %d bytes", err, received, s.reports, s.bytes)
	}
}

func (s *clusterSession) CreateEphemeral(ctx context.Context, key, value []byte) error {
	return s.Create(ctx, key, value)
}

func TestRenewalsUseUpTheBudget(t *testing.T) {
	c, s := &cluster{cost: driver.WriteCost{Copies: 1, History: true, LeasePerSecond: 2 * mib}}, new(totalSink)
	l := onSharedKeys(1, 0, sample.OpGet)
	l.Phases[1].For = time.Hour
	l.Phases[1].LiveClients = 3
	request := c.request(t, l, 1, &protocol.StorageTerms{})
	err := drivertest.Serve(t, c).Run(t.Context(), request, s)
	if err == nil || !strings.Contains(err.Error(), "before it exceeded") || s.bytes > 4*mib {
		t.Errorf("error %v after %d bytes", err, s.bytes)
	}
}

func TestFirstOutOfSpaceErrorStopsTheRun(t *testing.T) {
	for _, pipelined := range []bool{false, true} {
		c := &cluster{
			cost: driver.WriteCost{Copies: 1}, pipelined: pipelined, space: reporting(driver.Space{Limit: 1 << 30, Reclaim: "RECLAIM", Recover: "RECOVER"}),
			write: func(_ context.Context, c *cluster) error {
				if c.writes.Load() < 10 {
					return nil
				}
				return driver.Classed(sample.Other, fmt.Errorf("%w: %w", driver.ErrNoSpace, errors.New("CAUSE")))
			},
		}
		request := c.request(t, writing(10, 1000, sample.OpCreate), 1, nil)
		err := drivertest.Serve(t, c).Run(t.Context(), request, new(spaceSink))
		for _, want := range []string{"CAUSE", "RECLAIM", "RECOVER"} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("error %v lacks %s", err, want)
			}
		}
		if n := c.writes.Load(); n != 10 && !pipelined || n > 16 { // the first batch has 16 operations
			t.Errorf("pipelined %v: %d writes", pipelined, n)
		}
	}
}

func TestFailedPollsAreReported(t *testing.T) {
	failed := make(chan struct{})
	fail := sync.OnceFunc(func() { close(failed) })
	c := &cluster{
		cost:  driver.WriteCost{Copies: 1},
		write: func(context.Context, *cluster) error { <-failed; return nil },
		space: func(c *cluster) (driver.Space, error) {
			switch c.polls.Load() {
			case 0:
			case 1:
				return unreadable(c)
			default:
				fail()
			}
			return driver.Space{Limit: mib}, nil
		},
	}
	s, request := new(spaceSink), c.request(t, writing(10, 1, sample.OpCreate), 1, nil)
	if err := drivertest.Serve(t, c).Run(t.Context(), request, s); err != nil {
		t.Fatal(err)
	}
	var codes []string
	for _, w := range s.finished.WarningDetails {
		codes = append(codes, w.Code)
	}
	if !slices.Contains(codes, "storage-polls-failed") {
		t.Errorf("warnings: %v", codes)
	}
}

func TestPhasesAreShortenedToTheAllowance(t *testing.T) {
	for _, pipelined := range []bool{false, true} {
		c, s := &cluster{cost: driver.WriteCost{Copies: 1, History: true}, pipelined: pipelined}, new(spaceSink)
		l := writing(1000, 0, sample.OpCreate, sample.OpSet)
		for i := range l.Phases {
			l.Phases[i].For = time.Hour
		}
		request := c.request(t, l, 1, &protocol.StorageTerms{Allowance: 2 * mib})
		if err := drivertest.Serve(t, c).Run(t.Context(), request, s); err != nil {
			t.Fatal(err)
		}
		shortened := 0
		for _, w := range s.finished.WarningDetails {
			if w.Code == "phase-shortened" {
				shortened++
			}
		}
		if received := c.received.Load(); received < 2*mib || received > 2*mib+5000 || shortened != 2 {
			t.Errorf("pipelined %v: %d bytes, warnings %q", pipelined, received, s.finished.Warnings)
		}
	}
}

// phaseCounter records the number of samples of each phase.
type phaseCounter struct {
	spaceSink
	samples []int64
}

func (c *phaseCounter) PhaseEnded(_ int, _ time.Duration, samples, _ int64) error {
	c.samples = append(c.samples, samples)
	return nil
}

func TestTheKeysOfAnAutomaticWarmUpCountAgainstTheAllowance(t *testing.T) {
	const size = 100_000
	c := &cluster{cost: driver.WriteCost{Copies: 1}}
	l := writing(size, 0, sample.OpCreate, sample.OpCreate)
	l.Phases[0].Name = "warm-up"
	l.Phases[0].Warmup = true
	l.Phases[0].For = 20 * time.Millisecond
	l.Phases[0].Auto = &load.Auto{Min: 20 * time.Millisecond}
	l.Phases[1].For = time.Hour
	request := c.request(t, l, 1, &protocol.StorageTerms{Allowance: 2 * mib})
	counter := new(phaseCounter)
	err := drivertest.Serve(t, c).Run(t.Context(), request, counter)
	if err != nil {
		t.Fatal(err)
	}
	const fitting = 2*mib/size + 2     // the thread writes again before the phase has ended
	left := min(counter.samples[0], 3) // the warm-up alternates between three keys and four
	if keys := left + counter.samples[1]; keys > fitting || keys < fitting-2 {
		t.Errorf("%d keys are left of the warm-up, and %d were added; want about %d in all", left, counter.samples[1], fitting)
	}
}
