package runs_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// modelledHosts is a modelled machine with remote hosts, on which nothing is started or dialled.
type modelledHosts struct {
	*clitest.ModelledMachine
	beforeDeploy func() error
}

func (modelledHosts) Reach(name string) host.Host { return &modelledHost{name: name} }

func (m modelledHosts) Install(e *executor.Executor) {
	m.ModelledMachine.Install(e)
	e.Deploy = func(ctx context.Context, d node.Deployment) (executor.Cluster, error) {
		err := m.beforeDeploy()
		if err != nil {
			return nil, err
		}
		return m.Deploy(ctx, d)
	}
}

type modelledHost struct {
	host.Host // nil: only the methods below are modelled
	name      string
}

func (h *modelledHost) About() host.About                      { return host.About{Name: h.name, Address: "127.0.0.1"} }
func (*modelledHost) Close() error                             { return nil }
func (*modelledHost) CheckPorts(context.Context, ...int) error { return nil }

func (*modelledHost) Machine(context.Context, string) (host.Machine, error) {
	return host.Machine{CPU: "Model", Cores: 8, MemoryBytes: 64 << 30, Filesystem: "ext4", Fsync: time.Millisecond}, nil
}

// TakePorts fails, so that the load generator probes no port.
func (*modelledHost) TakePorts(context.Context, int) ([]int, error) {
	return nil, errors.ErrUnsupported
}

func (*modelledHost) RoundTrip(context.Context, string) (time.Duration, error) {
	return time.Millisecond, nil
}

func (*modelledHost) Activity(context.Context, []string) (machine.Activity, error) {
	return machine.Activity{}, nil
}

func (*modelledHost) Start(context.Context, host.Command) (host.Process, error) {
	return succeededProcess{}, nil
}

// The hosts are surveyors whose network lets every connection through.
var _ host.Surveyor = (*modelledHost)(nil)

// Interfaces returns those of this machine, because the hosts have its loopback address.
func (*modelledHost) Interfaces(ctx context.Context) ([]host.Interface, error) {
	here, _ := host.AsSurveyor(host.This)
	return here.Interfaces(ctx)
}

func (*modelledHost) SetAddress(context.Context, string) error    { return errors.ErrUnsupported }
func (*modelledHost) Reach(context.Context, host.Listeners) error { return nil }
func (*modelledHost) ReleasePorts(...int)                         {}

// Listen returns no ports, so that this machine dials none.
func (*modelledHost) Listen(_ context.Context, address string) (host.Listeners, error) {
	return host.Listeners{Address: address}, nil
}

func (*modelledHost) SearchPaths(_ context.Context, fallback map[string]string) (map[string]string, error) {
	return fallback, nil
}

type succeededProcess struct{ host.Process }

func (succeededProcess) How() string { return "exit status 0" }

func (succeededProcess) Ended() <-chan struct{} {
	ended := make(chan struct{})
	close(ended)
	return ended
}

// threadsLab runs commands on two modelled stores. alpha serves 16 requests at a time, and beta 100.
type threadsLab struct {
	t            *testing.T
	dir, archive string
	// inContinuation is called before each deployment once the first report has been written. It may be nil.
	inContinuation func(interrupt func()) error
}

func newThreadsLab(t *testing.T) *threadsLab {
	dir := t.ArtifactDir()
	for _, store := range []string{"alpha", "beta"} {
		testenv.Must(t, os.WriteFile(filepath.Join(dir, protocol.BinaryPrefix+store), nil, 0o700))
	}
	return &threadsLab{t: t, dir: dir, archive: filepath.Join(dir, "a.db")}
}

const (
	briefSuite = "suite run compare-stores --store alpha,beta --nodes 3 --repeat 1 --warmup 1s --duration 2s --param keys=10 --seed 1"
	onHosts    = " --node-hosts ssh:n1,ssh:n2,ssh:n3"
)

func (l *threadsLab) run(command string, wantCode int) (stdout, stderr string) {
	l.t.Helper()
	const latency = 100 * time.Millisecond
	stores := map[string]clitest.StoreModel{
		"alpha": {Workers: 16, Read: latency, Write: map[int]time.Duration{3: latency}},
		"beta":  {Workers: 100, Read: latency, Write: map[int]time.Duration{3: latency}},
	}
	variables := map[string]string{"BENCHCTL_PLUGIN_PATH": l.dir, "BENCHCTL_ARCHIVE": l.archive}
	var out, errs bytes.Buffer
	synctest.Test(l.t, func(t *testing.T) {
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		model := modelledHosts{ModelledMachine: &clitest.ModelledMachine{T: t, Stores: stores, Clusters: map[string]*clitest.ModelledCluster{}}}
		model.beforeDeploy = func() error {
			if l.inContinuation == nil || !cmdenv.AreFiles([]string{l.reportFile("report.md")}) {
				return nil
			}
			return l.inContinuation(interrupt)
		}
		code := cli.Run(launcher.WithModel(ctx, model), cmdenv.Environment{
			Args:   strings.Fields(command),
			Stdout: &out,
			Stderr: &errs,
			Getenv: func(name string) string { return variables[name] },
		})
		if code != wantCode {
			t.Fatalf("%s: exit code %d, want %d:\n%s", command, code, wantCode, &errs)
		}
	})
	return out.String(), errs.String()
}

func (l *threadsLab) reportFile(name string) string {
	return filepath.Join(l.dir, "a-compare-stores", name)
}

func (l *threadsLab) read(name string) string {
	l.t.Helper()
	content, err := os.ReadFile(l.reportFile(name))
	testenv.Must(l.t, err)
	return string(content)
}

// expectAnswer checks that the output is one document about an experiment, and which stores it says were not at their limit.
func (l *threadsLab) expectAnswer(stdout string, experiment int64, notAtLimit ...string) {
	l.t.Helper()
	var answer struct {
		Experiment int64
		Summary    []jsondoc.Summary
	}
	testenv.Must(l.t, json.Unmarshal([]byte(stdout), &answer))
	if got := answer.Summary[0].NotAtLimit; answer.Experiment != experiment || !slices.Equal(got, notAtLimit) {
		l.t.Errorf("experiment %d names %q, want experiment %d and %q", answer.Experiment, got, experiment, notAtLimit)
	}
}

func TestTheSuiteGoesOnUntilTheCurveFlattens(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	l := newThreadsLab(t)
	stdout, stderr := l.run(briefSuite+onHosts+" --json", cmdenv.ExitDone)
	l.expectAnswer(stdout, 2)
	clitest.ExpectMentions(t, stderr, onHosts+" --json --threads 128,256,512\n", "benchctl report experiment:1")
	clitest.ExpectMentions(t, l.read("report.md"), "512 threads")
	clitest.ExpectMentions(t, l.read("index.html"), "more threads than experiment 1")
	for _, file := range []string{"charts/stores.svg", "index.html", "slides/stores.svg", "slides/threads.svg"} {
		clitest.ExpectMentions(t, l.read("experiment-1/"+file), "beta was probably not at its limit")
		if strings.Contains(l.read(file), "at its limit") {
			t.Errorf("%s doubts a flat curve", file)
		}
	}
	if strings.Contains(l.read("report.md"), "at its limit") {
		t.Error("the review doubts a flat curve")
	}

	// A nightly job keeps its own command, and the added experiment is marked for its gate.
	from, err := archive.OpenReadOnly(t.Context(), l.archive)
	testenv.Must(t, err)
	defer from.Close()
	jobs, err := from.Invocations(t.Context())
	testenv.Must(t, err)
	if len(jobs) != 2 || jobs[0].Continues || !jobs[1].Continues || jobs[0].Command == jobs[1].Command || jobs[0].Suite != jobs[1].Suite {
		t.Errorf("the invocations are %+v", jobs)
	}
}

func TestTheSuiteStopsWithItsBudget(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	stdout, stderr := newThreadsLab(t).run(briefSuite+onHosts+" --budget 40s", cmdenv.ExitDone)
	clitest.ExpectMentions(t, stderr, "not going on")
	clitest.ExpectMentions(t, stdout, "beta was probably not at its limit", "--threads 128,256,512")
}

func TestAFailedContinuationLosesNothing(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for name, c := range map[string]struct {
		trouble func(interrupt func()) error
		code    int
	}{
		"failure": {func(func()) error { return errors.New("no room") }, cmdenv.ExitFailed},
		"interrupt": {func(interrupt func()) error {
			interrupt()
			return context.Canceled
		}, cmdenv.ExitInterrupted},
	} {
		t.Run(name, func(t *testing.T) {
			l := newThreadsLab(t)
			l.inContinuation = c.trouble
			stdout, stderr := l.run(briefSuite+onHosts+" --json", c.code)
			l.expectAnswer(stdout, 1, "beta")
			clitest.ExpectMentions(t, stderr, "benchctl run --resume 2")
			clitest.ExpectMentions(t, l.read("report.md"), "experiment:1")

			l.inContinuation = nil
			stdout, _ = l.run("run --resume 2 --json", cmdenv.ExitDone)
			l.expectAnswer(stdout, 2)
			clitest.ExpectMentions(t, l.read("report.md"), "experiment:2")
		})
	}
}

func TestWhenTheSuiteMayAddThreads(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	l := newThreadsLab(t)
	for command, want := range map[string]bool{
		briefSuite + onHosts:                       true,
		briefSuite + onHosts + " --thorough":       true,
		briefSuite:                                 false,
		briefSuite + onHosts + " --threads 16,64":  false,
		briefSuite + onHosts + " --require p99<1s": false,
	} {
		stdout, _ := l.run(command+" --dry-run", cmdenv.ExitDone)
		if got := strings.Contains(stdout, "goes on with more"); got != want {
			t.Errorf("%s: announces more threads: %v", command, got)
		}
	}
}

// In this archive, etcd and ZooKeeper shared two cores with the load. Their servers need about the same
// CPU time for a read with up to 16 threads.
func TestQualifiersOfARealComparison(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := clitest.UnpackArchive(t, "archives/compare-stores-2.db.gz")
	const generator = "load generator explains most of ZooKeeper's lead over etcd for reads"
	for selection, want := range map[string]bool{"nodes:1,3": false, "nodes:1": false, "threads:1,4,16": true, "threads:1": true} {
		screen := strings.Join(strings.Fields(string(clitest.ArchiveOutput(t, file, "report", selection))), " ")
		if strings.Contains(screen, generator) != want || strings.Contains(screen, "probably not at") {
			t.Errorf("%s: want saturated cores, and the load generator named: %v\n%s", selection, want, screen)
		}
	}
}
