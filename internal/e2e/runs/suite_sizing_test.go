package runs_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

func headroomOf(c *jsondoc.Candidate) string {
	return (&sizing.Candidate{Headroom: c.Headroom, MissedAt: c.MissedAt}).FormatHeadroom()
}

// interruptedMachine cancels a command when it deploys its second cluster.
type interruptedMachine struct {
	*clitest.ModelledMachine
	cancel context.CancelFunc
}

func (m interruptedMachine) Install(e *executor.Executor) {
	m.ModelledMachine.Install(e)
	e.Deploy = func(ctx context.Context, d node.Deployment) (executor.Cluster, error) {
		if len(m.Clusters) > 0 {
			m.cancel()
			return nil, ctx.Err()
		}
		return m.Deploy(ctx, d)
	}
}

// TestSizingFindsPlantedLimits sizes two modelled stores for 100 writes a second. It interrupts the
// experiment after one run, and resumes it.
func TestSizingFindsPlantedLimits(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	planted := map[string]struct {
		capacity float64
		outage   time.Duration
		result   sizing.StepResult
	}{"small": {0.65, time.Second, sizing.StepFail}, "large": {2.7, 2 * time.Second, sizing.StepPass}}
	dir := t.TempDir()
	stores := map[string]clitest.StoreModel{}
	for name, p := range planted {
		write := time.Duration(float64(time.Second) / (100 * p.capacity))
		stores[name] = clitest.StoreModel{Workers: 1, Write: map[int]time.Duration{3: write}, Crash: p.outage, Silence: p.outage}
		testenv.Must(t, os.WriteFile(filepath.Join(dir, protocol.BinaryPrefix+name), nil, 0o700))
	}
	s := &clitest.Process{T: t, Bin: clitest.Installed(t), Archive: filepath.Join(dir, "a.db")}
	variables := map[string]string{"BENCHCTL_PLUGIN_PATH": dir, "BENCHCTL_ARCHIVE": s.Archive}
	benchctl := func(ctx context.Context, args ...string) int {
		s.Stdout.Reset()
		s.Stderr.Reset()
		return cli.Run(ctx, cmdenv.Environment{Args: args, Stdout: &s.Stdout, Stderr: &s.Stderr, Getenv: func(name string) string { return variables[name] }})
	}
	synctest.Test(t, func(t *testing.T) {
		machine := &clitest.ModelledMachine{T: t, Stores: stores, Clusters: map[string]*clitest.ModelledCluster{}}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		code := benchctl(launcher.WithModel(ctx, interruptedMachine{machine, cancel}),
			"suite", "run", "sizing", "latency-at-rate", "--store", "small,large", "--nodes", "3", "--seed", "1", "--data-dir", dir,
			"--param", "rate=100", "--param", "reads=0", "--param", "keys=10", "--duration", "3s", "--warmup", "100ms", "--require", "p90<500ms")
		if code != cmdenv.ExitInterrupted || !strings.Contains(s.Stderr.String(), "--resume 1") {
			t.Fatalf("exit code %d after an interrupt:\n%s", code, &s.Stderr)
		}
		code = benchctl(launcher.WithModel(t.Context(), machine), "run", "--resume", "1", "--json")
		if code != cmdenv.ExitDone {
			t.Errorf("exit code %d, although a candidate passes:\n%s", code, &s.Stderr)
		}
	})
	candidates := clitest.SizingOf(t, s).Candidates
	if len(candidates) != len(planted) {
		t.Errorf("%d candidates, want %d", len(candidates), len(planted))
	}
	for _, c := range candidates {
		want := planted[c.Store]
		t.Logf("%s: %s, headroom %s, failover %+v", c.Store, c.Result, headroomOf(c), c.Outages)
		if c.Headroom != nil && *c.Headroom > want.capacity || c.MissedAt != nil && *c.MissedAt < want.capacity {
			t.Errorf("%s has the headroom %s, which excludes its capacity of %v", c.Store, headroomOf(c), want.capacity)
		}
		if c.Result != want.result {
			t.Errorf("%s has the result %q at a capacity of %v", c.Store, c.Result, want.capacity)
		}
		for _, o := range c.Outages {
			if o.Duration < want.outage*8/10 {
				t.Errorf("%s has an outage of %v, want %v", c.Store, o.Duration, want.outage)
			}
		}
		if c.Survives == nil || *c.Survives != 1 {
			t.Errorf("%s survives %v failed nodes, want 1", c.Store, c.Survives)
		}
	}
	s.Expect("select count(*) >= 4 from faults f join runs r on r.id = f.run_id where r.state = 'complete'", "1")
	s.Expect("select count(*) from phases p where name like '%failover' and exists (select 1 from phases q where q.run_id = p.run_id and q.started_ns > p.started_ns)", "0")
}

// briefSizing has the flags of a light and short sizing experiment.
const briefSizing = " --store etcd --threads 8 --param rate=40 --param keys=10 --duration 500ms --warmup 100ms --repeat 2 --require max<1min"

func TestSizingOmitsWhatLacksConsent(t *testing.T) {
	t.Parallel()
	e := clitest.StartUsersEtcd(t, 1, 1<<30)
	for flags, phases := range map[string]string{
		"":                 "load",
		"--allow overload": "load load_2x load_4x",
	} {
		args := strings.Fields("suite run sizing latency-at-rate" + briefSizing + " " + flags + " --endpoints " + e.Members[0])
		s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), args...)
		s.Ends("sizing "+flags, cmdenv.ExitDone, cmdenv.ExitThreshold)
		s.Expect("select group_concat(name, ' ' order by phase) from phases where run_id = 1 and warmup = 0", phases)
		s.Expect("select count(*) from faults", "0")
		text := s.Stdout.String()
		if !strings.Contains(text, "failover was omitted") || strings.Contains(text, "not allowed overload") != (flags == "") {
			t.Errorf("the result does not say what was omitted:\n%s", text)
		}
	}
}
