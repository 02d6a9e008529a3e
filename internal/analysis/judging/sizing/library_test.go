package sizing

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/loadgen/failover"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

func TestALibrarysTimelineCountsTheRequestsServedInTime(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	report := failover.LibraryReport{First: -2400 * ms, Every: 500 * ms, Latencies: []int64{10, 10, 10, 10, 10, 50_000, 50_001, failover.NotServed, failover.NotServed, 10}}
	want := []targetcheck.ServedShare{{At: -2 * s, Share: 1}, {At: -s, Share: 1}, {At: 0, Share: 0.5}, {At: s, Share: 0}, {At: 2 * s, Share: 1}}
	if got := libraryImpact(report, 50*ms).Served; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestOneLastRequestIsNoShareOfItsOwn(t *testing.T) {
	report := failover.LibraryReport{Every: 250 * time.Millisecond, Latencies: []int64{10, 10, 10, 10, failover.NotServed}}
	want := []targetcheck.ServedShare{{At: 0, Share: 1}, {At: time.Second, Share: 0.8}}
	got := libraryImpact(report, time.Millisecond).Served
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestALibrarysStallDoesNotDependOnTheTarget(t *testing.T) {
	const lost = failover.NotServed
	for name, c := range map[string]struct {
		latencies []int64
		want      time.Duration
	}{
		"slow answers":   {[]int64{5000, 5000, 5000, 5000, 5000}, time.Second},
		"a late answer":  {[]int64{0, lost, 500_000, 0, 0}, 2500 * time.Millisecond},
		"never answered": {[]int64{lost, lost, lost, lost, lost}, 4 * time.Second},
		"no requests":    {nil, 0},
	} {
		for _, limit := range []time.Duration{time.Millisecond, time.Second} {
			got := libraryImpact(failover.LibraryReport{Every: time.Second, Latencies: c.latencies}, limit).Stall
			if got != c.want {
				t.Errorf("%s, with a target of %v: got %v, want %v", name, limit, got, c.want)
			}
		}
	}
}

func TestAPlannedAdapterWithoutAReportKeepsItsRow(t *testing.T) {
	unsettled := warning.LibraryUnmeasured.New(warning.Detail("requests still stalled"))
	unsettled.Phase = "load_failover"
	run := &comparison.ComparedRun{Run: &record.Run{WarningDetails: []record.Warning{unsettled}}}
	c := Candidate{Runs: []*targetcheck.CheckedRun{{ComparedRun: run}}, Outages: []targetcheck.Outage{{Failure: LeaderCrash, Clients: &targetcheck.ClientImpact{}}}}
	c.Adapters = []string{"/own/mine.py"}
	rows := c.recovery(LeaderCrash).Adapters
	if len(rows) != 1 || rows[0].Adapter != "mine.py" || rows[0].Unmeasured != unsettled.Message {
		t.Errorf("the adapters are %+v", rows)
	}
}
