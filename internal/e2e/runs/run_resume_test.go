package runs_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// experimentFile has six runs on two deployments. Each run is long enough for the test to
// notice it and interrupt it.
const experimentFile = `name: cut-short
stores: raftembed
threads: 2
repeat: 3
labels: {purpose: test}
setups:
  - {name: embedded, nodes: 1}
  - {name: processes, nodes: 3, options: {raftembed.placement: processes}}
workloads:
  - workload: latency-at-rate
    params: {rate: 100, keys: 10, duration: 2s, warmup: 50ms}
`

const planned = 2 * 3 // number of runs in experimentFile

// startedExperiment starts an experiment and waits until some runs are complete and one
// run is in progress.
func startedExperiment(t *testing.T) *clitest.Process {
	t.Helper()
	dir := t.TempDir()
	file := filepath.Join(dir, "cut-short.yaml")
	if err := os.WriteFile(file, []byte(experimentFile), 0o600); err != nil {
		t.Fatal(err)
	}
	s := clitest.Start(t, filepath.Join(dir, "an archive.db"), "run", file)
	clitest.Eventually(t, "a complete run and one that is measuring", func() bool {
		return s.Is(`exists (select 1 from runs where state = 'complete')
			and exists (select 1 from runs join chunks on run_id = runs.id where state = 'running')`)
	})
	return s
}

// completeRuns returns the data of the complete runs. Resuming must not change this data.
func completeRuns(s *clitest.Process) string {
	return s.Ask(`select id, position, started_at, ended_at, warnings,
		(select sum(ops) from summaries where run_id = runs.id), (select sum(length(data)) from chunks where run_id = runs.id)
		from runs where state = 'complete' order by id`)
}

// resumed checks an experiment that was interrupted and then resumed.
func resumed(s *clitest.Process, before string) {
	s.T.Helper()
	after := completeRuns(s)
	if !regexp.MustCompile(`^\d+,\d+,`).MatchString(before) {
		s.T.Errorf("no complete runs before: %q", before)
	}
	if !strings.HasPrefix(after+"\n", before+"\n") {
		s.T.Errorf("the runs that were complete before were\n%s\nand are\n%s", before, after)
	}
	if got, want := s.Ask("select count(*), count(distinct position), min(position), max(position), count(distinct experiment) from runs where state = 'complete'"),
		fmt.Sprintf("%d,%d,0,%d,1", planned, planned, planned-1); got != want {
		s.T.Errorf("complete runs, their positions: %s, want %s", got, want)
	}
	if got := s.Ask("select count(*) from runs where state <> 'complete'"); got != "1" {
		s.T.Errorf("%s runs were cut short, want 1", got)
	}
	// Every run matches the plan, whether it ran before or after the interruption.
	if got := s.Ask(`
		select count(*) = (select count(*) from runs) as all_planned, sum(
		   runs.seed is not planned.value ->> 'seed' or runs.repeat is not planned.value ->> 'repeat'
		   or threads is not planned.value ->> 'threads' or nodes is not planned.value ->> 'nodes'
		   or json(params) is not planned.value -> 'params' or labels ->> 'setup' is not planned.value ->> 'setup'
		   or labels ->> 'purpose' is not 'test' or workload || '@' || workload_version is not planned.value ->> 'workload'
		   or setup ->> '$.options.placement' is not iif(labels ->> 'setup' = 'processes', 'processes', 'embedded')) as differ
		from runs join experiments on experiments.id = experiment
		join json_each(plan, '$.runs') as planned on planned.value ->> 'position' = runs.position`); got != "1,0" {
		s.T.Errorf("whether all runs are of the plan, and those that differ from it: %s", got)
	}
	if got := s.Ask("select id from (select id, position, lag(position) over (order by id) as before from runs) where position < before"); got != "" {
		s.T.Errorf("runs out of the plan's order: %s", got)
	}
	s.ExpectSums()
	s.Verify()
	s.NoneLeft()
}

var resumeHint = regexp.MustCompile(`(?m)^to resume: (benchctl run --resume 1 --archive '.*')$`)

func TestResumeAfterAnInterrupt(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := startedExperiment(t)
	if err := s.Cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if code := s.Wait(); code != cmdenv.ExitInterrupted {
		t.Errorf("exit code %d, want %d", code, cmdenv.ExitInterrupted)
	}
	hint := resumeHint.FindStringSubmatch(s.Stderr.String())
	if hint == nil {
		t.Fatalf("no command to resume in\n%s", s.Stderr.String())
	}
	before := completeRuns(s)
	cmd := exec.Command("sh", "-c", hint[1])
	cmd.Env = append(os.Environ(), "PATH="+s.Bin+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", hint[1], err, out)
	}
	for _, want := range []string{
		fmt.Sprintf("experiment 1: cut-short, %d of %d runs, ", planned-len(strings.Split(before, "\n")), planned),
		"\nsetup embedded",
		"\nsetup processes",
		"Medians of 3 runs each",
	} {
		if !strings.Contains(string(out), want) {
			t.Errorf("no %q in\n%s", want, out)
		}
	}
	resumed(s, before)
}

func TestResumeAfterBenchctlWasKilled(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := startedExperiment(t)
	if err := s.Cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	s.Wait()
	before := completeRuns(s)
	again := clitest.Start(t, s.Archive, "run", "--resume", "1")
	if code := again.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, again.Stderr.String())
	}
	resumed(s, before)
	if code := clitest.Start(t, s.Archive, "run", "--resume", "1").Wait(); code != cmdenv.ExitDone {
		t.Errorf("resumed once more: exit code %d", code)
	}
	resumed(s, before)
}

func TestRunningExperimentIsNotResumed(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := startedExperiment(t)
	other := clitest.Start(t, s.Archive, "run", "--resume", "1")
	if code := other.Wait(); code != cmdenv.ExitFailed {
		t.Errorf("exit code %d, want %d", code, cmdenv.ExitFailed)
	}
	clitest.ExpectMentions(t, other.Stderr.String(), "experiment 1 ", fmt.Sprintf("process %d:", s.Cmd.Process.Pid))
	if err := s.Cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	s.Wait()
	s.NoneLeft()
}

func TestAFailedRunIsRunAgain(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", "latency-at-rate", "--store", "memory", "--nodes", "1", "--threads", "1", "--param", "rate=100", "--duration", "5s", "--warmup", "50ms", "--repeat", "2")
	s.Measuring()
	if err := syscall.Kill(s.PIDOf("benchctl-plugin-memory"), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if code := s.Wait(); code != cmdenv.ExitPlugin {
		t.Errorf("exit code %d, want %d", code, cmdenv.ExitPlugin)
	}
	if want := "to resume: benchctl run --resume 1 --archive " + s.Archive + "\n"; !strings.Contains(s.Stderr.String(), want) {
		t.Errorf("no %q in\n%s", want, s.Stderr.String())
	}
	if got := s.Ask("select group_concat(position || state) from runs"); got != `"0failed,1complete"` {
		t.Errorf("archived: %s", got)
	}
	again := clitest.Start(t, s.Archive, "run", "--resume", "1")
	if code := again.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, again.Stderr.String())
	}
	if got := s.Ask("select group_concat(position || state) from runs"); got != `"0failed,1complete,0complete"` {
		t.Errorf("archived: %s", got)
	}
	if got := s.Ask("select count(distinct seed) from runs where position = 0"); got != "1" {
		t.Errorf("the run was repeated with another seed")
	}
	s.Verify()
	s.NoneLeft()
}
