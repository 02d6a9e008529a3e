package runcmd

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/workloads"
)

// runWithPhases returns a run whose nth phase has a throughput of n thousand.
func runWithPhases(severity record.Severity, failed int64, phases ...string) *comparison.Comparison {
	run := &comparison.ComparedRun{Run: &record.Run{ID: 12}}
	w := &comparison.Workload{}
	for i, phase := range phases {
		summary := &record.Summary{RunID: 12, Phase: phase, Op: "set", Errors: failed, Throughput: float64(1000 * (i + 1))}
		w.Rows = append(w.Rows, &comparison.Row{ComparedRun: run, Summary: summary})
	}
	caveat := comparison.Caveat{Code: "cpu-steal", Severity: severity}
	return &comparison.Comparison{Workloads: []*comparison.Workload{w}, Caveats: []comparison.Caveat{caveat}}
}

func TestOnlyAValidRunPrintsItsThroughput(t *testing.T) {
	definition, err := workloads.Find("create-set-delete")
	testenv.Must(t, err)
	s := experiment.Defaults()
	s.Stores = []string{"a", "b"}
	s.Setups[0].Nodes = []int{1}
	s.Workloads = []experiment.Workload{{Definition: definition}}
	plan, err := experiment.NewPlan(s)
	testenv.Must(t, err)
	const note = record.SeverityNote
	plain := runWithPhases(note, 0, "x")
	for name, c := range map[string]struct {
		state record.State
		run   *comparison.Comparison
		want  string
	}{
		"one phase":       {record.Complete, plain, "run 1 of 2, " + plan.Runs[0].Store + ": 1,000 ops/s\n"},
		"two phases":      {record.Complete, runWithPhases(note, 0, "x", "y"), ": x 1,000/s, y 2,000/s\n"},
		"many phases":     {record.Complete, runWithPhases(note, 0, "w", "x", "y", "z"), "1,000 to 4,000 ops/s"},
		"failed requests": {record.Complete, runWithPhases(note, 3, "x"), "ops/s, but 3 requests failed"},
		"no phase":        {record.Complete, runWithPhases(note, 0), "no request was measured"},
		"invalid":         {record.Complete, runWithPhases(record.SeverityInvalid, 0, "x"), "invalid [cpu-steal]"},
		"unreadable":      {record.Complete, nil, "cannot be read"},
		"failed":          {record.Failed, plain, "disk full"},
		"interrupted":     {record.Interrupted, plain, "interrupted"},
	} {
		for _, paired := range []bool{false, true} {
			var out strings.Builder
			p := newProgress(cmdenv.NewConsole(cmdenv.NewText(&out)), plan, "a.db")
			p.readRun = func(int64) (*comparison.Comparison, error) {
				if c.run == nil {
					return nil, errors.New("corrupt")
				}
				return c.run, nil
			}
			if paired {
				p.RoundStarted(plan.Runs)
			} else {
				p.RunStarted(plan.Runs[0])
			}
			p.RunEnded(plan.Runs[0], 12, c.state, time.Second, errors.New("disk full"))
			has := func(text string) bool { return strings.Contains(out.String(), text) }
			valid := strings.Contains(c.want, "/s")
			if !has(c.want) || has("/s") != valid || has("archived as 12") == valid {
				t.Errorf("%s, paired %t: got %q, want %q", name, paired, &out, c.want)
			}
		}
	}
}

func TestFailuresAreCountedApartInPhasesWithAFault(t *testing.T) {
	run := runWithPhases(record.SeverityNote, 3, "load", "load_silence", "storm")
	run.Workloads[0].Rows[0].Faults = []record.Fault{
		{Phase: "load_silence", Action: "pause", Target: "leader"},
		{Phase: "storm", Action: "kill", Target: "follower"},
		{Phase: "storm", Action: "kill", Target: "follower"},
		{Phase: "harmless", Action: "defragment"},
	}
	got := describeFailures(run)
	for part, want := range map[string]int{"3 requests": 1, "6 requests": 1, "silence": 1, "kill:follower": 1, "defragment": 0} {
		if strings.Count(got, part) != want {
			t.Errorf("%q should have %q %d times", got, part, want)
		}
	}
}
