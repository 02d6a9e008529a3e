package results_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/plot"
)

func (a *sampledArchive) RemoteHosts(context.Context) (map[int64][]record.Host, error) {
	hosts := map[int64][]record.Host{}
	for _, r := range a.Archived {
		hosts[r.ID] = a.hosts(r.ID)
	}
	return hosts, nil
}

// rentedArchive places the nodes round-robin on some hosts, and the load at a distance from them.
func rentedArchive(t *testing.T, nodes, hosts int, distance time.Duration) *sampledArchive {
	a := newSampledArchive(t, 0.5, 1, 2)
	a.Template.Nodes = nodes
	a.Template.Fsync = 1400 * time.Microsecond
	a.Template.Setup = []byte(`{"hosts":["ssh:load"],"node_hosts":["ssh:n0"]}`)
	a.hosts = func(int64) []record.Host {
		all := []record.Host{{
			Process:     record.ClientNode,
			Host:        "ssh:load",
			Environment: record.Environment{CPU: "AMD EPYC 7R13 48-Core Processor", Cores: 8, MemoryBytes: 16 << 30},
			RoundTrips:  map[string]time.Duration{"node-1": distance},
		}}
		for i := range nodes {
			all = append(all, record.Host{
				Process:     fmt.Sprint("node-", i+1),
				Host:        fmt.Sprint("ssh:n", i%hosts),
				Environment: record.Environment{CPU: "Intel(R) Xeon(R) Platinum 8375C CPU @ 2.90GHz", Cores: 4, MemoryBytes: 32 << 30},
				RoundTrips:  map[string]time.Duration{"node-1": 310 * time.Microsecond},
			})
		}
		return all
	}
	return a
}

func expectFacts(t *testing.T, texts []string, facts ...string) {
	t.Helper()
	for _, fact := range facts {
		if !strings.Contains(strings.Join(texts, " "), fact) {
			t.Errorf("%q lacks %q", texts, fact)
		}
	}
}

func TestSizingFromAfarNamesTheRoundTrip(t *testing.T) {
	stores := []sampledStore{taking(84*time.Millisecond, func(request) bool { return true })}
	for _, target := range []string{"p50<50ms", "p99<50ms", "mean<50ms"} {
		if v := rentedArchive(t, 3, 3, time.Millisecond).size(t, stores, target).Verdict; v.Status != verdict.TargetMissed {
			t.Errorf("%s from nearby: %q", target, v.Lines())
		}
		c := rentedArchive(t, 3, 3, 80*time.Millisecond).size(t, stores, target)
		v := c.Verdict
		if v.Status != verdict.NotJudged || !v.Sizing.LoadTooFar() || v.Sizing.Candidates[0].MissedAt != nil {
			t.Errorf("%s from afar: %q", target, v.Lines())
		}
		expectFacts(t, v.Lines(), "80.0 ms")
		v.Experiment = 1
		w := c.Workloads[0]
		testenv.Must(t, w.JudgeSizings(func(int64) (*verdict.Verdict, error) { return v, nil }))
		for _, f := range drawSlidesOf(t, w, plot.OfSizing()[:2]) {
			expectFacts(t, f.Warnings, "80.0 ms", judge.RemedyForDistance)
			expectFacts(t, f.Conditions, "3 hosts", "Intel Xeon Platinum 8375C, 4 cores, 32 GiB", "1.40 ms", "310 µs", "AMD EPYC 7R13, 8 cores", "80.0 ms")
		}
	}
}

func TestSizingCountsSpareHosts(t *testing.T) {
	for _, c := range []struct{ nodes, hosts, spare int }{{5, 5, 2}, {5, 3, 1}, {3, 3, 1}, {3, 2, 0}} {
		s := rentedArchive(t, c.nodes, c.hosts, time.Millisecond).size(t, []sampledStore{carrying(9)}, "p99<50ms").Verdict.Sizing
		spare := *s.Candidates[0].Survives
		explained := slices.ContainsFunc(s.Details, func(detail string) bool { return strings.Contains(detail, fmt.Sprint(c.hosts, " hosts")) })
		if spare != c.spare || explained != (c.hosts < c.nodes) || strings.HasPrefix(s.Recommendation, "Recommended") != (c.spare > 0) {
			t.Errorf("%+v: spare %d, %q, %s", c, spare, s.Details, s.Recommendation)
		}
	}
}

func TestSizingDoesNotPoolAResizedHost(t *testing.T) {
	a := rentedArchive(t, 3, 3, time.Millisecond)
	original := a.hosts
	a.hosts = func(run int64) []record.Host {
		hosts := original(run)
		hosts[1].Environment.Cores *= int(run)
		return hosts
	}
	v := a.size(t, []sampledStore{carrying(9)}, "p99<50ms").Verdict
	if v.Status != verdict.NotJudged {
		t.Errorf("the verdict is %q", v.Lines())
	}
	expectFacts(t, sizing.StateDoubts(v.Doubts()), judge.ChangedHosts().Reason)
}
