package verdict

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judge"
	"github.com/benchctl/benchctl/internal/analysis/sizing"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// runAtRate returns a run of three local nodes that were offered 1,000 sets per second.
func runAtRate(threads int, cpu float64, service, p99 time.Duration) *targetcheck.Run {
	a := &record.Account{
		Run:         record.Run{State: record.Complete, Nodes: 3, Threads: threads},
		PhaseValues: []record.PhaseValue{{Phase: "p", Name: metric.CPUBusy, Value: cpu}, {Phase: "p", Name: metric.DiskSize, Value: 1 << 30}},
		Summaries: []record.Summary{{
			Phase: "p", Op: "set", Ops: 10_000, Throughput: min(1000, float64(threads)/service.Seconds()), P99NS: int64(p99),
			ServiceMeanNS: int64(service), ServiceP90NS: int64(service), ServiceP99NS: int64(service),
		}},
	}
	return &targetcheck.Run{
		Run:     &comparison.Run{Run: &a.Run, Setup: &driver.Setup{}, Guarantees: &driver.Guarantees{Connections: 1}},
		Account: a,
		Input:   metric.Input{Run: &a.Run, Values: a.PhaseValues},
		Clients: []target.Clients{{Phase: "p", Ops: []string{"set"}, Threads: threads, Offered: 1000}},
	}
}

func TestTargetsThatTheTestBedMissed(t *testing.T) {
	const ms, pass, fail = time.Millisecond, targetcheck.Pass, targetcheck.Fail
	cores := judge.SharedCores(1, 1).Remedy
	threads := judge.TooFewThreads(1, 1, 1).Remedy
	pinned := func(r *targetcheck.Run) { r.Setup.NodeCores = 1 }
	failing := func(r *targetcheck.Run) {
		r.Account.Summaries[0].Errors = 10_000
		r.Account.Summaries[0].Throughput = 500
	}
	timingOut := func(r *targetcheck.Run) {
		failing(r)
		r.TimedOut = []string{"p"}
	}
	embedded := func(r *targetcheck.Run) {
		r.Nodes = 1
		r.Guarantees.Connections = 0
	}
	disturbed := func(r *targetcheck.Run) {
		r.WarningDetails = []record.Warning{{Code: warning.BackgroundLoad.Code, Phase: "p", Numbers: map[string]float64{"fraction": 0.4}}}
	}
	pressure := func(waited time.Duration) func(*targetcheck.Run) {
		return func(r *targetcheck.Run) {
			r.Account.Phases = []record.Phase{{Name: "p", Ended: time.Second, Surroundings: &record.Surroundings{Pressure: waited}}}
		}
	}
	stalling := func(r *targetcheck.Run) { r.Account.Summaries[0].ServiceMeanNS *= 10 }
	closedLoop := func(r *targetcheck.Run) { r.Clients[0].Offered = 0 }
	after := func(service time.Duration) func(*targetcheck.Run) {
		return func(r *targetcheck.Run) { r.FirstStep = runAtRate(4, 0.1, service, service) }
	}
	pooled := func(r *targetcheck.Run) { r.Clients[0].Pooled = true }
	oldPlugin := func(r *targetcheck.Run) {
		pooled(r)
		r.WarningDetails = []record.Warning{{Code: warning.PerThreadArrivals.Code}}
	}
	slowSyncs := func(native time.Duration) func(*targetcheck.Run) {
		return func(r *targetcheck.Run) {
			r.Params = map[string]string{ramp.Param: "1"}
			numbers := map[string]float64{"fsync_ns": 3e6, "requested_ns": 1e6, "native_fsync_ns": float64(native)}
			r.WarningDetails = []record.Warning{{Code: warning.FsyncSlower.Code, Numbers: numbers}}
		}
	}
	inMemory := func(r *targetcheck.Run) {
		slowSyncs(2 * ms)(r)
		r.Fsync = 2 * time.Microsecond
	}
	for name, c := range map[string]struct {
		run    *targetcheck.Run
		change func(*targetcheck.Run)
		target string
		want   string // the result, or the remedy if the target is not judged
	}{
		"pool with idle threads":  {runAtRate(30, 0.2, 10*ms, 30*ms), pooled, "p99<20ms", fail},
		"exhausted pool":          {runAtRate(10, 0.2, 10*ms, 300*ms), pooled, "p99<20ms", threads},
		"old plugin's queue":      {runAtRate(500, 0.2, 10*ms, 300*ms), oldPlugin, "p99<20ms", judge.PerThreadArrivals().Remedy},
		"old plugin, slow store":  {runAtRate(500, 0.2, 30*ms, 300*ms), oldPlugin, "p99<20ms", fail},
		"slow real disk":          {runAtRate(500, 0.2, 30*ms, 30*ms), slowSyncs(2 * ms), "p99<20ms", judge.SlowRealDisk(1, 1).Remedy},
		"met on a slow real disk": {runAtRate(500, 0.2, ms, 2*ms), slowSyncs(2 * ms), "p99<20ms", pass},
		"no real disk":            {runAtRate(500, 0.2, 30*ms, 30*ms), inMemory, "p99<20ms", fail},
		"fast real disk":          {runAtRate(500, 0.2, 30*ms, 30*ms), slowSyncs(ms / 100), "p99<20ms", fail},

		"healthy":                    {runAtRate(500, 0.2, ms, 2*ms), nil, "p99<20ms", pass},
		"met on saturated cores":     {runAtRate(500, 0.95, ms, 2*ms), nil, "p99<20ms", pass},
		"missed on saturated cores":  {runAtRate(500, 0.95, 30*ms, 3000*ms), nil, "p99<20ms", cores},
		"saturated by others":        {runAtRate(500, 0.55, 30*ms, 3000*ms), disturbed, "p99<20ms", cores},
		"queueing for the cores":     {runAtRate(500, 0.72, 30*ms, 3000*ms), pressure(920 * ms), "p99<20ms", cores},
		"busy without queueing":      {runAtRate(500, 0.72, 30*ms, 3000*ms), pressure(200 * ms), "p99<20ms", fail},
		"pressure on idle cores":     {runAtRate(500, 0.2, 30*ms, 3000*ms), pressure(920 * ms), "p99<20ms", fail},
		"slow on idle cores":         {runAtRate(500, 0.2, 30*ms, 40*ms), nil, "p99<20ms", fail},
		"slow on its own cores":      {runAtRate(4, 0.95, 8*ms, 3000*ms), pinned, "p99<20ms", fail},
		"one embedded node":          {runAtRate(4, 0.95, 8*ms, 3000*ms), embedded, "p99<20ms", fail},
		"size does not need cores":   {runAtRate(500, 0.95, ms, ms), nil, "disk-size<1MiB", fail},
		"rejected requests":          {runAtRate(500, 0.95, ms, ms), failing, "error-rate<1%", fail},
		"rate of rejected requests":  {runAtRate(500, 0.95, ms, ms), failing, "achieved>90%", fail},
		"timeouts when saturated":    {runAtRate(500, 0.95, ms, ms), timingOut, "error-rate<1%", cores},
		"timeouts when idle":         {runAtRate(500, 0.2, ms, ms), timingOut, "error-rate<1%", fail},
		"too few threads":            {runAtRate(4, 0.2, 8*ms, 3000*ms), nil, "p99<20ms", threads},
		"too few for the rate":       {runAtRate(4, 0.2, 8*ms, 3000*ms), pinned, "achieved>90%", threads},
		"met with too few threads":   {runAtRate(4, 0.2, 8*ms, 3000*ms), nil, "p99<5s", pass},
		"more than was offered":      {runAtRate(4, 0.2, 8*ms, 3000*ms), nil, "throughput>2000", fail},
		"half-busy threads":          {runAtRate(16, 0.2, 8*ms, 35*ms), nil, "p99<20ms", threads},
		"few threads, and too slow":  {runAtRate(4, 0.2, 30*ms, 3000*ms), nil, "p99<20ms", fail},
		"a stall is the store's":     {runAtRate(10, 0.2, ms, 3000*ms), stalling, "p99<20ms", fail},
		"closed loop":                {runAtRate(4, 0.2, 8*ms, 8*ms), closedLoop, "throughput>900", fail},
		"service time never changed": {runAtRate(4, 0.2, 8*ms, 3000*ms), after(8 * ms), "p99<20ms", threads},
		"service time grew":          {runAtRate(4, 0.2, 8*ms, 3000*ms), after(2 * ms), "p99<20ms", fail},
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
			got, decision, err := targetcheck.JudgeOne(t.Context(), nil, comparison.TargetResult{}, parsed, []*targetcheck.Run{c.run}, nil)
			if err != nil || got.Result != want || got.Remedy != remedy || got.Worst == nil || decision.Status.Fails() == (want == pass) {
				t.Errorf("got %+v, %v; want %s", got, err, c.want)
			}

			search := plantedSearch("pp -")
			step, err := search.Judge(t.Context(), nil, c.run, nil, []target.Target{parsed})
			if err != nil || string(step.Result) != want {
				t.Fatalf("as a step: got %+v, %v; want %s", step, err, want)
			}
			search.Steps[1].Runs = []sizing.CapacityRun{step}
			search.Describe(nil)
			if search.Carries == nil || !strings.Contains(strings.Join(search.Details, " "), remedy) {
				t.Errorf("the search lacks its result or the remedy: %s %q", search.Sentence, search.Details)
			}
		})
	}
}
