package usage_test

import (
	"errors"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/testing/advicetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// These tests check package advicetest, and the advice in fixed texts. In a script, benchctl tries the advice in its
// own output before it exits, while the directory, the archive and the environment are as the user would find them.

func TestAdviceWithHostsGetsNoDryRun(t *testing.T) {
	for flags, want := range map[string]bool{
		"":                           true,
		"--endpoints 127.0.0.1:1":    false,
		"--node-hosts ssh:127.0.0.1": false,
		"--hosts ssh:127.0.0.1 --node-hosts ssh:127.0.0.1": false,
	} {
		parsed, err := cli.TryArguments(strings.Fields("run --store etcd "+flags), os.Getenv)
		testenv.Must(t, err)
		got, err := advicetest.StaysLocal(parsed)
		if err != nil || got != want {
			t.Errorf("%q: local is %t, %v", flags, got, err)
		}
	}
}

func TestWrongAdviceIsNoticed(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("BENCHCTL_ARCHIVE", "")
	const table = "store,workload,nodes,threads,op,ops,throughput\netcd,mine,3,10,set,1000,100\n"
	testenv.Must(t, os.WriteFile("results.csv", []byte(table), 0o600))
	var log advicetest.Transcript
	if code := cli.Run(t.Context(), cmdenv.Environment{Args: []string{"import", "results.csv"}, Stdout: &log, Stderr: &log, Getenv: os.Getenv}); code != cmdenv.ExitDone {
		t.Fatal(&log.Text)
	}
	before := directoryContents(t)
	for _, c := range []struct {
		after, output string
		works         bool
	}{
		{"suite run compare-stores", "· add --notes to see all", true},
		{"suite run sizing", "no image; add --kube-image with an image", true},
		{"runs", "· add --notes to see all", false},
		{"suite run sizing --require p99<1s --clients 50", "use `--param clients=50`", true},
		{"suite run sizing --require p99<1s --clients 50", "use `--threads 50`", false},
		{"run", "to make it fair, add --reads fresh", false},
		{"run", "see `benchctl reports`", false},
		{"run", "to resume: benchctl run --resume 1 --nodes 3", false},
		{"report", "Run:\n  benchctl run --store memory \\\n    --nodes 1\n", true},
		{"report", "Run:\n  benchctl run --store memory \\\n    --option memory.none=1\n", false},
		{"report", "To draw it: benchctl plot throughput 1", true},
		{"report", "To draw it: benchctl plot throughput 2", false},
		{"report", "To draw it: benchctl plto throughput 1", false},
		{"report", "use `benchctl plot throughput NOT nodes:1 -o mine.png`", true},
		{"report", "use `benchctl plot throughput NOT nodes:one`", false},
		{"report", "For a verdict: benchctl run --store memory --repeat 0", false},
		{"report", "as in `benchctl workload check ./absent.yaml`", true},
		{"report", "run `benchctl workload check ./absent.yaml`", false},
		{"report", "run `benchctl import results.csv --format csv`", true},
		{"report", "run `benchctl import results.csv --format benchfmt`", false},
		{"report", "run `benchctl archive merge results.csv`", false},
		{"report", "run `benchctl archive verify`", true},
		{"report", "run `benchctl archive remove experiment:1 --yes`", true},
		{"report", "run `benchctl archive remove experiment:one`", false},
		{"runs", "write threads:..50", true},
		{"runs", "write p99:..50", false},
		{"runs", "write since:6m for newer runs", false},
		{"plot threads", "add experiment:N for another", true},
		{"plot threads", "add experiments:N for another", false},
		{"run", "add `NOT nodes:one` to the selection", false},
		{"runs cfg=a", "(did you mean label.cfg:a?)", true},
		{"runs cfg=a", "(did you mean cfg:a?)", false},
		{"runs stroe:etcd", "(did you mean store?)", true},
		{"runs stroe:etcd", "(did you mean stroke?)", false},
		{"plot troughput", "(did you mean throughput?)", true},
		{"plot troughput", "(did you mean thoughput?)", false},
		{"runs --jsno", "(did you mean --json?)", true},
		{"runs --jsno", "(did you mean --jsn?)", false},
	} {
		found := advicetest.AdviceIn(c.output)
		if len(found) != 1 {
			t.Fatalf("%q has the advice %q", c.output, found)
		}
		if err := found[0].Try(strings.Fields(c.after)); (err == nil) != c.works || errors.Is(err, advicetest.ErrNotApplicable) {
			t.Errorf("%q after %s: %v", found[0].Text, c.after, err)
		}
	}
	if !maps.Equal(before, directoryContents(t)) {
		t.Error("trying advice changed the user's files")
	}
}

// directoryContents returns the files in the current directory, except the side files of SQLite.
func directoryContents(t *testing.T) map[string]string {
	entries, err := os.ReadDir(".")
	testenv.Must(t, err)
	contents := map[string]string{}
	for _, entry := range entries {
		data, err := os.ReadFile(entry.Name())
		testenv.Must(t, err)
		if !strings.HasSuffix(entry.Name(), "-shm") && len(data) > 0 {
			contents[entry.Name()] = string(data)
		}
	}
	return contents
}

func TestOtherTextIsNoAdvice(t *testing.T) {
	for _, text := range []string{
		"benchctl: benchctl show needs an argument",
		"it is wrong: benchctl does not place the nodes",
		`selection "p99:5": write key:value`,
		"want one limit, such as get:p99<10ms",
		"want a form such as kill:leader@5s",
		"write host:port, such as localhost:2379",
	} {
		if found := advicetest.AdviceIn(text); found != nil {
			t.Errorf("%q has the advice %q", text, found)
		}
	}
}

// TestFixedAdviceParses covers the advice that no script may happen to print.
func TestFixedAdviceParses(t *testing.T) {
	texts := slices.Clone(cmdenv.Remedies[:])
	for _, text := range cli.ArgumentAdvice {
		texts = append(texts, text)
	}
	for _, code := range warning.Codes() {
		kind := warning.Lookup(code)
		texts = append(texts, kind.Template, kind.Meaning, kind.Remedy)
	}
	for _, s := range cli.CommandSynonyms {
		texts = append(texts, "`benchctl "+s.Instead+"`")
	}
	for _, s := range slices.Concat(cli.RunFlagSynonyms, cli.SelectionFlagSynonyms) {
		texts = append(texts, s.Instead)
	}
	for _, a := range advicetest.AdviceIn(strings.Join(texts, "\n")) {
		var err error
		switch a.Kind {
		case advicetest.CommandAdvice, advicetest.ExampleAdvice:
			_, _, err = advicetest.ParseAdvice(advicetest.SplitWords(a.Text)[1:])
		case advicetest.SelectionAdvice:
			err = advicetest.ParseSelection(a.Text)
		}
		if err != nil {
			t.Errorf("%s: %v", a.Text, err)
		}
	}
}

// TestDerivedCommandsPlan checks that a command that is derived from a valid one is valid too.
func TestDerivedCommandsPlan(t *testing.T) {
	testenv.Slow(t)
	for _, start := range []string{"run", "suite run compare-stores", "suite run sizing --require 'p99<1s'"} {
		for _, flags := range []string{"", "--notes --repeat=2", "--hardware local", "--disk 0s", "--fsync 0s", "--node-cores 1", "--reads stale --label 'a=b c'"} {
			command := "benchctl " + start + " --store etcd,nats " + flags
			derived := []string{
				nextcommand.WithRepeats(command, 6),
				nextcommand.WithSettings(command, "sequential", map[string]string{"etcd.connections": "2"}),
				nextcommand.OnSlowerDisks(command),
				nextcommand.WithNodeCores(command, 2),
				nextcommand.OnRemoteHosts(command, 3),
			}
			if strings.Contains(start, nextcommand.ComparisonSuite) {
				derived = append(derived, nextcommand.WithBudget(command, time.Hour))
			}
			for _, line := range derived {
				if line == "" {
					continue
				}
				if _, err := cli.TryArguments(advicetest.SplitWords(line)[1:], os.Getenv); err != nil {
					t.Errorf("%s: %v", line, err)
				}
			}
		}
	}
}
