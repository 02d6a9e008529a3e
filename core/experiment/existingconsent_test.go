package experiment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// inspecting launches fake plugins that can inspect their cluster.
type inspecting struct {
	*world
	inspect func() (protocol.Inspection, error)
}

func (l inspecting) Launch(ctx context.Context, store string, env map[string]string) (Plugin, error) {
	p, err := l.world.Launch(ctx, store, env)
	p.Setups = inspectingPlugin{p.Setups, l.inspect}
	return p, err
}

type inspectingPlugin struct {
	Preparer
	inspect func() (protocol.Inspection, error)
}

func (p inspectingPlugin) Inspect(_ context.Context, _ driver.Setup, otherData bool) (protocol.Inspection, error) {
	found, err := p.inspect()
	if !otherData {
		found.OtherData = nil
	}
	return found, err
}

// The last fields of a phase that compacts.
const (
	optionalCompaction  = "compact-every: 10ms"
	essentialCompaction = "faults: [{do: compact, at: 1ms}]"
)

// sharedWorld returns a world with an existing cluster behind one endpoint, and a plan for it.
// The list `compacted` receives, for each load, whether it includes compaction.
func sharedWorld(t *testing.T, phase string, inspect func() (protocol.Inspection, error), change func(*Spec)) (w *world, plan *Plan, compacted *[]bool) {
	t.Helper()
	d, err := workload.Parse("w.yaml", []byte("name: w\nversion: 1\nsummary: s\nsource: s\nkeys: {space: thread}\nvalues: {size: 100}\n"+
		"phases: [{name: load, mix: {create: 1}, rate: 50, for: 2s, "+phase+"}]\n"))
	if err != nil {
		t.Fatal(err)
	}
	plan = planOf(t, func(s *Spec) {
		s.Workloads = []Workload{{Definition: d}}
		s.Setups[0].Nodes, s.Setups[0].Endpoints = []int{1}, map[string][]string{"a": {"far:1"}}
		change(s)
	})
	w, compacted = newWorld(t), new([]bool)
	w.description.Capabilities = []driver.Capability{driver.CapabilityCompactHistory, driver.CapabilityCompact}
	w.description.LoadFeatures = plan.Runs[0].load.Features()
	if inspect != nil {
		w.Launcher = inspecting{w, inspect}
	}
	w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
		*compacted = append(*compacted, r.Load.Compacts())
		return steady(ctx, r, sink)
	}
	return w, plan, compacted
}

func answering(found protocol.Inspection) func() (protocol.Inspection, error) {
	return func() (protocol.Inspection, error) { return found, nil }
}

func admitFirst(t *testing.T, w *world, plan *Plan) (Admission, error) {
	t.Helper()
	return admitFirstWith(t, w, plan, driver.Setup{})
}

func admitFirstWith(t *testing.T, w *world, plan *Plan, setup driver.Setup) (Admission, error) {
	t.Helper()
	setup.Nodes = 1
	setup.External = true
	plugin, err := w.Launcher.Launch(t.Context(), "a", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer plugin.Close()
	return plan.Admit(t.Context(), plan.Runs[0], w.description, plugin, setup)
}

func TestAdmit(t *testing.T) {
	for name, c := range map[string]struct {
		inspect func() (protocol.Inspection, error)
		shared  bool
	}{
		"only benchctl's keys":     {answering(protocol.Inspection{OtherData: new(false)}), false},
		"other data":               {answering(protocol.Inspection{OtherData: new(true)}), true},
		"cannot tell":              {answering(protocol.Inspection{OtherDataError: "permission denied"}), true},
		"a plugin without Inspect": {nil, true},
	} {
		for _, allow := range [][]load.Effect{nil, {load.EffectSnapshot}, {load.EffectSnapshot, load.EffectCompaction}} {
			t.Run(fmt.Sprint(name, allow), func(t *testing.T) {
				forbidden := c.shared && !slices.Contains(allow, load.EffectCompaction)
				w, plan, _ := sharedWorld(t, optionalCompaction, c.inspect, func(s *Spec) { s.Allow = allow })
				a, err := admitFirst(t, w, plan)
				if err != nil || a.Run.load.Compacts() == forbidden || !plan.Runs[0].load.Compacts() {
					t.Errorf("an optional compaction: omitted %v, %v", a.omitted, err)
				}
				review := ReviewSafety([]Admission{a})
				if announced := strings.Contains(strings.Join(review.Effects, "\n"), load.EffectCompaction.Consequence()); announced == forbidden || (review.Omitted != nil) != forbidden {
					t.Errorf("review: %+v", review)
				}
				w, plan, _ = sharedWorld(t, essentialCompaction, c.inspect, func(s *Spec) { s.Allow = allow })
				_, err = admitFirst(t, w, plan)
				if _, refused := errors.AsType[*Refused](err); refused != forbidden || !refused && err != nil {
					t.Errorf("an essential compaction: %v", err)
				}
			})
		}
	}
}

func TestWatchEffect(t *testing.T) {
	const effect = "delay others"
	for name, c := range map[string]struct {
		declared string
		phase    load.Phase
		want     bool
	}{
		"watchers":    {effect, load.Phase{Watchers: 1}, true},
		"lock recipe": {effect, load.Phase{Mix: []load.Share{{Op: sample.OpLock, Weight: 1}}}, true},
		"native lock": {effect, load.Phase{Mix: []load.Share{{Op: sample.OpLock, Weight: 1}}, Native: true}, false},
		"writes":      {effect, load.Phase{Mix: []load.Share{{Op: sample.OpSet, Weight: 1}}}, false},
		"no effect":   {"", load.Phase{Watchers: 1}, false},
	} {
		w, plan, _ := sharedWorld(t, "", answering(protocol.Inspection{}), func(*Spec) {})
		w.description.WatchEffect = c.declared
		w.description.Capabilities = []driver.Capability{driver.CapabilityNativeLock}
		plan.Runs[0].load.Phases[0] = c.phase
		a, err := admitFirst(t, w, plan)
		if err != nil {
			t.Fatal(err)
		}
		reviewed := strings.Contains(strings.Join(ReviewSafety([]Admission{a}).Effects, "\n"), effect)
		if warned := len(a.sideEffects) > 0; warned != c.want || reviewed != c.want {
			t.Errorf("%s: warned %t, in the review %t", name, warned, reviewed)
		}
	}
}

func TestNativeLocksNeedNoConnectionForWaits(t *testing.T) {
	recipe := load.Phase{Mix: []load.Share{{Op: sample.OpLock, Weight: 1}}}
	native := load.Phase{Mix: recipe.Mix, Native: true}
	locker := []driver.Capability{driver.CapabilityNativeLock}
	for name, c := range map[string]struct {
		phases  []load.Phase
		offered []driver.Capability
		setup   driver.Setup
		counted bool
	}{
		"native":             {[]load.Phase{native}, locker, driver.Setup{}, false},
		"one recipe phase":   {[]load.Phase{native, recipe}, locker, driver.Setup{}, true},
		"no native lock":     {[]load.Phase{native}, nil, driver.Setup{}, true},
		"watchers":           {[]load.Phase{native, {Watchers: 1}}, locker, driver.Setup{}, true},
		"stale reads":        {[]load.Phase{native}, locker, driver.Setup{Reads: driver.Stale}, true},
		"shared connections": {[]load.Phase{native}, locker, driver.Setup{Options: map[string]string{driver.OptionConnections: "2"}}, true},
	} {
		limit := driver.ConnectionLimit{PerWatch: 1}
		w, plan, _ := sharedWorld(t, "", answering(protocol.Inspection{Connections: &limit}), func(*Spec) {})
		w.description.Capabilities = c.offered
		plan.Runs[0].load.Phases = c.phases
		a, err := admitFirstWith(t, w, plan, c.setup)
		if err != nil {
			t.Fatal(err)
		}
		_, need := a.connections()
		limit.PerWatch = 0
		_, sessions := Admission{Run: a.Run, cluster: protocol.Inspection{Connections: &limit}}.connections()
		if (need >= sessions+a.Run.Threads) != c.counted || !c.counted && need != sessions {
			t.Errorf("%s: %d connections, and %d without waits", name, need, sessions)
		}
	}
}

func TestNoLoadAfterAFailedInspection(t *testing.T) {
	failing := func() (protocol.Inspection, error) {
		return protocol.Inspection{OtherData: new(false)}, errors.New("wrong password")
	}
	for _, allow := range [][]load.Effect{nil, {load.EffectCompaction}} {
		w, plan, compacted := sharedWorld(t, optionalCompaction, failing, func(s *Spec) { s.Allow = allow })
		if _, err := w.Execute(t.Context(), plan); err != nil || w.ended() != string(record.Failed) || len(*compacted) > 0 {
			t.Errorf("allowing %v: %v, runs %s, loads %v", allow, err, w.ended(), *compacted)
		}
	}
}

func TestClusterGainsDataBetweenRuns(t *testing.T) {
	gaining := func() func() (protocol.Inspection, error) {
		asked := 0
		return func() (protocol.Inspection, error) {
			asked++
			return protocol.Inspection{OtherData: new(asked > 1)}, nil
		}
	}
	for name, change := range map[string]func(*Spec){"new plugins": repeated(3), "one plugin": reusing(3)} {
		t.Run(name, func(t *testing.T) {
			w, plan, compacted := sharedWorld(t, optionalCompaction, gaining(), change)
			if _, err := w.Execute(t.Context(), plan); err != nil || !slices.Equal(*compacted, []bool{true, false, false}) {
				t.Fatalf("%v, compacted %v", err, *compacted)
			}
			for i, run := range w.runs {
				if marked := strings.Contains(string(run.Setup), `"without":["compaction"]`); marked != (i > 0) || hasCode(run, warning.EffectOmitted.Code) != marked {
					t.Errorf("run %d: setup %s, warnings %q", i, run.Setup, run.warnings)
				}
			}

			w, plan, _ = sharedWorld(t, essentialCompaction, gaining(), change)
			_, err := w.Execute(t.Context(), plan)
			if _, refused := errors.AsType[*Refused](err); !refused || w.asked("load") != "load a" {
				t.Errorf("%v, after %s", err, w.asked("load"))
			}
		})
	}
}

func hasCode(run *fakeRun, code string) bool {
	return slices.ContainsFunc(run.WarningDetails, func(w record.Warning) bool { return w.Code == code })
}

func TestClusterSizeComesFromTheCluster(t *testing.T) {
	for name, c := range map[string]struct {
		members          []driver.Member
		nodes            int
		unknown, partial bool
	}{
		"one member":     {[]driver.Member{{Name: "a"}}, 1, false, false},
		"behind a proxy": {[]driver.Member{{Name: "a"}, {Name: "b"}, {Name: "c"}}, 3, false, true},
		"with a learner": {[]driver.Member{{Name: "a"}, {Name: "b", NonVoting: true}}, 1, false, true},
		"not reported":   {nil, 1, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			w, plan, _ := sharedWorld(t, optionalCompaction, answering(protocol.Inspection{Members: c.members}), repeated(1))
			if _, err := w.Execute(t.Context(), plan); err != nil {
				t.Fatal(err)
			}
			run := w.runs[0]
			if run.Nodes != c.nodes || hasCode(run, warning.ClusterSizeUnknown.Code) != c.unknown || hasCode(run, warning.MembersWithoutEndpoint.Code) != c.partial {
				t.Errorf("%d nodes, warnings %q", run.Nodes, run.warnings)
			}
		})
	}
}

func TestWriteVolume(t *testing.T) {
	_, plan, _ := sharedWorld(t, optionalCompaction, nil, repeated(1))
	var v writeVolume
	v.add(plan.Runs[0].load, 4)
	if want := (writeVolume{writes: 100, bytes: 10000}); v != want {
		t.Errorf("%+v, want %+v", v, want)
	}
}
