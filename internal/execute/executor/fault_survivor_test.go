package executor

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// survivingStore takes a second to find a node's processes, and cannot kill one node.
type survivingStore struct {
	slowStore
	survivor  string
	restarted chan string
}

func (*survivingStore) FindProcesses(string) error {
	time.Sleep(time.Second)
	return nil
}

func (s *survivingStore) KillNode(_ context.Context, name string) error {
	if name == s.survivor {
		return process.ErrSurvived
	}
	return nil
}

func (s *survivingStore) StartNode(_ context.Context, name string) error {
	s.restarted <- name
	return nil
}

func TestOnlyFaultsThatTookEffectAreArchived(t *testing.T) {
	for name, c := range map[string]struct {
		fault    load.PlannedFault
		survivor string
		restarts int
	}{
		"no process survives":   {load.PlannedFault{Do: load.Kill, To: "1", For: time.Second}, "", 1},
		"the target survives":   {load.PlannedFault{Do: load.Kill, To: "1", For: time.Second}, "a", 0},
		"one of three survives": {load.PlannedFault{Do: load.Kill, To: load.ToAll, For: time.Second}, "b", 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store := &survivingStore{survivor: c.survivor, restarted: make(chan string, 3)}
				writer := new(faultKeeper)
				l := &load.Load{Phases: []load.Phase{{Name: "p", For: time.Minute, Faults: []load.PlannedFault{c.fault}}}}
				f := &faults{
					run: experiment.PlannedRun{Load: l}, store: faultTarget{store, driver.Setup{Endpoints: store.Names()}, store, nil},
					writer: writer, back: time.Minute, running: t.Context(), freed: func() {}, faulted: map[string]bool{}, zero: time.Now(),
				}
				f.begin(l.Stages()[0], 0)
				time.Sleep(time.Minute)
				warnings := f.end()
				if len(store.restarted) != c.restarts {
					t.Errorf("%d restarts, want %d", len(store.restarted), c.restarts)
				}
				if c.survivor == "" {
					if len(warnings) > 0 || writer.last.Injected != time.Second {
						t.Errorf("warnings %v; injected at %v, want after the search", warnings, writer.last.Injected)
					}
					return
				}
				if len(warnings) != 1 || warnings[0].Code != warning.FaultFailed.Code || writer.last.Action != "" || len(f.injectedIn("p")) > 0 {
					t.Errorf("warnings %v, archived %+v", warnings, writer.last)
				}
			})
		})
	}
}
