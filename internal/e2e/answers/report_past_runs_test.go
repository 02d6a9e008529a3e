package answers_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// threadSweep measures 9.83 operations per second with 1 thread, and 19.6 with 4, if it is the first experiment.
func threadSweep() clitest.PastWork {
	return clitest.PastWork{Speeds: map[string]float64{"etcd": 1}, Nodes: []int{1}, Threads: []int{1, 4}, Repeats: 1, Duration: "2s"}
}

func TestPastWorkStatesResultsAndRanksNoAxis(t *testing.T) {
	t.Parallel()
	repeated := threadSweep()
	repeated.Repeats = 6
	once := twoStores()
	once.Repeats = 1
	interrupted := threadSweep()
	interrupted.StopAfter = 2
	s := clitest.ShellAfter(t, threadSweep(), repeated, once, twoStores(), interrupted)
	clitest.ExpectFits(t, "experiments", s.Must(t, "COLUMNS= benchctl experiments"), cmdenv.UsualHeight)
	for command, want := range map[string]string{
		"experiments 1": "4 threads up to 19.6 creates, 19.6 sets and 19.6 deletes per second",
		"experiments 2": "4 threads up to ",
		"experiments 3": "per second; Redis: up to ",
		"experiments 4": "× as fast as etcd",
		"experiments 5": "interrupted, 1/2 runs: ",
		"history 1":     "etcd, 1 node, 4 threads delete 19.6/s",
	} {
		clitest.ExpectMentions(t, unwrappedOutput(t, s, command), want)
	}
	opening, _, _ := strings.Cut(unwrappedOutput(t, s, "show 1"), "started")
	clitest.ExpectMentions(t, opening, "create 9.83 0")
}

func TestPastWorkHidesNoInvalidResultOrFailure(t *testing.T) {
	t.Parallel()
	disturbed := threadSweep()
	disturbed.Warnings = []record.Warning{{Code: "clock-jumped", Severity: record.SeverityInvalid, Message: "clock jumped"}}
	s := clitest.ShellAfter(t, disturbed, threadSweep())
	for _, command := range []string{"experiments 1", "history 1", "show 2", "runs run:2"} {
		before, _, found := strings.Cut(unwrappedOutput(t, s, command), "19.6")
		if !found || !strings.Contains(strings.ToLower(before), "invalid") {
			t.Errorf("%s has no warning before its result: %s", command, before)
		}
	}
	clitest.ExpectMentions(t, unwrappedOutput(t, s, "runs run:3"), " complete ")
	clitest.ExpectMentions(t, unwrappedOutput(t, s, "runs run:2 --json"), `"state": "complete"`)
	marks := map[string]string{"experiments 2": "failed", "history 2": "error rate"}
	for command, mark := range marks {
		text := unwrappedOutput(t, s, command)
		if strings.Contains(text, mark) || strings.Contains(strings.ToLower(text), "invalid") {
			t.Errorf("%s doubts a valid result: %s", command, text)
		}
	}
	s.Change(t, `update summaries set errors = 1, ops = ops - 1, error_mean_ns = 1, error_max_ns = 1,
		throughput = (ops - 1) / seconds, throughput_per_thread = (ops - 1) / seconds where run_id = 3`)
	for command, mark := range marks {
		clitest.ExpectMentions(t, unwrappedOutput(t, s, command), mark)
	}
}

func TestCompareTakesTheStoresOfOneExperiment(t *testing.T) {
	t.Parallel()
	s := clitest.ShellAfter(t, threadSweep(), twoStores())
	want := unwrappedOutput(t, s, "compare --by store 2")
	for _, command := range []string{"compare", "compare last", "compare 2"} {
		got := unwrappedOutput(t, s, command)
		if got != want {
			t.Errorf("%s prints\n%s\nwant\n%s", command, got, want)
		}
	}
	for _, flags := range []string{"", "--notes", "--by store --vs redis 2"} {
		clitest.ExpectMentions(t, unwrappedOutput(t, s, "compare "+flags), "etcd", "Redis 2.0")
	}
	clitest.ExpectMentions(t, unwrappedOutput(t, s, "compare --by store --vs etcd 2 --fail-on 'throughput<-5%'"), "pass", "limit")
	for _, arguments := range []string{"1", "--fail-on 'throughput<-5%'"} {
		_, stderr, code, err := s.Run("benchctl compare " + arguments)
		if err != nil || code != cmdenv.ExitUsage {
			t.Errorf("compare %s exits with %d, %v: %s", arguments, code, err, stderr)
		}
	}
}

func TestShowTakesARunOrAnExperiment(t *testing.T) {
	t.Parallel()
	s := clitest.ShellAfter(t, threadSweep(), twoStores())
	for command, same := range map[string]string{
		"show run:2":                "show 2",
		"show run:last --json":      "show last --json",
		"show experiment:1":         "report 1",
		"show experiment:last":      "report 2",
		"show experiment:2 --notes": "report 2 --notes",
	} {
		got, want := unwrappedOutput(t, s, command), unwrappedOutput(t, s, same)
		got, _, _ = strings.Cut(got, " Its command: ")
		if got != want {
			t.Errorf("%s printed\n%s\nwant the output of %s:\n%s", command, got, same, want)
		}
	}
	clitest.ExpectMentions(t, unwrappedOutput(t, s, "show 2"), "experiment 1, run 2, complete")
	var shown jsondoc.Runs
	testenv.Must(t, json.Unmarshal([]byte(s.Must(t, "benchctl show experiment:1 --json")), &shown))
	if shown.Experiment != 1 || len(shown.Runs) != 2 {
		t.Errorf("got %d runs of experiment %d, want 2 of experiment 1", len(shown.Runs), shown.Experiment)
	}
	s.ExpectExit(t, "benchctl show experiment:3", cmdenv.ExitFailed)
	s.ExpectExit(t, "benchctl show experiment:3 --json", cmdenv.ExitFailed)
	for _, argument := range []string{"experiment:", "experiment:0", "experiment:1,2", "experiment:run:1", "run:x", "nodes:1"} {
		s.ExpectExit(t, "benchctl show "+argument, cmdenv.ExitUsage)
	}
}

func TestReportPrintsMarkdown(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := clitest.HistoryShell(t)
	suites := " --archive " + clitest.UnpackArchive(t, "archives/both-suites-5.db.gz")
	others := " --archive " + clitest.ReleaseArchive(t, "fe603a43")
	for kind, arguments := range map[string]string{
		"review":    suites,
		"notes":     "1 --notes" + suites,
		"scorecard": "--notes" + others,
		"sizing":    "2" + suites,
		"capacity":  "14" + others,
		"gate":      "7" + others,
		"one run":   "run:1" + others,
	} {
		for format, want := range map[string]bool{"markdown": true, "text": false} {
			out := s.Must(t, "benchctl report --format "+format+" "+arguments)
			if strings.Contains(out, "\n| ---") != want {
				t.Errorf("%s is not printed as %s:\n%s", kind, format, out)
			}
		}
	}
	for _, flags := range []string{"html", "markdown --json", "markdown -o review", "text -o review"} {
		s.ExpectExit(t, "benchctl report --format "+flags+suites, cmdenv.ExitUsage)
	}
}
