package runner_test

import (
	"errors"
	"log"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// dir holds the memory plugin and the example's archive.
var dir string

func TestMain(m *testing.M) {
	var err error
	if dir, err = os.MkdirTemp("", "benchctl-runner-*"); err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	if out, err := exec.Command("go", "build", "-ldflags=-s -w", "-o", dir+"/", testenv.Path("plugins/memory/cmd/...")).CombinedOutput(); err != nil {
		log.Panicf("build the plugin: %v\n%s", err, out)
	}
	os.Setenv("BENCHCTL_PLUGIN_PATH", dir)
	m.Run()
}

func gateSpec(t *testing.T) experiment.Spec {
	t.Helper()
	spec, _, err := runner.Load("testdata/gate.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return spec
}

func TestRunUntilDecidedNeedsNoSetup(t *testing.T) {
	testenv.Slow(t)
	spec := gateSpec(t)
	spec.Gate, spec.Repeat, spec.Workloads[0].Params = nil, 1, nil
	spec.DecideWithin(0.05)
	r := runner.Runner{Archive: filepath.Join(t.TempDir(), "a.db")}
	result, err := r.Run(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	again, err := r.Resume(t.Context(), runner.Resumption{Experiment: result.Experiment})
	if err != nil {
		t.Fatal(err)
	}
	for _, got := range []*runner.Result{result, again} {
		if len(got.Decided) != 1 || got.Decided[0].Parts[0].Decision != difference.DecidedDifferent || got.Selected != result.Outcome.Complete {
			t.Errorf("decided %+v with %d runs", got.Decided, got.Selected)
		}
		ratio, decided := got.Workloads[0].Summary.Ranking[0].Entries[1].Ratio, got.Decided[0].Parts[0].Difference
		if width := (1 + decided.High) / (1 + decided.Low); ratio.Confidence != 1-got.Deciding.Looks.Level || math.Abs(ratio.High/ratio.Low-width) > 1e-9 {
			t.Errorf("the summary has %+v, but the decision has %+v", ratio, decided)
		}
	}
}

func TestAGateThatCannotBeJudgedIsReportedFirst(t *testing.T) {
	threshold := func(text string) func(*experiment.Spec) {
		return func(s *experiment.Spec) { s.Gate.FailOn["gets@1"] = []string{text} }
	}
	for name, c := range map[string]struct {
		change   func(*experiment.Spec)
		rejected bool
		warnings int
	}{
		"can be judged":                  {change: threshold("get p50>+10%")},
		"other operation":                {change: threshold("set p50>+10%"), rejected: true},
		"warm-up phase":                  {change: threshold("fill p50>+10%"), rejected: true},
		"no faults":                      {change: threshold("outage>+10%"), rejected: true},
		"unknown difference":             {change: func(s *experiment.Spec) { s.Gate.Accept = []string{"colour"} }, rejected: true},
		"reused clusters":                {change: func(s *experiment.Spec) { s.ReuseClusters = true }, rejected: true},
		"until decided, reused clusters": {change: func(s *experiment.Spec) { s.Gate, s.ReuseClusters, s.Repeat, s.UntilDecided = nil, true, 10, 0.05 }, rejected: true},
		"until decided, too few repeats": {change: func(s *experiment.Spec) { s.Gate, s.Threads, s.Repeat, s.UntilDecided = nil, []int{1, 2}, 6, 0.05 }, warnings: 1},
		"too few repeats":                {change: func(s *experiment.Spec) { s.Repeat = 3 }, warnings: 1},
	} {
		t.Run(name, func(t *testing.T) {
			spec, warnings := gateSpec(t), 0
			c.change(&spec)
			job, err := runner.Runner{Warn: func(string) { warnings++ }}.Prepare(t.Context(), spec)
			if err == nil {
				job.Close()
			}
			if (err != nil) != c.rejected || errors.Is(err, runner.ErrRejected) != c.rejected || warnings != c.warnings {
				t.Errorf("got %v and %d warnings", err, warnings)
			}
		})
	}
}
