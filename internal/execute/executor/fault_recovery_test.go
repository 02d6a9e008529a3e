package executor

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// slowStore is a cluster and its plugin. Each step takes a fixed time.
type slowStore struct {
	Cluster
	Loader
	start, operate time.Duration
	awaits         map[protocol.Condition]time.Duration // from the call; a missing condition is unsupported
	over           chan struct{}
}

func lasts(ctx context.Context, d time.Duration) error {
	if !sleepUntil(ctx, time.Now().Add(d)) {
		return ctx.Err()
	}
	return nil
}

func (*slowStore) Names() []string                                 { return []string{"a", "b", "c"} }
func (s *slowStore) Running() []string                             { return s.Names() }
func (*slowStore) KillNode(context.Context, string) error          { return nil }
func (*slowStore) LoseNode(context.Context, string) error          { return nil }
func (s *slowStore) StartNode(ctx context.Context, _ string) error { return lasts(ctx, s.start) }
func (s *slowStore) FaultsOver(context.Context, int) error         { close(s.over); return nil }

func (s *slowStore) Operate(ctx context.Context, _ driver.Setup, _ driver.Capability, _ string) error {
	return lasts(ctx, s.operate)
}

func (s *slowStore) Await(ctx context.Context, _ driver.Setup, until protocol.Condition, _ string) error {
	d, supported := s.awaits[until]
	if !supported {
		return errors.ErrUnsupported
	}
	return lasts(ctx, d)
}

// faultKeeper keeps the latest record of a fault.
type faultKeeper struct {
	RunWriter
	last record.Fault
}

func (k *faultKeeper) Fault(f record.Fault) error       { k.last = f; return nil }
func (*faultKeeper) PhaseValue(record.PhaseValue) error { return nil }

func TestPhasesThatWaitForRecovery(t *testing.T) {
	const s, ms, never = time.Second, time.Millisecond, time.Hour
	type awaits = map[protocol.Condition]time.Duration
	killAll, killOne := load.PlannedFault{Do: load.Kill, To: load.ToAll, For: 2 * s}, load.PlannedFault{Do: load.Kill, To: "1", For: 2 * s}
	replace, defragment := load.PlannedFault{Do: load.ReplaceMember, To: "1"}, load.PlannedFault{Do: load.Defragment, To: "1"}
	for name, c := range map[string]struct {
		fault   load.PlannedFault
		store   slowStore
		want    record.Fault
		lasted  time.Duration
		warning *warning.Kind
	}{
		"one node is ready":        {killOne, slowStore{start: 300 * ms}, record.Fault{Restart: 300 * ms}, 2300 * ms, nil},
		"beyond the ready timeout": {killOne, slowStore{start: 90 * s}, record.Fault{Restart: 90 * s}, 92 * s, nil},
		"the node is never ready":  {killOne, slowStore{start: never}, record.Fault{Restart: 118 * s, Unended: true}, 120 * s, warning.FaultNodesLost},
		"a quorum writes early":    {killAll, slowStore{start: 9 * s, awaits: awaits{protocol.AwaitWrite: 4 * s}}, record.Fault{Restart: 4 * s}, 11 * s, nil},
		"ready without writes":     {killAll, slowStore{start: s, awaits: awaits{protocol.AwaitWrite: 4 * s}}, record.Fault{Restart: 4 * s}, 6 * s, nil},
		"never a write":            {killAll, slowStore{start: s, awaits: awaits{protocol.AwaitWrite: never}}, record.Fault{Restart: 118 * s, Unended: true}, 120 * s, nil},
		"writes are unknown":       {killAll, slowStore{start: s}, record.Fault{}, 3 * s, warning.RecoveryUnmeasured},
		"a ready member lags":      {replace, slowStore{operate: 5 * s, start: s, awaits: awaits{protocol.AwaitCatchUp: 70 * s}}, record.Fault{CatchUp: 70 * s}, 75 * s, nil},
		"it never catches up":      {replace, slowStore{operate: 5 * s, start: s, awaits: awaits{protocol.AwaitCatchUp: never}}, record.Fault{CatchUp: 115 * s, Unended: true}, 120 * s, nil},
		"its state is unknown":     {replace, slowStore{start: s}, record.Fault{}, s, warning.RecoveryUnmeasured},
		"a node is blocked":        {defragment, slowStore{operate: 80 * s, awaits: awaits{protocol.AwaitWrite: 79900 * ms}}, record.Fault{Stall: 79900 * ms}, 80 * s, nil},
		"for less than a timeout":  {defragment, slowStore{operate: 4 * s, awaits: awaits{protocol.AwaitWrite: 3900 * ms}}, record.Fault{Stall: 3900 * ms}, 4 * s, nil},
		"a node is not blocked":    {defragment, slowStore{operate: 80 * s, awaits: awaits{protocol.AwaitWrite: 0}}, record.Fault{}, 80 * s, nil},
		"the operation never ends": {defragment, slowStore{operate: never}, record.Fault{Stall: 120 * s, Unended: true}, 120 * s, warning.FaultFailed},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store, writer := &c.store, new(faultKeeper)
				store.over = make(chan struct{})
				l := &load.Load{Phases: []load.Phase{{Name: "p", For: 100 * ms, UntilRecovered: 120 * s, Faults: []load.PlannedFault{c.fault}}}}
				f := &faults{
					run: experiment.PlannedRun{Load: l}, store: faultTarget{store, driver.Setup{Endpoints: store.Names(), Timeout: 5 * s}, store, nil}, loaders: []Loader{store},
					writer: writer, back: time.Minute, running: t.Context(), freed: func() {}, faulted: map[string]bool{}, zero: time.Now(),
				}
				f.begin(l.Stages()[0], 0)
				<-store.over
				lasted, warnings, got := time.Since(f.zero), f.end(), writer.last
				if got.Restart != c.want.Restart || got.CatchUp != c.want.CatchUp || got.Stall != c.want.Stall || got.Unended != c.want.Unended || !got.EndsPhase || lasted != c.lasted {
					t.Errorf("after %v: %+v", lasted, got)
				}
				var codes, want []string
				for _, w := range warnings {
					codes = append(codes, w.Code)
				}
				if c.warning != nil {
					want = []string{c.warning.Code}
				}
				if !slices.Equal(codes, want) || (got.Unmeasured != "") != (c.warning == warning.RecoveryUnmeasured) {
					t.Errorf("warnings %v, unmeasured %q", codes, got.Unmeasured)
				}
			})
		})
	}
}
