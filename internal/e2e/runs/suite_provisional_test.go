package runs_test

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// roundsLab compares two modelled stores in one setup, so each round deploys two clusters.
type roundsLab struct {
	t   *testing.T
	dir string
	// beforeRound may change the stores, or interrupt the command. Rounds count from 0.
	beforeRound func(round int, stores map[string]clitest.StoreModel, interrupt func())
}

const oneSetup = " --store alpha,beta --nodes 3 --threads 4 --warmup 1s --duration 2s --param keys=10 --seed 1"

func newRoundsLab(t *testing.T) *roundsLab {
	dir := t.ArtifactDir()
	for _, store := range []string{"alpha", "beta"} {
		testenv.Must(t, os.WriteFile(filepath.Join(dir, protocol.BinaryPrefix+store), nil, 0o700))
	}
	return &roundsLab{t: t, dir: dir, beforeRound: func(int, map[string]clitest.StoreModel, func()) {}}
}

func storeWithLatency(latency time.Duration) clitest.StoreModel {
	return clitest.StoreModel{Workers: 4, Read: latency, Write: map[int]time.Duration{3: latency}}
}

// hookedMachine calls a function before each deployment, with the number of the earlier ones.
type hookedMachine struct {
	*clitest.ModelledMachine
	beforeDeploy func(earlier int)
}

func (m hookedMachine) Install(e *executor.Executor) {
	m.ModelledMachine.Install(e)
	deployed := 0
	e.Deploy = func(ctx context.Context, d node.Deployment) (executor.Cluster, error) {
		m.beforeDeploy(deployed)
		deployed++
		return m.Deploy(ctx, d)
	}
}

func (l *roundsLab) run(command string, wantCode int) (stdout, stderr string) {
	l.t.Helper()
	stores := map[string]clitest.StoreModel{"alpha": storeWithLatency(5 * time.Millisecond), "beta": storeWithLatency(20 * time.Millisecond)}
	variables := map[string]string{"BENCHCTL_PLUGIN_PATH": l.dir, "BENCHCTL_ARCHIVE": filepath.Join(l.dir, "a.db"), "COLUMNS": "80"}
	var out, errs bytes.Buffer
	synctest.Test(l.t, func(t *testing.T) {
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		machine := hookedMachine{
			ModelledMachine: &clitest.ModelledMachine{T: t, Stores: stores, Clusters: map[string]*clitest.ModelledCluster{}},
			beforeDeploy:    func(earlier int) { l.beforeRound(earlier/2, stores, interrupt) },
		}
		code := cli.Run(launcher.WithModel(ctx, machine), cmdenv.Environment{
			Args:   strings.Fields(command),
			Stdout: &out,
			Stderr: &errs,
			Getenv: func(name string) string { return variables[name] },
		})
		if code != wantCode {
			t.Fatalf("%s: exit code %d, want %d:\n%s%s", command, code, wantCode, &out, &errs)
		}
	})
	return out.String(), errs.String()
}

func (l *roundsLab) interruptAfter(rounds int) {
	l.beforeRound = func(round int, _ map[string]clitest.StoreModel, interrupt func()) {
		if round == rounds {
			interrupt()
		}
	}
}

func TestAnInterruptedComparisonPrintsItsTableSoFar(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	l := newRoundsLab(t)
	l.interruptAfter(2)
	stdout, stderr := l.run("suite run compare-stores"+oneSetup, cmdenv.ExitInterrupted)
	if !strings.HasPrefix(stdout, "Provisional") || strings.Contains(stdout, "The main ratios") {
		t.Errorf("the answer is not marked as provisional:\n%s", stdout)
	}
	clitest.ExpectMentions(t, stdout, "alpha", "beta", "writes", "reads", "benchctl run --resume 1")
	clitest.ExpectMentions(t, stderr, "to resume: benchctl run --resume 1")
	stdout, _ = l.run("run --resume 1", cmdenv.ExitDone)
	if strings.Contains(stdout, "Provisional") || strings.Contains(stdout, "The main ratios") {
		t.Errorf("the answer of a finished and precise experiment is qualified:\n%s", stdout)
	}
}

func TestAnInterruptInTheFirstRoundLeavesNoResults(t *testing.T) {
	t.Parallel()
	l := newRoundsLab(t)
	l.interruptAfter(0)
	stdout, stderr := l.run("suite run compare-stores"+oneSetup, cmdenv.ExitInterrupted)
	if stdout != "" {
		t.Errorf("there is an answer:\n%s", stdout)
	}
	clitest.ExpectMentions(t, stderr, "no round is complete", "to resume: benchctl run --resume 1")
	stdout, _ = l.run("run --resume 1 --json", cmdenv.ExitInterrupted)
	if !json.Valid([]byte(stdout)) {
		t.Errorf("invalid JSON:\n%s", stdout)
	}
}

func TestAnInterruptedComparisonDoesNotPassItsTarget(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	l := newRoundsLab(t)
	expectStatus := func(stdout string, want verdict.Status) {
		t.Helper()
		var answer clitest.ModelledAnswer
		testenv.Must(t, json.Unmarshal([]byte(stdout), &answer))
		if answer.Verdict.Status != want {
			t.Errorf("the verdict is %q, want %q", answer.Verdict.Headline, want)
		}
	}
	l.interruptAfter(2)
	stdout, _ := l.run("suite run compare-stores"+oneSetup+" --require p50<1s --json", cmdenv.ExitInterrupted)
	expectStatus(stdout, verdict.NotJudged)
	stdout, _ = l.run("report --json", cmdenv.ExitDone)
	expectStatus(stdout, verdict.NotJudged)
	stdout, _ = l.run("run --resume 1 --json", cmdenv.ExitDone)
	expectStatus(stdout, verdict.Pass)
}

func TestAMissedPrecisionIsStated(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for flags, want := range map[string]string{
		"--repeat 3":   `known to ±[2-9]\d %.* benchctl suite run .* --seed 1 (\\ )?--repeat 12`,
		"--budget 45s": `known to ±\d\d %.* benchctl suite run .* --budget \dm (\\ )?--repeat 12`,
		"--budget 1s":  `because there are too few runs\.|The main ratios have no usable confidence interval\.`,
	} {
		t.Run(flags, func(t *testing.T) {
			l := newRoundsLab(t)
			l.beforeRound = func(round int, stores map[string]clitest.StoreModel, _ func()) {
				stores["beta"] = storeWithLatency(time.Duration(20+4*(round%2)) * time.Millisecond)
			}
			answer, _ := l.run("suite run compare-stores"+oneSetup+" "+flags, cmdenv.ExitDone)
			later, _ := l.run("report", cmdenv.ExitDone)
			page, err := os.ReadFile(filepath.Join(l.dir, "a-compare-stores", "index.html"))
			testenv.Must(t, err)
			for view, text := range map[string]string{"the answer": answer, "report": later, "the page": clitest.Tags.ReplaceAllString(string(page), "")} {
				if !regexp.MustCompile(want).MatchString(strings.Join(strings.Fields(text), " ")) {
					t.Errorf("%s lacks %s:\n%s", view, want, text)
				}
			}
			part, _ := l.run("report run:1,2", cmdenv.ExitDone)
			if flags != "--budget 1s" && strings.Contains(part, "The main ratios") {
				t.Errorf("a part of the experiment is compared with its goal:\n%s", part)
			}
		})
	}
}

func TestTheAdvisedCommandSharpensTheRatios(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	stated := regexp.MustCompile(`known to ±(\d+) %\..* To sharpen the main ratios: benchctl (.*? --repeat \d+)`)
	for _, limit := range []string{"--repeat 3", "--budget 45s"} {
		t.Run(limit, func(t *testing.T) {
			l := newRoundsLab(t)
			l.beforeRound = func(round int, stores map[string]clitest.StoreModel, _ func()) {
				stores["beta"] = storeWithLatency(time.Duration(20+4*(round%2)) * time.Millisecond)
			}
			answer, _ := l.run("suite run compare-stores"+oneSetup+" "+limit, cmdenv.ExitDone)
			before := stated.FindStringSubmatch(strings.Join(strings.Fields(strings.ReplaceAll(answer, "\\\n", "")), " "))
			if before == nil {
				t.Fatalf("the answer has no command:\n%s", answer)
			}
			answer, _ = l.run(before[2], cmdenv.ExitDone)
			after := stated.FindStringSubmatch(strings.Join(strings.Fields(strings.ReplaceAll(answer, "\\\n", "")), " "))
			if after != nil && after[1] >= before[1] { // both have two digits
				t.Errorf("%s went from ±%s to ±%s %%", before[2], before[1], after[1])
			}
		})
	}
}
