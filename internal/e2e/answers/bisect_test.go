package answers_test

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/gittest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/testing/teststores"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// countedCreates has a fixed number of operations, so the error rate of store defective is exact.
const countedCreates = `name: counted-creates
version: 1
summary: A fixed number of creates
source: our own
keys: {space: thread}
values: {size: 10}
phases:
  - {name: creating, mix: {create: 1}, ops: 100}
`

// bisector runs bisections of store defective in one directory.
type bisector struct {
	t   *testing.T
	dir string
}

func newBisector(t *testing.T) bisector {
	b := bisector{t, t.TempDir()}
	testenv.Must(t, os.WriteFile(b.path("creates.yaml"), []byte(countedCreates), 0o600))
	return b
}

func (b bisector) path(name string) string { return filepath.Join(b.dir, name) }

// failingServer returns a server that makes a percentage of the creates fail.
func failingServer(percent int, beforeStart string) string {
	return fmt.Sprintf("#!/bin/sh\n[ \"$1\" = --failures ] && exec echo %d\n%s\nexec %s \"$@\"\n", percent, beforeStart, teststores.DefectiveNodeCommand)
}

// binaries writes servers to files, and returns the value of --binaries.
func (b bisector) binaries(servers ...string) string {
	var names []string
	for i, server := range servers {
		names = append(names, fmt.Sprint("server", i))
		testenv.Must(b.t, os.WriteFile(b.path(names[i]), []byte(server), 0o700))
	}
	return strings.Join(names, ",")
}

func (b bisector) start(args ...string) *clitest.Process {
	b.t.Helper()
	common := []string{"bisect", "./creates.yaml", "--store", "defective", "--threads", "1", "--metric", "error-rate", "--ready-timeout", "10m", "--timeout", "5m"}
	return clitest.StartIn(b.t, b.dir, []string{"XDG_CACHE_HOME=" + b.path("cache")}, b.path("a.db"), append(common, args...)...)
}

func (b bisector) finish(s *clitest.Process, want int) *clitest.Process {
	b.t.Helper()
	if code := s.WaitWithin(20 * time.Minute); code != want {
		b.t.Fatalf("exit code %d, want %d:\n%s%s", code, want, &s.Stdout, &s.Stderr)
	}
	return s
}

func (b bisector) run(want int, args ...string) *clitest.Process {
	b.t.Helper()
	return b.finish(b.start(args...), want)
}

// bisection is the part of the JSON document that the tests read.
type bisection struct {
	Bisection, Outcome, Reason, Direction, Details string
	Culprit                                        jsondoc.Revision
	Effect                                         struct{ Effect, Low, High float64 }
	Revisions                                      []jsondoc.Revision
	Experiments                                    []int64
}

func bisectionOf(s *clitest.Process) (b bisection) {
	s.T.Helper()
	testenv.Must(s.T, json.Unmarshal(s.Stdout.Bytes(), &b))
	return b
}

func TestBisectRepository(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	testenv.WithoutRace(t)
	b := newBisector(t)
	hold, held := b.path("hold"), b.path("held")
	repo := gittest.History(t, func(commit int) string {
		beforeStart := fmt.Sprintf("# commit %d\n", commit)
		if commit > 0 && commit < gittest.Length-1 {
			beforeStart += fmt.Sprintf("while [ -e %s ]; do touch %s; sleep 0.1; done", escape.Shell(hold), escape.Shell(held))
		}
		if commit >= gittest.Odd {
			return failingServer(20, beforeStart)
		}
		return failingServer(2, beforeStart)
	})
	testenv.Must(t, os.WriteFile(filepath.Join(repo.Dir, "server.sh"), []byte("uncommitted work"), 0o600))
	checkout := func() string {
		return repo.Git("status", "--porcelain", "--branch", "--ignored") + repo.Git("diff") + repo.Git("worktree", "list") + repo.Git("reflog") + repo.Git("show-ref")
	}
	before := checkout()
	between := func(good, bad string, more ...string) []string {
		return append([]string{"--repo", repo.Dir, "--good", good, "--bad", bad, "--build", gittest.Build, "--binary", gittest.Binary}, more...)
	}

	testenv.Must(t, os.WriteFile(hold, nil, 0o600))
	s := b.start(between(gittest.Good, gittest.Bad, "--json")...)
	clitest.Eventually(t, "the first run between the ends", func() bool { return cmdenv.AreFiles([]string{held}) })
	testenv.Must(t, s.Cmd.Process.Signal(os.Interrupt))
	interrupted := bisectionOf(b.finish(s, cmdenv.ExitInterrupted))
	if interrupted.Outcome != "range" || interrupted.Reason != "interrupted" {
		t.Errorf("after the interrupt: %+v", interrupted)
	}
	const runsOfEnds = `select count(*) from runs where labels ->> 'bisection-step' like 'ends %'`
	measuredEnds := s.Ask(runsOfEnds)

	testenv.Must(t, os.Remove(hold))
	s = b.run(cmdenv.ExitThreshold, between(gittest.Good, gittest.Bad, "--format", "json")...)
	found := bisectionOf(s)
	if found.Bisection != interrupted.Bisection || found.Direction != "regression" || found.Culprit.ID != repo.Commits[gittest.Odd] || found.Culprit.Subject != gittest.OddSubject {
		t.Fatalf("%s", &s.Stdout)
	}
	if math.Abs(found.Effect.Effect-9) > 1e-6 || found.Revisions[gittest.Broken].Skipped != "does-not-build" {
		t.Errorf("%s", &s.Stdout)
	}
	s.Expect(runsOfEnds, measuredEnds)
	s.Expect(`select count(*) from runs where labels ->> 'bisection' is not '`+found.Bisection+`' or setup ->> 'paired' is not 1`, "0")
	s.Expect(`select count(*) > 0 from runs where labels ->> 'setup' = '`+found.Culprit.Name+`'`, "1")
	if chart, err := os.ReadFile(b.path("a-bisect-" + found.Bisection + ".svg")); err != nil || !strings.Contains(string(chart), found.Culprit.Name) || strings.Contains(string(chart), "<b>") {
		t.Errorf("the chart does not name the culprit safely: %v", err)
	}
	clitest.ExpectMentions(t, found.Details, "--metric error-rate")
	clitest.Shell{Dir: b.dir, Env: os.Environ()}.Must(t, found.Details)

	runs := s.Ask("select count(*) from runs")
	clitest.ExpectMentions(t, b.run(cmdenv.ExitThreshold, between(gittest.Good, gittest.Bad)...).Stdout.String(), gittest.OddSubject)
	markdown := b.run(cmdenv.ExitThreshold, between(gittest.Good, gittest.Bad, "--format", "markdown")...).Stdout.String()
	if !strings.Contains(markdown, escape.Markdown(gittest.OddSubject)) || strings.Contains(markdown, "[link](x)") {
		t.Errorf("the subject is not escaped:\n%s", markdown)
	}
	s.Expect("select count(*) from runs", runs)
	clitest.ExpectMentions(t, b.exitsOnResume(found.Experiments[0]), found.Bisection)

	// On a busy machine, the runs are invalid and cannot show that the ends are alike.
	s = b.start(between(gittest.Good, repo.Commits[10], "--json")...)
	code := s.WaitWithin(20 * time.Minute)
	alike := bisectionOf(s)
	passed, invalid := alike.Outcome == "no-difference" && code == cmdenv.ExitDone, alike.Reason == "invalid" && code == cmdenv.ExitFailed
	if !passed && !invalid || alike.Direction != "" {
		t.Errorf("without a slowdown: %+v", alike)
	}
	clitest.ExpectMentions(t, b.run(cmdenv.ExitFailed, between(gittest.Good, repo.Commits[gittest.Broken])...).Stderr.String(), "syntax error")

	if after := checkout(); after != before || cmdenv.AreFiles([]string{b.path("subject-ran")}) {
		t.Errorf("the checkout changed from\n%s\nto\n%s", before, after)
	}
}

func (b bisector) exitsOnResume(experiment int64) string {
	return b.finish(clitest.Start(b.t, b.path("a.db"), "run", "--resume", fmt.Sprint(experiment)), cmdenv.ExitDone).Stderr.String()
}

func TestBisectBinaries(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	testenv.WithoutRace(t)
	b := newBisector(t)
	const crash = "echo 'cannot start' >&2; exit 1"
	list := b.binaries(failingServer(20, ""), failingServer(2, crash), failingServer(2, ""))
	s := b.run(cmdenv.ExitDone, "--binaries", list, "--json")
	found := bisectionOf(s)
	if found.Outcome != "range" || found.Reason != "not-measured" || found.Direction != "improvement" || found.Revisions[1].Skipped != "not-measured" {
		t.Errorf("%s", &s.Stdout)
	}
	if again := bisectionOf(b.run(cmdenv.ExitDone, "--binaries", list, "--json")); !slices.Equal(again.Experiments, found.Experiments) {
		t.Errorf("resuming used the experiments %v instead of %v", again.Experiments, found.Experiments)
	}

	// No step fits into this budget, so any experiment is a replayed one.
	for _, other := range [][]string{{"--fresh"}, {"--seed", "7"}} {
		bisection := bisectionOf(b.run(cmdenv.ExitThreshold, append(other, "--binaries", list, "--json", "--budget", "1ns", "--fail-on-inconclusive")...))
		if bisection.Outcome != "ends-undecided" || bisection.Reason != "budget" || bisection.Bisection == found.Bisection || len(bisection.Experiments) > 0 {
			t.Errorf("with %v: %+v", other, bisection)
		}
	}

	s = b.run(cmdenv.ExitFailed, "--binaries", b.binaries(failingServer(20, ""), failingServer(2, crash)), "--paired=false")
	clitest.ExpectMentions(t, s.Stderr.String(), "the bad end server1", "cannot start")
}

func TestBisectRejectsBeforeMeasuring(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	b := newBisector(t)
	list := b.binaries(failingServer(2, ""), failingServer(2, ""))
	for mention, args := range map[string][]string{
		"--repo, --bad":    {"--good", "a", "--build", "make", "--binary", "x"},
		"--good cannot":    {"--binaries", list, "--good", "a"},
		"--endpoints":      {"--binaries", list, "--endpoints", "localhost:1"},
		"p99x":             {"--binaries", list, "--metric", "p99x"},
		"no limit":         {"--binaries", list, "--metric", "p99>+5%"},
		"get p99":          {"--binaries", list, "--metric", "get p99"},
		"2 cluster sizes":  {"--binaries", list, "--nodes", "1,2"},
		"2 stores":         {"--binaries", list, "--store", "memory"},
		"defective.binary": {"--binaries", list, "--option", "defective.binary=x"},
		`"bisection"`:      {"--binaries", list, "--label", "bisection=x"},
		"--budget":         {"--binaries", list, "--budget", "0s"},
	} {
		clitest.ExpectMentions(t, b.run(cmdenv.ExitUsage, args...).Stderr.String(), mention)
	}
	s := b.finish(clitest.StartIn(t, b.dir, nil, b.path("a.db"), "bisect", "read-write", "--store", "memory", "--binaries", list), cmdenv.ExitUsage)
	clitest.ExpectMentions(t, s.Stderr.String(), "memory cannot be bisected")

	if bisection := bisectionOf(b.run(cmdenv.ExitDone, "--binaries", list, "--json")); bisection.Outcome != "no-difference" {
		t.Errorf("identical ends: %+v", bisection)
	}
	if cmdenv.AreFiles([]string{b.path("a.db")}) {
		t.Error("an archive was created")
	}
}

func TestBisectDefaults(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	b := newBisector(t)
	list := b.binaries(failingServer(2, ""), failingServer(20, ""))
	for _, c := range []struct {
		args    string
		threads int
		warmup  string
		paired  bool
	}{
		{"compact-under-load", 64, "500ms", false},
		{"compact-under-load --threads 10 --warmup 2s", 10, "2s", false},
		{"read-write", 10, "500ms", true},
	} {
		args := append([]string{"bisect", "--store", "etcd", "--binaries", list, "--dry-run", "--json"}, strings.Fields(c.args)...)
		var plan jsondoc.BisectionPlan
		testenv.Must(t, json.Unmarshal(b.finish(clitest.StartIn(t, b.dir, nil, b.path("a.db"), args...), cmdenv.ExitDone).Stdout.Bytes(), &plan))
		if plan.Nodes != 1 || plan.Threads != c.threads || plan.Params["warmup"] != c.warmup || plan.Paired != c.paired {
			t.Errorf("%s: %+v", c.args, plan)
		}
	}
}
