package targetcheck_test

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/targettest"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// expectResult checks the result of a target, or its remedy if it is not judged.
func expectResult(t *testing.T, r *targetcheck.CheckedRun, text, want string) {
	t.Helper()
	got, _, err := targetcheck.JudgeOne(t.Context(), nil, comparison.TargetResult{}, parseTarget(t, text), []*targetcheck.CheckedRun{r}, nil)
	if err != nil || got.Result != want && got.Remedy != want {
		t.Errorf("%s: got %s (%s), %v; want %s", text, got.Result, got.Reason, err, want)
	}
}

func TestSaturationIsJudgedPerMachine(t *testing.T) {
	saturated := judge.SaturatedHost("", 1).Remedy
	unknown := judge.UnknownHostUsage("").Remedy
	type usage = map[string]float64
	for name, c := range map[string]struct {
		hosts      string
		busy       usage
		background float64 // on host a
		want       string
	}{
		"idle hosts":                  {"l a b a", usage{"l": 0.1, "a": 0.2, "b": 0.1}, 0, targetcheck.Fail},
		"a node fills its own host":   {"l a b c", usage{"l": 0.1, "a": 0.99}, 0.06, targetcheck.Fail},
		"a node fills its own pod":    {"l a/1 a/2 b", usage{"l": 0.1, "a/1": 1, "a/2": 0.1}, 0, targetcheck.Fail},
		"only the unshared host":      {"l a b a", usage{"l": 0.1, "a": 0.2, "b": 0.99}, 0, targetcheck.Fail},
		"two nodes fill a host":       {"l a b a", usage{"l": 0.1, "a": 0.9, "b": 0.1}, 0, saturated},
		"two nodes fill a pod":        {"l a/1 b a/1", usage{"l": 0.1, "a/1": 0.9}, 0, saturated},
		"two pods fill a machine":     {"l a/1 a/2 b", usage{"l": 0.1, "a/1": 0.9, "a/2": 0.9}, 0, saturated},
		"a node and the load":         {"a a b c", usage{"a": 0.9}, 0, saturated},
		"the load fills its pod":      {"l/1 a b c", usage{"l/1": 0.95}, 0, saturated},
		"other processes fill a host": {"l a b c", usage{"l": 0.1, "a": 0.5}, 0.4, saturated},
		"a shared host is unknown":    {"l a b a", usage{"l": 0.1, "b": 0.1}, 0, unknown},
		"the load's host is unknown":  {"l a b c", usage{"a": 0.1}, 0, unknown},
		"an earlier release":          {"l a b c", nil, 0, targetcheck.Fail},
	} {
		t.Run(name, func(t *testing.T) {
			r := targettest.RunAtRate(500, 0.2, 30*time.Millisecond, 40*time.Millisecond)
			targettest.Place(r, c.hosts, 200*time.Microsecond, c.busy)
			r.WarningDetails = []record.Warning{warning.BackgroundLoad.New(warning.Phase("p"), warning.Fraction(c.background), warning.String("host", "a"))}
			expectResult(t, r, "p99<20ms", c.want)
			expectResult(t, r, "p99<50ms", targetcheck.Pass)
		})
	}
}

func TestMissesThatTheDistanceExplains(t *testing.T) {
	const ms, far = time.Millisecond, judge.RemedyForDistance
	for name, c := range map[string]struct {
		threads                int
		rate                   float64
		distance, service, p99 time.Duration
		target, want           string
	}{
		"one round trip":          {5000, 1000, 80 * ms, 83 * ms, 90 * ms, "p99<50ms", far},
		"two round trips":         {5000, 1000, 80 * ms, 163 * ms, 170 * ms, "p99<50ms", far},
		"less than the limit":     {5000, 1000, 30 * ms, 40 * ms, 60 * ms, "p99<50ms", far},
		"it exhausts the threads": {20, 1000, 80 * ms, 83 * ms, 9000 * ms, "p99<50ms", far},
		"the rate is not reached": {20, 1000, 80 * ms, 83 * ms, 9000 * ms, "achieved>99%", far},
		"a closed loop":           {10, 0, 80 * ms, 85 * ms, 90 * ms, "throughput>1000", far},
		"unknown":                 {5000, 1000, 0, 83 * ms, 90 * ms, "p99<50ms", judge.UnknownDistance().Remedy},
		"met from afar":           {5000, 1000, 80 * ms, 83 * ms, 90 * ms, "p99<100ms", targetcheck.Pass},
		"a slow tail":             {5000, 1000, 80 * ms, 83 * ms, 150 * ms, "p99<50ms", targetcheck.Fail},
		"a slow store":            {5000, 1000, 80 * ms, 400 * ms, 400 * ms, "p99<50ms", targetcheck.Fail},
		"a slow closed loop":      {10, 0, 80 * ms, 120 * ms, 130 * ms, "throughput>1000", targetcheck.Fail},
		"within a data centre":    {5000, 1000, ms / 2, ms, 2100 * time.Microsecond, "p99<2ms", targetcheck.Fail},
		"not about speed":         {5000, 1000, 80 * ms, 83 * ms, 90 * ms, "disk-size<1MiB", targetcheck.Fail},
	} {
		t.Run(name, func(t *testing.T) {
			r := targettest.RunAtRate(c.threads, 0.2, c.service, c.p99)
			r.Account.Summaries[0].ServiceP50NS = int64(c.service)
			r.Clients = []target.Clients{{Phase: "p", Ops: []string{"set"}, Threads: c.threads, Offered: c.rate, Pooled: true}}
			targettest.Place(r, "local a b c", c.distance, nil)
			expectResult(t, r, c.target, c.want)
			if c.distance == 0 {
				return
			}
			r.Bed = nil
			r.Setup.External = true
			r.Account.PhaseValues = append(r.Account.PhaseValues, record.PhaseValue{Phase: "p", Name: metric.LoadRoundTrip, Value: float64(c.distance)})
			expectResult(t, r, c.target, c.want)
		})
	}
}

func parseTarget(t *testing.T, text string) target.Target {
	t.Helper()
	parsed, err := target.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}
