package sizing

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/targettest"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/target"
)

func TestTargetsThatTheTestBedMissed(t *testing.T) {
	const ms, pass, fail = time.Millisecond, targetcheck.Pass, targetcheck.Fail
	cores := judge.SharedCores(1, 1).Remedy
	threads := judge.TooFewThreads(1, 1, 1).Remedy
	pinned := func(r *targetcheck.CheckedRun) { r.Setup.NodeCores = 1 }
	failing := func(r *targetcheck.CheckedRun) {
		r.Account.Summaries[0].Errors = 10_000
		r.Account.Summaries[0].Throughput = 500
	}
	timingOut := func(r *targetcheck.CheckedRun) {
		failing(r)
		r.TimedOut = []string{"p"}
	}
	embedded := func(r *targetcheck.CheckedRun) {
		r.Nodes = 1
		r.Guarantees.Connections = 0
	}
	disturbed := func(r *targetcheck.CheckedRun) {
		r.WarningDetails = []record.Warning{{Code: warning.BackgroundLoad.Code, Phase: "p", Numbers: map[string]float64{"fraction": 0.4}}}
	}
	pressure := func(waited time.Duration) func(*targetcheck.CheckedRun) {
		return func(r *targetcheck.CheckedRun) {
			r.Account.Phases = []record.Phase{{Name: "p", Ended: time.Second, Surroundings: &record.Surroundings{Pressure: waited}}}
		}
	}
	stalling := func(r *targetcheck.CheckedRun) { r.Account.Summaries[0].ServiceMeanNS *= 10 }
	closedLoop := func(r *targetcheck.CheckedRun) { r.Clients[0].Offered = 0 }
	after := func(service time.Duration) func(*targetcheck.CheckedRun) {
		return func(r *targetcheck.CheckedRun) { r.FirstStep = targettest.RunAtRate(4, 0.1, service, service) }
	}
	pooled := func(r *targetcheck.CheckedRun) { r.Clients[0].Pooled = true }
	oldPlugin := func(r *targetcheck.CheckedRun) {
		pooled(r)
		r.WarningDetails = []record.Warning{{Code: warning.PerThreadArrivals.Code}}
	}
	slowSyncs := func(native time.Duration) func(*targetcheck.CheckedRun) {
		return func(r *targetcheck.CheckedRun) {
			r.Params = map[string]string{ramp.Param: "1"}
			numbers := map[string]float64{"fsync_ns": 3e6, "requested_ns": 1e6, "native_fsync_ns": float64(native)}
			r.WarningDetails = []record.Warning{{Code: warning.FsyncSlower.Code, Numbers: numbers}}
		}
	}
	inMemory := func(r *targetcheck.CheckedRun) {
		slowSyncs(2 * ms)(r)
		r.Fsync = 2 * time.Microsecond
	}
	for name, c := range map[string]struct {
		run    *targetcheck.CheckedRun
		change func(*targetcheck.CheckedRun)
		target string
		want   string // the result, or the remedy if the target is not judged
	}{
		"pool with idle threads":  {targettest.RunAtRate(30, 0.2, 10*ms, 30*ms), pooled, "p99<20ms", fail},
		"exhausted pool":          {targettest.RunAtRate(10, 0.2, 10*ms, 300*ms), pooled, "p99<20ms", threads},
		"old plugin's queue":      {targettest.RunAtRate(500, 0.2, 10*ms, 300*ms), oldPlugin, "p99<20ms", judge.PerThreadArrivals().Remedy},
		"old plugin, slow store":  {targettest.RunAtRate(500, 0.2, 30*ms, 300*ms), oldPlugin, "p99<20ms", fail},
		"slow real disk":          {targettest.RunAtRate(500, 0.2, 30*ms, 30*ms), slowSyncs(2 * ms), "p99<20ms", judge.SlowRealDisk(1, 1).Remedy},
		"met on a slow real disk": {targettest.RunAtRate(500, 0.2, ms, 2*ms), slowSyncs(2 * ms), "p99<20ms", pass},
		"no real disk":            {targettest.RunAtRate(500, 0.2, 30*ms, 30*ms), inMemory, "p99<20ms", fail},
		"fast real disk":          {targettest.RunAtRate(500, 0.2, 30*ms, 30*ms), slowSyncs(ms / 100), "p99<20ms", fail},

		"healthy":                    {targettest.RunAtRate(500, 0.2, ms, 2*ms), nil, "p99<20ms", pass},
		"met on saturated cores":     {targettest.RunAtRate(500, 0.95, ms, 2*ms), nil, "p99<20ms", pass},
		"missed on saturated cores":  {targettest.RunAtRate(500, 0.95, 30*ms, 3000*ms), nil, "p99<20ms", cores},
		"saturated by others":        {targettest.RunAtRate(500, 0.55, 30*ms, 3000*ms), disturbed, "p99<20ms", cores},
		"queueing for the cores":     {targettest.RunAtRate(500, 0.72, 30*ms, 3000*ms), pressure(920 * ms), "p99<20ms", cores},
		"busy without queueing":      {targettest.RunAtRate(500, 0.72, 30*ms, 3000*ms), pressure(200 * ms), "p99<20ms", fail},
		"pressure on idle cores":     {targettest.RunAtRate(500, 0.2, 30*ms, 3000*ms), pressure(920 * ms), "p99<20ms", fail},
		"slow on idle cores":         {targettest.RunAtRate(500, 0.2, 30*ms, 40*ms), nil, "p99<20ms", fail},
		"slow on its own cores":      {targettest.RunAtRate(4, 0.95, 8*ms, 3000*ms), pinned, "p99<20ms", fail},
		"one embedded node":          {targettest.RunAtRate(4, 0.95, 8*ms, 3000*ms), embedded, "p99<20ms", fail},
		"size does not need cores":   {targettest.RunAtRate(500, 0.95, ms, ms), nil, "disk-size<1MiB", fail},
		"rejected requests":          {targettest.RunAtRate(500, 0.95, ms, ms), failing, "error-rate<1%", fail},
		"rate of rejected requests":  {targettest.RunAtRate(500, 0.95, ms, ms), failing, "achieved>90%", fail},
		"timeouts when saturated":    {targettest.RunAtRate(500, 0.95, ms, ms), timingOut, "error-rate<1%", cores},
		"timeouts when idle":         {targettest.RunAtRate(500, 0.2, ms, ms), timingOut, "error-rate<1%", fail},
		"too few threads":            {targettest.RunAtRate(4, 0.2, 8*ms, 3000*ms), nil, "p99<20ms", threads},
		"too few for the rate":       {targettest.RunAtRate(4, 0.2, 8*ms, 3000*ms), pinned, "achieved>90%", threads},
		"met with too few threads":   {targettest.RunAtRate(4, 0.2, 8*ms, 3000*ms), nil, "p99<5s", pass},
		"more than was offered":      {targettest.RunAtRate(4, 0.2, 8*ms, 3000*ms), nil, "throughput>2000", fail},
		"half-busy threads":          {targettest.RunAtRate(16, 0.2, 8*ms, 35*ms), nil, "p99<20ms", threads},
		"few threads, and too slow":  {targettest.RunAtRate(4, 0.2, 30*ms, 3000*ms), nil, "p99<20ms", fail},
		"a stall is the store's":     {targettest.RunAtRate(10, 0.2, ms, 3000*ms), stalling, "p99<20ms", fail},
		"closed loop":                {targettest.RunAtRate(4, 0.2, 8*ms, 8*ms), closedLoop, "throughput>900", fail},
		"service time never changed": {targettest.RunAtRate(4, 0.2, 8*ms, 3000*ms), after(8 * ms), "p99<20ms", threads},
		"service time grew":          {targettest.RunAtRate(4, 0.2, 8*ms, 3000*ms), after(2 * ms), "p99<20ms", fail},
	} {
		t.Run(name, func(t *testing.T) {
			if c.change != nil {
				c.change(c.run)
			}
			parsed, err := target.Parse(c.target)
			if err != nil {
				t.Fatal(err)
			}
			want, remedy := c.want, ""
			if want != pass && want != fail {
				want, remedy = targetcheck.NotJudged, c.want
			}
			got, decision, err := targetcheck.JudgeOne(t.Context(), nil, comparison.TargetResult{}, parsed, []*targetcheck.CheckedRun{c.run}, nil)
			if err != nil || got.Result != want || got.Remedy != remedy || got.Worst == nil || decision.Status.Fails() == (want == pass) {
				t.Errorf("got %+v, %v; want %s", got, err, c.want)
			}

			search := plantedSearch("pp -")
			step, err := search.judge(t.Context(), nil, c.run, nil, []target.Target{parsed})
			if err != nil || string(step.Result) != want {
				t.Fatalf("as a step: got %+v, %v; want %s", step, err, want)
			}
			search.Steps[1].Runs = []CapacityRun{step}
			search.describe(nil)
			if search.Carries == nil || !strings.Contains(strings.Join(search.Details, " "), remedy) {
				t.Errorf("the search lacks its result or the remedy: %s %q", search.Sentence, search.Details)
			}
		})
	}
}
