package results_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/resultstest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/plot"
)

func setTimeout(t *testing.T, run *record.Run) {
	var setup driver.Setup
	testenv.Must(t, json.Unmarshal(run.Setup, &setup))
	setup.Timeout = timedOut
	var err error
	run.Setup, err = json.Marshal(setup)
	testenv.Must(t, err)
}

type failingArchive struct {
	resultstest.SizingArchive
	status sample.Status
}

func (a failingArchive) Failures(context.Context, ...int64) ([]record.Failure, error) {
	return []record.Failure{{RunID: 1, Phase: "p_failover", Op: "set", Status: a.status.String(), Count: 5}}, nil
}

// The leader is down for 5 s in each case, and the timeout is 5 s.
func TestBenchctlsTimingDecidesNoOutageTarget(t *testing.T) {
	const pass, fail, unknown = targetcheck.Pass, targetcheck.Fail, targetcheck.NotJudged
	for name, c := range map[string]struct {
		outage, firstAck time.Duration // in milliseconds; 0 means none
		status           sample.Status
		whom             string
		want             map[string]string
	}{
		"a failover":                   {1200, 1200, sample.Timeout, "leader", map[string]string{"outage<2s": pass, "outage<1s": fail, "recovery<10s": pass}},
		"a restarted primary":          {5100, 5100, sample.Unavailable, "leader", map[string]string{"outage<10s": unknown, "outage<3s": fail, "recovery<10s": unknown}},
		"a write that slipped through": {4999, 1, sample.Unavailable, "leader", map[string]string{"outage<10s": unknown}},
		"the primary by its number":    {5100, 5100, sample.Unavailable, "1", map[string]string{"outage<10s": unknown}},
		"a restarted majority":         {5100, 5100, sample.Unavailable, "majority", map[string]string{"outage<10s": pass}},
		"the phase ended first":        {7500, 0, sample.Timeout, "leader", map[string]string{"outage<27s": unknown, "outage<7s": fail}},
		"all writers hung":             {5010, 5100, sample.Timeout, "leader", map[string]string{"outage<3s": unknown}},
	} {
		t.Run(name, func(t *testing.T) {
			a := failingArchive{resultstest.NewSizingArchive(t), c.status}
			setTimeout(t, &a.Template)
			a.Execute(resultstest.ModelledStore{Name: "alpha", Outage: c.outage * time.Millisecond}, sizing.NeededRun{Failover: true})
			a.Archived[0].Summaries[1].Errors = 5
			fault := &a.Archived[0].Faults[0]
			fault.Target = c.whom
			fault.Recovery.FirstAck = nil
			if c.firstAck > 0 {
				fault.Recovery.FirstAck = new(c.firstAck * time.Millisecond)
			}
			for target, want := range c.want {
				s := resultstest.PlannedSizing([]string{"alpha"}, resultstest.SizingMultiples)
				judged := resultstest.JudgePlanned(t, a, a.Archived, s, []string{target})
				testenv.Must(t, targetcheck.Judge(t.Context(), judged.Comparison, a, []string{target}))
				if got := judged.Targets[0]; got.Result != want || string(s.Candidates[0].Result) != want {
					t.Errorf("%s: %s (%s), and %s in sizing; want %s", target, got.Result, got.Reason, s.Candidates[0].Result, want)
				}
			}
		})
	}
}

// failingStore has an outage for each failure of its leader. One of 0 means that the failure is omitted.
type failingStore struct {
	crash, silence time.Duration
	wait           time.Duration // after which benchctl brings the leader back
	busy           bool
}

// addFailover adds a phase to the latest run. The writes that arrive during its outage hang.
func (a *sampledArchive) addFailover(store failingStore, phase, action string, outage time.Duration) {
	const injected = 2 * time.Second
	run := &a.Archived[len(a.Archived)-1]
	if outage == 0 {
		warning.Add(&run.Run, warning.PhaseOmitted.New(warning.Phase(phase), warning.String("reason", "it is impossible")))
		return
	}
	if store.busy {
		warning.Add(&run.Run, record.Warning{Code: warning.BackgroundLoad.Code, Phase: phase, Severity: record.SeverityInvalid, Text: phase + ": busy", Message: "busy"})
	}
	name := metric.StoreOutage
	if outage > cmp.Or(store.wait, time.Minute) {
		name = metric.StoreOutageAtLeast
		outage = store.wait
	}
	ended := injected + outage + timedOut + 2*time.Second
	var samples []sample.Sample
	for at := time.Duration(0); at < ended; at += 100 * time.Millisecond {
		read := sample.Sample{Op: sample.OpGet, Intended: int64(at), Start: int64(at), Latency: 1}
		write := read
		write.Op = sample.OpSet
		if at > injected && at <= injected+outage {
			write.Status = sample.Timeout
			write.Latency = int64(timedOut)
		}
		samples = append(samples, read, write)
	}
	a.samples[run.ID] = append(a.samples[run.ID], samples)
	run.Phases = append(run.Phases, record.Phase{RunID: run.ID, Name: phase, Begun: true, Ended: ended})
	run.Summaries = append(run.Summaries, record.Summary{RunID: run.ID, Phase: phase, Op: "set", Ops: 100, Seconds: 10, Throughput: 10})
	run.PhaseValues = append(run.PhaseValues, record.PhaseValue{RunID: run.ID, Phase: phase, Name: name, Value: float64(outage)})
	run.Faults = append(run.Faults, record.Fault{RunID: run.ID, Phase: phase, Action: action, Target: "leader", Injected: injected, Lifted: ended, EndsPhase: true})
}

// sizeFailing executes a pooled experiment on fast stores, each failure `repeats` times.
func sizeFailing(t *testing.T, stores []failingStore, repeats int, target string) *concluded.Comparison {
	a := newSampledArchive(t, 1)
	setTimeout(t, &a.Template)
	var names []string
	for i := range stores {
		names = append(names, fmt.Sprint("store", i+1))
	}
	for {
		s := resultstest.PlannedSizing(names, a.multiples)
		s.Pooled = true
		s.FailureRepeats = repeats
		c := resultstest.JudgePlanned(t, a, a.Archived, s, []string{"p99<50ms", target})
		needed := s.Needed(func(int) bool { return true })
		if len(needed) == 0 {
			c.Verdict = verdict.OfSizing(s, 0)
			c.Verdict.Experiment = 1
			return c
		}
		next := needed[0]
		i := next.Position % len(stores)
		a.execute(t, sampledStore{name: names[i], latency: func(request) time.Duration { return time.Millisecond }}, 0, next)
		if next.Failover {
			a.addFailover(stores[i], "p_failover", "kill", stores[i].crash)
		}
		if next.Silence {
			a.addFailover(stores[i], "p_silence", "pause", stores[i].silence)
		}
	}
}

func TestAnOutageTargetCoversBothFailures(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		store         failingStore
		target        string
		result        sizing.StepResult
		outages, says string
	}{
		"writers hang for longer":  {failingStore{crash: s, silence: 2 * s}, "outage<3s", sizing.StepPass, "1.0/2.0 s", ""},
		"a slow election":          {failingStore{crash: 20 * s, silence: 21 * s}, "outage<27s", sizing.StepPass, "20/21 s", ""},
		"only silence misses":      {failingStore{crash: 2 * s, silence: 13 * s}, "outage<3s", sizing.StepFail, "2.0/13 s", "goes silent"},
		"a target on the crash":    {failingStore{crash: 2 * s, silence: 13 * s}, "p_failover:outage<3s", sizing.StepPass, "2.0/13 s", ""},
		"no failover":              {failingStore{crash: time.Hour, silence: time.Hour, wait: 10 * s}, "outage<10s", sizing.StepFail, ">10/>10 s", "crashes"},
		"a limit beyond the wait":  {failingStore{crash: s, silence: time.Hour, wait: 10 * s}, "outage<20s", sizing.StepNotJudged, "1.0/>10 s", "lower bound"},
		"nodes that cannot pause":  {failingStore{crash: s}, "outage<3s", sizing.StepNotJudged, "1.0/– s", "it is impossible"},
		"met on a busy machine":    {failingStore{crash: s, silence: s, busy: true}, "outage<3s", sizing.StepPass, "1.0/1.0 s", ""},
		"missed on a busy machine": {failingStore{crash: 4 * s, silence: s, busy: true}, "outage<3s", sizing.StepNotJudged, "4.0/1.0 s", "busy"},
	} {
		t.Run(name, func(t *testing.T) {
			result := sizeFailing(t, []failingStore{c.store}, 1, c.target).Verdict.Sizing
			got := result.Candidates[0]
			if got.Result != c.result || got.FormatOutages() != c.outages || len(got.Stated().Runs) != 2 || !strings.Contains(strings.Join(result.Details, " "), c.says) {
				t.Errorf("%q with %s after %d runs: %q", got.Result, got.FormatOutages(), len(got.Stated().Runs), result.Details)
			}
		})
	}
}

func TestFailuresAreSpreadOverTheRuns(t *testing.T) {
	for repeats, want := range map[int]string{1: "1 crash, 2 silence", 2: "1 crash, 1 silence, 2 crash, 2 silence"} {
		var got []string
		for _, o := range sizeFailing(t, []failingStore{{crash: time.Second, silence: time.Second}}, repeats, "outage<3s").Verdict.Sizing.Candidates[0].Outages {
			got = append(got, fmt.Sprint(o.Run, " ", o.Failure))
			if c := o.Clients; c.Back != 1250*time.Millisecond || c.AtLeast || c.Failed != 10 || c.Hung != 10 || *c.WithoutReads != 0 || c.MembersLost != nil {
				t.Errorf("the clients went through %+v", c)
			}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%d repeats: %q, want %s", repeats, got, want)
		}
	}
}

func TestTheFailoverTimelineFitsASlide(t *testing.T) {
	testenv.Slow(t)
	for _, count := range []int{1, 2, 4, 18} {
		t.Run(fmt.Sprint(count), func(t *testing.T) {
			c := sizeFailing(t, slices.Repeat([]failingStore{{crash: time.Second, silence: 12 * time.Second}}, count), 1, "outage<20s")
			testenv.Must(t, c.Workloads[0].JudgeSizings(func(int64) (*verdict.Verdict, error) { return c.Verdict, nil }))
			f := drawSlidesOf(t, c.Workloads[0], plot.OfSizing()[2:])[0]
			footer := strings.Join(slices.Concat(f.Notes, f.SlideFooter), " ")
			if len(f.Series) != 1+count || len(f.Panels) != count || !strings.Contains(footer, "benchctl's clients") {
				t.Errorf("%d series in %d panels: %s", len(f.Series), len(f.Panels), footer)
			}
		})
	}
}
