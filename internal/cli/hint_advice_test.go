package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// This file checks that printed advice works. In a script, benchctl tries the advice in its own output
// before it exits, while the directory, the archive and the environment are as the user would find them.

// adviceLogVariable names the file that lists the advice that a script has tried.
const adviceLogVariable = "TEST_ADVICE_LOG"

const adviceFailed = "advice does not work: "

func watchAdvice(e *testscript.Env) {
	e.Setenv(adviceLogVariable, newAdviceLog(e.T().(testing.TB)))
}

// newAdviceLog returns a file for [adviceLogVariable], whose failures fail the test when it ends.
func newAdviceLog(t testing.TB) string {
	file := filepath.Join(t.TempDir(), "advice")
	t.Cleanup(func() {
		log, _ := os.ReadFile(file) // there is none without advice
		for line := range strings.Lines(string(log)) {
			if strings.HasPrefix(line, adviceFailed) {
				t.Error(line)
			} else {
				t.Log(strings.TrimSpace(line))
			}
		}
	})
	return file
}

// transcript collects both output streams.
type transcript struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (t *transcript) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.Write(b)
}

func mainTryingAdvice() {
	// There is no log outside scripts, or in a sandbox that hides it.
	log, err := os.OpenFile(os.Getenv(adviceLogVariable), os.O_APPEND|os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil || len(os.Args) == 1 {
		Main()
	}
	var printed transcript
	var stdout io.Writer = os.Stdout
	if !printsData(os.Args[1:]) {
		stdout = copiedStdout{io.MultiWriter(&printed, os.Stdout)}
	}
	code := runProcess(stdout, io.MultiWriter(&printed, os.Stderr))
	tried, _ := io.ReadAll(log) // at worst, advice is tried twice
	for _, a := range adviceIn(printed.text.String()) {
		entry := fmt.Appendf(nil, "%s %q after %s\n", a.kind, a.text, os.Args[1])
		if bytes.Contains(tried, entry) {
			continue
		}
		err := a.try(os.Args[1:])
		switch {
		case errors.Is(err, errNotApplicable):
			entry = append([]byte("skipped "), entry...)
		case err != nil:
			entry = fmt.Appendf(nil, "tried %s%s%q after %q: %q\n", entry, adviceFailed, a.text, os.Args[1:], err)
		default:
			entry = append([]byte("tried "), entry...)
		}
		tried = append(tried, entry...)
		if _, err := log.Write(entry); err != nil {
			panic(err)
		}
	}
	os.Exit(code)
}

// copiedStdout lets benchctl see whether standard output is a terminal.
type copiedStdout struct{ io.Writer }

func (copiedStdout) Fd() uintptr { return os.Stdout.Fd() }

// printsData reports whether standard output has data or the manual, whose commands are not advice for
// the present situation.
func printsData(args []string) bool {
	return slices.ContainsFunc(args, func(arg string) bool {
		return slices.Contains([]string{"--json", "json", "sql", "export", "-h", "--help", "help", "man", "explain", "completion", "__complete"}, arg)
	})
}

func TestAdviceWithHostsGetsNoDryRun(t *testing.T) {
	for flags, want := range map[string]bool{
		"":                           true,
		"--endpoints 127.0.0.1:1":    false,
		"--node-hosts ssh:127.0.0.1": false,
		"--hosts ssh:127.0.0.1 --node-hosts ssh:127.0.0.1": false,
	} {
		parsed, err := tryArguments(strings.Fields("run --store etcd "+flags), os.Getenv)
		testenv.Must(t, err)
		got, err := staysLocal(parsed)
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
	var log transcript
	if code := run(t.Context(), cmdenv.Environment{Args: []string{"import", "results.csv"}, Stdout: &log, Stderr: &log, Getenv: os.Getenv}); code != cmdenv.ExitDone {
		t.Fatal(&log.text)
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
		found := adviceIn(c.output)
		if len(found) != 1 {
			t.Fatalf("%q has the advice %q", c.output, found)
		}
		if err := found[0].try(strings.Fields(c.after)); (err == nil) != c.works || errors.Is(err, errNotApplicable) {
			t.Errorf("%q after %s: %v", found[0].text, c.after, err)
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
		if found := adviceIn(text); found != nil {
			t.Errorf("%q has the advice %q", text, found)
		}
	}
}

// TestFixedAdviceParses covers the advice that no script may happen to print.
func TestFixedAdviceParses(t *testing.T) {
	texts := slices.Clone(cmdenv.Remedies[:])
	for _, text := range argumentAdvice {
		texts = append(texts, text)
	}
	for _, code := range warning.Codes() {
		kind := warning.Lookup(code)
		texts = append(texts, kind.Template, kind.Meaning, kind.Remedy)
	}
	for _, s := range commandSynonyms {
		texts = append(texts, "`benchctl "+s.instead+"`")
	}
	for _, s := range slices.Concat(runFlagSynonyms, selectionFlagSynonyms) {
		texts = append(texts, s.instead)
	}
	for _, a := range adviceIn(strings.Join(texts, "\n")) {
		var err error
		switch a.kind {
		case commandAdvice, exampleAdvice:
			_, _, err = parseAdvice(splitWords(a.text)[1:])
		case selectionAdvice:
			err = parseSelection(a.text)
		}
		if err != nil {
			t.Errorf("%s: %v", a.text, err)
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
				if _, err := tryArguments(splitWords(line)[1:], os.Getenv); err != nil {
					t.Errorf("%s: %v", line, err)
				}
			}
		}
	}
}
