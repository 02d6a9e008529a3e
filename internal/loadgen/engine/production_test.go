package engine_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/plugins/memory"
)

// production is the memory store with leases and compaction. It counts sessions and
// conflicts, and can acknowledge one kind of operation without executing it.
type production struct {
	driver.Driver
	driver.Store
	loses sample.Op

	sessions, conflicts, compactions atomic.Int64
}

func (p *production) Open(ctx context.Context, setup driver.Setup) (_ driver.Store, err error) {
	p.Store, err = p.Driver.Open(ctx, setup)
	return p, err
}

func (p *production) Session(ctx context.Context, number int) (driver.Session, error) {
	p.sessions.Add(1)
	opened, err := p.Store.Session(ctx, number)
	return productionSession{opened.(memorySession), p}, err
}

type memorySession interface {
	driver.Session
	driver.RangeReader
	driver.VersionedWriter
	driver.MultiWriter
	driver.Sharer
}

type productionSession struct {
	memorySession
	store *production
}

func (s productionSession) Share() (driver.Session, error) {
	handle, err := s.memorySession.Share()
	return productionSession{handle.(memorySession), s.store}, err
}

func (s productionSession) Update(ctx context.Context, key, value []byte, version int64) (int64, error) {
	if s.store.loses == sample.OpUpdate {
		return version, nil
	}
	version, err := s.memorySession.Update(ctx, key, value, version)
	if errors.Is(err, driver.ErrConflict) {
		s.store.conflicts.Add(1)
	}
	return version, err
}

func (s productionSession) DeleteVersion(ctx context.Context, key []byte, version int64) (int64, error) {
	if s.store.loses == sample.OpConditionalDelete {
		return 0, nil
	}
	return s.memorySession.DeleteVersion(ctx, key, version)
}

func (s productionSession) Multi(ctx context.Context, steps []driver.Step) error {
	if s.store.loses == sample.OpMulti && steps[0].Kind == driver.StepDelete {
		steps = steps[1:]
	}
	return s.memorySession.Multi(ctx, steps)
}

func (s productionSession) CreateLeased(ctx context.Context, key, value []byte, _ time.Duration) (int64, error) {
	if s.store.loses == sample.OpCreateLeased {
		return 1, nil
	}
	return s.CreateVersioned(ctx, key, value)
}

func (s productionSession) CompactHistory(context.Context, []byte) (bool, error) {
	if s.store.compactions.Add(1) > 2 { // the first tick after the preparation discards nothing
		return false, errors.New("no permission")
	}
	return false, nil
}

func evenly(ops ...sample.Op) (mix []load.Share) {
	for _, op := range ops {
		mix = append(mix, load.Share{Op: op, Weight: 1 / float64(len(ops))})
	}
	return mix
}

// run fills 20 shared keys and executes a phase.
func (p *production) run(t *testing.T, threads int, phase load.Phase) *sink {
	t.Helper()
	p.Driver, phase.Name = memory.Driver(), "mix"
	s := new(sink)
	err := drivertest.Serve(t, p).Run(t.Context(), protocol.RunRequest{
		Setup: driver.Setup{Nodes: 1, Timeout: 5 * time.Second}, Threads: threads, Seed: 1,
		KeyPrefix: "/bench", SpillDir: t.TempDir(), StartTimeout: time.Minute, Verify: load.VerifyLinearizable,
		Load: &load.Load{
			Name: "production", Version: 1, Values: load.Values{Size: 16},
			Keys:   load.Keys{Space: load.SpaceShared, Choose: load.ChooseLatest, Skew: 0.5, Count: 20},
			Phases: []load.Phase{{Name: "fill", Warmup: true, Fill: true, Mix: evenly(sample.OpCreate)}, phase},
		},
	}, s)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestProductionOperationsAreVerified(t *testing.T) {
	mix := evenly(sample.OpUpdate, sample.OpConditionalDelete, sample.OpCreateLeased, sample.OpMulti, sample.OpRange, sample.OpSet, sample.OpGet)
	p := new(production)
	s := p.run(t, 5, load.Phase{Ops: 200, Mix: mix, KeysPerTransaction: 4, InFlight: 2, PageSize: 3})
	if len(s.failures) > 0 || p.conflicts.Load() == 0 || p.sessions.Load() != 3 {
		t.Errorf("failures %v, %d conflicts, %d sessions; want conflicts without failures, in 3 sessions", s.failures, p.conflicts.Load(), p.sessions.Load())
	}
	for _, property := range []string{"read-back", "linearizable"} {
		if v := s.verdicts[1][property]; v.Result != record.Held {
			t.Errorf("%s: %+v", property, v)
		}
	}
	for _, share := range mix[:4] {
		s := (&production{loses: share.Op}).run(t, 2, load.Phase{Ops: 200, Mix: mix, KeysPerTransaction: 4})
		if v := s.verdicts[1]["read-back"]; v.Result != record.Violated {
			t.Errorf("losing %s: %+v", share.Op, v)
		}
	}
}

func TestRememberedVersionsDoNotConflict(t *testing.T) {
	p := new(production)
	s := p.run(t, 1, load.Phase{Ops: 300, Mix: evenly(sample.OpUpdate, sample.OpCreate, sample.OpConditionalDelete)})
	if len(s.failures) > 0 || p.conflicts.Load() > 0 {
		t.Errorf("failures %v, %d conflicts", s.failures, p.conflicts.Load())
	}
}

func TestExpiredKeysAndFailedCompaction(t *testing.T) {
	t.Parallel()
	s := (&production{loses: sample.OpCreateLeased}).run(t, 1, load.Phase{
		For: 1100 * time.Millisecond, Think: 50 * time.Millisecond, Mix: evenly(sample.OpCreateLeased), TTL: time.Second, CompactEvery: 50 * time.Millisecond,
	})
	if v := s.verdicts[1]; v["read-back"].Result != record.Held || v["linearizable"].Result != record.Undecided {
		t.Errorf("after the keys have expired: %+v", v)
	}
	if got := strings.Join(s.finished.Warnings, "; "); !strings.Contains(got, "scheduled compaction failed") || !strings.Contains(got, "no permission") {
		t.Errorf("warnings: %s", got)
	}
	if !slices.ContainsFunc(s.finished.WarningDetails, func(w record.Warning) bool {
		return w.Code == warning.CompactionSkipped.Code && w.Numbers["times"] == 1
	}) {
		t.Errorf("no warning about one skipped compaction: %v", s.finished.Warnings)
	}
}
