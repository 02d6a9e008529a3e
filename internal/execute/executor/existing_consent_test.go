package executor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload"
)

// inspecting launches fake plugins that can inspect their cluster.
type inspecting struct {
	*world
	inspect func() (protocol.Inspection, error)
}

func (i inspecting) Launch(ctx context.Context, store string, env map[string]string) (Plugin, error) {
	p, err := i.world.Launch(ctx, store, env)
	p.Setups = inspectingPlugin{p.Setups, i.inspect}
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
func sharedWorld(t *testing.T, phase string, inspect func() (protocol.Inspection, error), change func(*experiment.Spec)) (w *world, plan *experiment.Plan, compacted *[]bool) {
	t.Helper()
	d, err := workload.Parse("w.yaml", []byte("name: w\nversion: 1\nsummary: s\nsource: s\nkeys: {space: thread}\nvalues: {size: 100}\n"+
		"phases: [{name: load, mix: {create: 1}, rate: 50, for: 2s, "+phase+"}]\n"))
	if err != nil {
		t.Fatal(err)
	}
	plan = plantest.Plan(t, func(s *experiment.Spec) {
		s.Workloads = []experiment.Workload{{Definition: d}}
		s.Setups[0].Nodes, s.Setups[0].Endpoints = []int{1}, map[string][]string{"a": {"far:1"}}
		change(s)
	})
	w, compacted = newWorld(t), new([]bool)
	w.description.Capabilities = []driver.Capability{driver.CapabilityCompactHistory, driver.CapabilityCompact}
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

func admitFirst(t *testing.T, w *world, plan *experiment.Plan) (safety.Admission, error) {
	t.Helper()
	return admitFirstWith(t, w, plan, driver.Setup{})
}

func admitFirstWith(t *testing.T, w *world, plan *experiment.Plan, setup driver.Setup) (safety.Admission, error) {
	t.Helper()
	setup.Nodes = 1
	setup.External = true
	plugin, err := w.Launcher.Launch(t.Context(), "a", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer plugin.Close()
	return Admit(t.Context(), plan, plan.Runs[0], w.description, plugin, setup)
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
				w, plan, _ := sharedWorld(t, optionalCompaction, c.inspect, func(s *experiment.Spec) { s.Allow = allow })
				a, err := admitFirst(t, w, plan)
				if err != nil || a.Run.Load.Compacts() == forbidden || !plan.Runs[0].Load.Compacts() {
					t.Errorf("an optional compaction: omitted %v, %v", a.Omitted, err)
				}
				review := safety.ReviewOf([]safety.Admission{a})
				if announced := strings.Contains(strings.Join(review.Effects, "\n"), load.EffectCompaction.Consequence()); announced == forbidden || (review.Omitted != nil) != forbidden {
					t.Errorf("review: %+v", review)
				}
				w, plan, _ = sharedWorld(t, essentialCompaction, c.inspect, func(s *experiment.Spec) { s.Allow = allow })
				_, err = admitFirst(t, w, plan)
				if _, refused := errors.AsType[*experiment.Refused](err); refused != forbidden || !refused && err != nil {
					t.Errorf("an essential compaction: %v", err)
				}
			})
		}
	}
}

func TestHazardsNeedConsent(t *testing.T) {
	degraded := driver.Hazard{Kind: driver.HazardDegradedCluster, Reason: "b is down"}
	slot := driver.Hazard{Kind: driver.HazardLogicalReplication, Reason: "a slot", OnlyWrites: true}
	mix := func(op sample.Op) []load.Share { return []load.Share{{Op: op, Weight: 1}} }
	for name, c := range map[string]struct {
		hazards     []driver.Hazard
		watchEffect string
		phase       load.Phase
		needs       []load.Effect
	}{
		"healthy":               {nil, "", load.Phase{Mix: mix(sample.OpSet), Watchers: 1}, nil},
		"degraded":              {[]driver.Hazard{degraded}, "", load.Phase{Mix: mix(sample.OpGet)}, []load.Effect{"degraded-cluster"}},
		"slot and writes":       {[]driver.Hazard{slot, slot}, "", load.Phase{Mix: mix(sample.OpSet)}, []load.Effect{"logical-replication"}},
		"slot and live clients": {[]driver.Hazard{slot}, "", load.Phase{Mix: mix(sample.OpGet), LiveClients: 1}, []load.Effect{"logical-replication"}},
		"slot and reads":        {[]driver.Hazard{slot}, "", load.Phase{Mix: mix(sample.OpGet)}, nil},
		"watchers":              {nil, "delay others", load.Phase{Watchers: 1}, []load.Effect{"watches"}},
		"lock recipe":           {[]driver.Hazard{slot}, "delay others", load.Phase{Mix: mix(sample.OpLock)}, []load.Effect{"logical-replication", "watches"}},
		"native lock":           {nil, "delay others", load.Phase{Mix: mix(sample.OpLock), Native: true}, nil},
		"no watches":            {nil, "delay others", load.Phase{Mix: mix(sample.OpSet)}, nil},
	} {
		for given := range len(c.needs) + 1 {
			found := protocol.Inspection{Hazards: c.hazards, HealthChecked: true, OtherData: new(false)}
			w, plan, _ := sharedWorld(t, "", answering(found), func(s *experiment.Spec) { s.Allow = c.needs[:given] })
			w.description.WatchEffect = c.watchEffect
			w.description.Capabilities = []driver.Capability{driver.CapabilityNativeLock}
			plan.Runs[0].Load.Phases[0] = c.phase
			a, err := admitFirst(t, w, plan)
			if missing := c.needs[given:]; len(missing) > 0 {
				_, refused := errors.AsType[*experiment.Refused](err)
				if !refused || !slices.Equal(usererr.HintOf(err), []usererr.Hint{{Remedy: usererr.AllowHazards, Value: safety.JoinEffects(missing)}}) {
					t.Errorf("%s without %v: %v, hints %v", name, missing, err, usererr.HintOf(err))
				}
				continue
			}
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			review := strings.Join(safety.ReviewOf([]safety.Admission{a}).Effects, "\n")
			for _, effect := range c.needs {
				if !strings.Contains(review, string(effect)) {
					t.Errorf("%s: the review lacks %s: %s", name, effect, review)
				}
			}
		}
	}
}

func TestClusterLosesAMemberBetweenRuns(t *testing.T) {
	for _, allow := range [][]load.Effect{nil, {"degraded-cluster"}} {
		inspections := []protocol.Inspection{
			{HealthChecked: true},
			{},
			{HealthChecked: true, Hazards: []driver.Hazard{{Kind: driver.HazardDegradedCluster}}},
		}
		next := func() (protocol.Inspection, error) {
			found := inspections[0]
			inspections = inspections[1:]
			return found, nil
		}
		w, plan, loads := sharedWorld(t, "", next, func(s *experiment.Spec) {
			plantest.Repeated(3)(s)
			s.Allow = allow
		})
		_, err := w.Execute(t.Context(), plan)
		if _, refused := errors.AsType[*experiment.Refused](err); refused != (allow == nil) || len(*loads) != 2+len(allow) {
			t.Fatalf("allowing %v: %v, after %d loads", allow, err, len(*loads))
		}
		for i, run := range w.runs[:len(*loads)] {
			if hasCode(run, warning.ClusterHealthUnknown.Code) != (i == 1) || hasCode(run, warning.ClusterDegraded.Code) != (i == 2) {
				t.Errorf("run %d: warnings %q", i, run.warnings)
			}
		}
	}
}

// reviewedConnections returns the connections to one server that a run's review states.
func reviewedConnections(t *testing.T, a safety.Admission) (n int) {
	t.Helper()
	if _, err := fmt.Sscanf(safety.ReviewOf([]safety.Admission{a}).Connections, "up to %d", &n); err != nil {
		t.Fatal(err)
	}
	return n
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
		limit := driver.ConnectionLimit{Max: 1000, PerWatch: 1}
		w, plan, _ := sharedWorld(t, "", answering(protocol.Inspection{Connections: &limit}), func(*experiment.Spec) {})
		w.description.Capabilities = c.offered
		plan.Runs[0].Load.Phases = c.phases
		a, err := admitFirstWith(t, w, plan, c.setup)
		if err != nil {
			t.Fatal(err)
		}
		need := reviewedConnections(t, a)
		limit.PerWatch = 0
		sessions := reviewedConnections(t, safety.Admission{Run: a.Run, Cluster: protocol.Inspection{Connections: &limit}})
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
		w, plan, compacted := sharedWorld(t, optionalCompaction, failing, func(s *experiment.Spec) { s.Allow = allow })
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
	for name, change := range map[string]func(*experiment.Spec){"new plugins": plantest.Repeated(3), "one plugin": reusing(3)} {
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
			if _, refused := errors.AsType[*experiment.Refused](err); !refused || w.asked("load") != "load a" {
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
			w, plan, _ := sharedWorld(t, optionalCompaction, answering(protocol.Inspection{Members: c.members}), plantest.Repeated(1))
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
	_, plan, _ := sharedWorld(t, optionalCompaction, nil, plantest.Repeated(1))
	var v safety.WriteVolume
	v.Add(plan.Runs[0].Load, 4)
	if want := (safety.WriteVolume{Writes: 100, Bytes: 10000}); v != want {
		t.Errorf("%+v, want %+v", v, want)
	}
}
