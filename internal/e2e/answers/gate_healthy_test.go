package answers_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// gatedJob is a CI job that measures the modelled stores alpha and beta, and then gates its archive.
type gatedJob struct {
	t        *testing.T
	dir      string
	stores   map[string]clitest.StoreModel
	commands int
}

// newGatedJob returns a job whose stores are equally fast.
func newGatedJob(t *testing.T) *gatedJob {
	const takes = 20 * time.Millisecond
	j := &gatedJob{t: t, dir: t.TempDir(), stores: map[string]clitest.StoreModel{}}
	for _, store := range []string{"alpha", "beta"} {
		testenv.Must(t, os.WriteFile(filepath.Join(j.dir, protocol.BinaryPrefix+store), nil, 0o700))
		j.stores[store] = clitest.StoreModel{Workers: 4, Read: takes, Write: map[int]time.Duration{1: takes, 3: takes}}
	}
	return j
}

// execute runs a command in virtual time, a day after the one before it.
func (j *gatedJob) execute(command string) (code int, stdout, stderr *bytes.Buffer) {
	stdout, stderr = &bytes.Buffer{}, &bytes.Buffer{}
	variables := map[string]string{"BENCHCTL_PLUGIN_PATH": j.dir, "BENCHCTL_ARCHIVE": filepath.Join(j.dir, "a.db")}
	j.commands++
	synctest.Test(j.t, func(t *testing.T) {
		time.Sleep(time.Duration(j.commands) * 24 * time.Hour)
		machine := &clitest.ModelledMachine{T: t, Stores: j.stores, Clusters: map[string]*clitest.ModelledCluster{}}
		code = cli.Run(launcher.WithModel(t.Context(), machine), cmdenv.Environment{
			Args:   strings.Fields(command),
			Stdout: stdout,
			Stderr: stderr,
			Getenv: func(name string) string { return variables[name] },
		})
	})
	return code, stdout, stderr
}

func (j *gatedJob) mustExecute(command string) {
	j.t.Helper()
	code, _, stderr := j.execute(command)
	if code != cmdenv.ExitDone {
		j.t.Fatalf("%s: exit code %d\n%s", command, code, stderr)
	}
}

func (j *gatedJob) runSuite(suite string) {
	j.t.Helper()
	j.mustExecute("suite run " + suite + " --store alpha,beta --seed 1 --data-dir " + j.dir)
}

func (j *gatedJob) expectGate(flags string, want int) jsondoc.Verdict {
	j.t.Helper()
	code, stdout, stderr := j.execute("compare --by store --vs alpha --fail-on throughput<-10% --json " + flags)
	if code != want {
		j.t.Fatalf("the gate with %s exits with %d, want %d\n%s", flags, code, want, stderr)
	}
	var document struct{ Verdict jsondoc.Verdict }
	testenv.Must(j.t, json.Unmarshal(stdout.Bytes(), &document))
	return document.Verdict
}

// FollowAdvice expects a gate that fails for too few repeats, and executes the command that it advises.
func (j *gatedJob) followAdvice() {
	j.t.Helper()
	notes := j.expectGate("--vs alpha", cmdenv.ExitFailed).Notes
	for _, note := range notes {
		if command, is := strings.CutPrefix(note, "to add repeats: benchctl "); is {
			j.mustExecute(command)
			return
		}
	}
	j.t.Fatalf("the gate advises no command: %q", notes)
}

func TestLawAGatePassesIdenticalStores(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for name, c := range map[string]struct {
		suite       string
		alphaShares bool
		needsAdvice bool
		want        verdict.Status
	}{
		"default":               {suite: "compare-stores", want: verdict.Inconclusive},
		"one store could share": {suite: "compare-stores --threads 4 --repeat 5", alphaShares: true, want: verdict.Pass},
		"two repeats":           {suite: "compare-stores --threads 4 --repeat 2", needsAdvice: true, want: verdict.Pass},
	} {
		t.Run(name, func(t *testing.T) {
			j := newGatedJob(t)
			if c.alphaShares {
				alpha := j.stores["alpha"]
				alpha.Shared = 1
				j.stores["alpha"] = alpha
			}
			j.runSuite(c.suite)
			if c.needsAdvice {
				j.followAdvice()
			}
			for baseline := range j.stores {
				if v := j.expectGate("--vs "+baseline, cmdenv.ExitDone); v.Status != c.want {
					t.Errorf("against %s: %s %q, want %s", baseline, v.Headline, v.Notes, c.want)
				}
			}
		})
	}
}

// With `share_connections: true`, a store gets shared connections even if no other store can be compared with it.
func TestLawAGateDoesNotFailIfOneStoreShares(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	j := newGatedJob(t)
	alpha := j.stores["alpha"]
	alpha.Shared = 1
	j.stores["alpha"] = alpha
	j.mustExecute("run testdata/shareconnections.yaml --threads 4 --repeat 5 --store alpha,beta --seed 1 --data-dir " + j.dir)
	for baseline := range j.stores {
		if v := j.expectGate("--vs "+baseline, cmdenv.ExitDone); v.Status != verdict.Inconclusive {
			t.Errorf("against %s: %s %q, want an inconclusive verdict", baseline, v.Headline, v.Notes)
		}
	}
}

func TestLawAGatePassesAScorecardOfIdenticalStores(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const takes = 10 * time.Millisecond
	j := newGatedJob(t)
	for store := range j.stores {
		j.stores[store] = clitest.StoreModel{Workers: 32, Read: takes, Write: map[int]time.Duration{3: takes}, Crash: 20 * takes}
	}
	// The model has no disks, and none of the options of the real stores.
	notModelled := regexp.MustCompile(`power-loss|hang-disk|options:|\.placement|\.session-timeout`)
	_, suite, _ := j.execute("suite show choose-a-store")
	lines := slices.DeleteFunc(strings.Split(suite.String(), "\n"), notModelled.MatchString)
	file := filepath.Join(j.dir, "suite.yaml")
	text := regexp.MustCompile(`(?m)^stores: .*`).ReplaceAllString(strings.Join(lines, "\n"), "stores: [alpha, beta]")
	text = regexp.MustCompile(`duration: \w+`).ReplaceAllString(text, "duration: 2s")
	text = regexp.MustCompile(`"auto:.*"`).ReplaceAllString(text, "200ms")
	testenv.Must(t, os.WriteFile(file, []byte(text), 0o600))
	j.mustExecute("run " + file + " --seed 1 --data-dir " + j.dir)
	j.followAdvice()
	if v := j.expectGate("--vs alpha", cmdenv.ExitDone); v.Status != verdict.Pass {
		t.Errorf("%s %q", v.Headline, v.Notes)
	}
}

func TestASingleRunHidesNoRegression(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const suite = "compare-stores --threads 4"
	j := newGatedJob(t)
	j.stores["beta"].Write[1] *= 3
	j.runSuite(suite + " --repeat 5")
	j.expectGate("--vs alpha", cmdenv.ExitThreshold)

	j.stores["beta"].Write[1] *= 2
	j.runSuite(suite)
	j.expectGate("--vs alpha", cmdenv.ExitThreshold)
	j.expectGate("--vs alpha experiment:2 nodes:1", cmdenv.ExitFailed)
	j.expectGate("--vs alpha experiment:2", cmdenv.ExitThreshold)
	j.expectGate("--vs beta experiment:2 --fail-on-inconclusive", cmdenv.ExitThreshold)
	v := j.expectGate("--vs beta experiment:2", cmdenv.ExitDone)
	clitest.ExpectMentions(t, strings.Join(v.Notes, "\n"), "1 node, put", "1 node, get")

	j.runSuite(suite + " --repeat 1")
	j.expectGate("--vs alpha experiment:3", cmdenv.ExitFailed)
	j.expectGate("--vs beta experiment:3", cmdenv.ExitFailed)
}

func TestAGateSeparatesImportedConditions(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for _, column := range []string{"filesystem", "kernel", "store_version"} {
		t.Run(column, func(t *testing.T) {
			j := newGatedJob(t)
			rows := "store,nodes,threads,op,ops,throughput,started_at," + column + "\n"
			for day, candidate := range []int{800, 4000} {
				for repeat := range 6 {
					const row = "%s,3,16,put,100000,%d,2026-03-0%dT10:0%d:00Z,%[3]d\n"
					rows += fmt.Sprintf(row, "alpha", 4000+repeat, day+1, repeat)
					rows += fmt.Sprintf(row, "beta", candidate+repeat, day+1, repeat)
				}
			}
			file := filepath.Join(j.dir, "rows.csv")
			testenv.Must(t, os.WriteFile(file, []byte(rows), 0o600))
			j.mustExecute("import " + file)
			const flags = "--vs alpha --accept durability,held-by"
			j.expectGate(flags, cmdenv.ExitThreshold)
			if column == "filesystem" {
				j.expectGate(flags+" filesystem:2", cmdenv.ExitDone)
			}
		})
	}
}
