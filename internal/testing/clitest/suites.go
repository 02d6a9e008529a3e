package clitest

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// StartFailovers starts a sizing experiment whose one run consists mostly of the two failovers.
func StartFailovers(t *testing.T, flags string) *Process {
	t.Helper()
	args := strings.Fields("suite run sizing " + flags + " --nodes 3 --repeat 1 --duration 500ms --warmup 500ms --param keys=20 --json")
	return Start(t, filepath.Join(t.TempDir(), "a.db"), args...)
}

// FailoversOf waits for an experiment from [StartFailovers], and returns its candidate, which must have `count` outages.
func FailoversOf(t *testing.T, s *Process, count int) *jsondoc.Candidate {
	t.Helper()
	s.Ends("sizing", cmdenv.ExitDone, cmdenv.ExitThreshold)
	result := SizingOf(t, s)
	if len(result.Candidates[0].Outages) != count {
		t.Fatalf("the outages are %+v, want %d: %q\n%s", result.Candidates[0].Outages, count, result.Details, &s.Stderr)
	}
	return result.Candidates[0]
}

// FewClients holds the flags that give a sizing experiment a light load.
const FewClients = " --param clients=6 --param writes=10 --param reads=100"

// TryComparison parses and plans `suite run compare-stores` with the arguments, but does not run it.
func TryComparison(args string) (cli.Trial, error) {
	return cli.TryArguments(strings.Fields("suite run compare-stores "+args), os.Getenv)
}

// ModelledAnswer is the output of a suite.
type ModelledAnswer struct {
	Verdict  jsondoc.Verdict
	Summary  []jsondoc.Summary
	OverTime []TableOverTime `json:"over_time"`

	Archive string
	dir     string // of the report
}

// RunModelledSuite runs the newest version of a suite in virtual time.
func RunModelledSuite(t *testing.T, name string, stores map[string]StoreModel, flags ...string) ModelledAnswer {
	t.Helper()
	dir := t.ArtifactDir()
	names := slices.Sorted(maps.Keys(stores))
	for _, store := range names { // a suite skips stores that are not installed
		testenv.Must(t, os.WriteFile(filepath.Join(dir, protocol.BinaryPrefix+store), nil, 0o700))
	}
	archive := filepath.Join(dir, "a.db")
	if i := slices.Index(flags, "--archive"); i >= 0 {
		archive = flags[i+1]
	}
	variables := map[string]string{"BENCHCTL_PLUGIN_PATH": dir, "BENCHCTL_ARCHIVE": archive}
	var stdout, stderr bytes.Buffer
	synctest.Test(t, func(t *testing.T) {
		machine := &ModelledMachine{T: t, Stores: stores, Clusters: map[string]*ModelledCluster{}}
		code := cli.Run(launcher.WithModel(t.Context(), machine), cmdenv.Environment{
			Args:   append([]string{"suite", "run", name, "--store", strings.Join(names, ","), "--seed", "1", "--data-dir", dir, "--json"}, flags...),
			Stdout: &stdout,
			Stderr: &stderr,
			Getenv: func(name string) string { return variables[name] },
		})
		if code != cmdenv.ExitDone {
			t.Fatalf("exit code %d:\n%s", code, &stderr)
		}
	})
	newest, _, err := runcmd.FindSuite(name, false)
	testenv.Must(t, err)
	ExpectMentions(t, string(ArchiveOutput(t, archive, "sql", "select plan ->> '$.suite.ref' from experiments")), newest.Ref())
	if !slices.Contains(flags, "--archive") && !ExpectShortAnswer(t, archive, "1") {
		t.Error("the experiment has no answer")
	}
	answer := ModelledAnswer{Archive: archive, dir: filepath.Join(filepath.Dir(archive), "a-"+name)}
	testenv.Must(t, json.Unmarshal(stdout.Bytes(), &answer))
	return answer
}

// Read returns the content of a file of the suite's report.
func (a ModelledAnswer) Read(t *testing.T, file string) string {
	t.Helper()
	return string(FileBytes(t, filepath.Join(a.dir, file)))
}

// SizingOf returns the sizing in the JSON output of a process that has ended.
func SizingOf(t *testing.T, s *Process) *jsondoc.Sizing {
	t.Helper()
	var document struct{ Verdict jsondoc.Verdict }
	err := json.Unmarshal(s.Stdout.Bytes(), &document)
	if err != nil || document.Verdict.Sizing == nil {
		t.Fatalf("no sizing in the output (%v):\n%s\n%s", err, &s.Stdout, &s.Stderr)
	}
	return document.Verdict.Sizing
}

// WorstOutage returns the longest outage after one kind of failure, or 0.
func WorstOutage(c *jsondoc.Candidate, failure targetcheck.LeaderFailure) (worst time.Duration) {
	for _, o := range c.Outages {
		if o.Failure == failure {
			worst = max(worst, o.Duration)
		}
	}
	return worst
}
