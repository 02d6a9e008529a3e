package executor

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
)

var onlyGets = []load.Share{{Op: sample.OpGet}}

// A result can pass only if the phase tested it in full, and an observed anomaly always has a value.
func TestLawAPassCouldHaveFailed(t *testing.T) {
	const lease = 5 * time.Second
	nodes := []string{"n1", "n2", "n3"}
	lawtest.Check(t, 500, func(t *rapid.T) {
		phase := load.Phase{Name: "p", Mix: onlyGets, LiveClients: 30}
		var injected []injection
		var skipped, short bool
		for i, needs := range rapid.SliceOfN(rapid.SampledFrom(load.Actions), 0, 2).Draw(t, "faults") {
			fault := load.PlannedFault{Do: needs.Action, At: time.Duration(i)}
			phase.Faults = append(phase.Faults, fault)
			seconds := rapid.SliceOfN(rapid.IntRange(0, 12), 0, 3).Draw(t, "seconds of each injection")
			for _, n := range seconds {
				injected = append(injected, injection{record.Fault{Nodes: nodes[2:], Injected: time.Second, Lifted: time.Duration(1+n) * time.Second}, fault})
			}
			skipped = skipped || len(seconds) == 0
			short = short || needs.Time != load.No && slices.Max(append(seconds, 0)) < 5
		}
		anomalies := rapid.Int64Range(0, 2).Draw(t, "anomalies")
		check := func(name string, tested, known bool, warnings []record.Warning) {
			explained := slices.ContainsFunc(warnings, func(w record.Warning) bool {
				return w.Strings["metric"] == name && w.Strings["reason"] != "" && (w.Code == warning.PartlyTested.Code) == known
			})
			if known != (tested || anomalies > 0) || explained == tested {
				t.Fatalf("%s: tested in full: %v, has a value: %v, warnings: %v", name, tested, known, warnings)
			}
		}

		leases := leasePhase{phase: phase, ended: time.Minute, injected: injected,
			reports: []protocol.LiveClientsReport{{Opened: []int64{30}, Missing: []int64{anomalies}, Lease: lease}}}
		_, known, warnings := leases.judge(func(int) bool { return false })
		check(metric.LostLeases, !skipped && !short, known, warnings)

		readers := readerPlacement{load: &load.Load{Phases: []load.Phase{phase}}, members: 3,
			threads: 6 - rapid.IntRange(0, 5).Draw(t, "missing readers"), nodes: nodes[rapid.IntRange(0, 2).Draw(t, "missing endpoints"):]}
		why, warnings := readers.judge(phase, injected, protocol.FreshnessReport{Reads: 100, Checked: 100, Stale: anomalies})
		check(metric.StaleReads, !skipped && readers.threads >= 3 && len(readers.nodes) == 3, why == "", warnings)
	})
}

func TestUnreadNodes(t *testing.T) {
	for name, c := range map[string]struct {
		readers load.Group
		shared  int
		faulty  []string // n2 is the leader
		unread  bool
	}{
		"a reader on each node":   {readers: load.Group{Threads: 3}, faulty: []string{"n3"}},
		"one connection":          {readers: load.Group{Threads: 6, Connection: "c"}, unread: true},
		"two shared connections":  {readers: load.Group{Threads: 6}, shared: 2, unread: true},
		"the leader":              {readers: load.Group{Threads: 1, Target: load.AimLeader}},
		"away from the fault":     {readers: load.Group{Threads: 6, Target: load.AimLeader}, faulty: []string{"n1"}, unread: true},
		"behind a delayed leader": {readers: load.Group{Threads: 2, Target: load.AimFollowers}, faulty: []string{"n2"}},
		"one of two followers":    {readers: load.Group{Threads: 1, Target: load.AimFollowers}, unread: true},
	} {
		c.readers.Name = "readers"
		phase := load.Phase{Groups: []load.Phase{{Name: "readers", Mix: onlyGets}, {Name: "writers", Mix: []load.Share{{Op: sample.OpSet}}}}}
		l := &load.Load{Leader: 2, Groups: []load.Group{{Name: "writers", Threads: 4}, c.readers}, Phases: []load.Phase{phase}}
		p := readerPlacement{load: l, nodes: []string{"n1", "n2", "n3"}, shared: c.shared}
		if got := p.unreadNodes(phase, []injection{{Nodes: c.faulty}}); got.exists() != c.unread {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
