package main

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// sizeLimited starts the suite sizing at 100 writes a second, on two stores with known capacities.
func sizeLimited(t *testing.T, archive, small, large string) *started {
	return start(t, archive, "suite", "run", "sizing", "latency-at-rate", "--store", "small,large", "--nodes", "3", "--json",
		"--option", "small.capacity="+small, "--option", "large.capacity="+large, "--option", "small.outage=1s", "--option", "large.outage=2s",
		"--param", "rate=100", "--param", "reads=0", "--param", "keys=10", "--duration", "3s", "--warmup", "100ms", "--require", "p90<500ms")
}

func sizingOf(t *testing.T, s *started) *comparison.Sizing {
	t.Helper()
	var document struct{ Verdict comparison.FinalVerdict }
	err := json.Unmarshal(s.stdout.Bytes(), &document)
	if err != nil || document.Verdict.Sizing == nil {
		t.Fatalf("no sizing in the output (%v):\n%s\n%s", err, &s.stdout, &s.stderr)
	}
	return document.Verdict.Sizing
}

func interruptAfterOneRun(t *testing.T, s *started) {
	t.Helper()
	eventually(t, "a complete run", func() bool { return s.is("(select count(*) from runs where state = 'complete') > 0") })
	orFatal(t, s.cmd.Process.Signal(syscall.SIGINT))
	if s.wait() != exitInterrupted || !strings.Contains(s.stderr.String(), "--resume 1") {
		t.Fatalf("exit code %d after an interrupt:\n%s", s.cmd.ProcessState.ExitCode(), &s.stderr)
	}
}

// Other tests may saturate the machine, which leaves a true miss not judged. So a miss is checked only
// as the absence of a pass.
func TestSizingFindsPlantedLimits(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := filepath.Join(t.TempDir(), "a.db")
	first := sizeLimited(t, archive, "65", "270")
	interruptAfterOneRun(t, first)
	s := start(t, archive, "run", "--resume", "1", "--json")
	code := s.wait()
	passed := false
	for _, c := range sizingOf(t, s).Candidates {
		planted := map[string]struct {
			capacity float64
			outage   time.Duration
		}{"small": {0.65, time.Second}, "large": {2.7, 2 * time.Second}}[c.Store]
		t.Logf("%s: %s, headroom %s, failover %s", c.Store, c.Result, c.FormatHeadroom(), c.FormatOutages())
		passed = passed || c.Result == comparison.StepPass
		if c.Headroom != nil && *c.Headroom > planted.capacity || c.MissedAt != nil && *c.MissedAt < planted.capacity {
			t.Errorf("%s has the headroom %s, which excludes its capacity of %v", c.Store, c.FormatHeadroom(), planted.capacity)
		}
		if c.Result == comparison.StepPass && planted.capacity < 1 || c.Result == comparison.StepFail && planted.capacity > 1 {
			t.Errorf("%s has the result %q at a capacity of %v", c.Store, c.Result, planted.capacity)
		}
		for _, o := range c.Outages {
			if o.Duration < planted.outage*8/10 {
				t.Errorf("%s has an outage of %v, want %v", c.Store, o.Duration, planted.outage)
			}
		}
		if c.Survives == nil || *c.Survives != 1 {
			t.Errorf("%s survives %v failed nodes, want 1", c.Store, c.Survives)
		}
	}
	if passed != (code == 0) {
		t.Errorf("exit code %d, and a candidate passed: %v\n%s", code, passed, &s.stderr)
	}
	s.expect("select count(*) >= 4 from faults f join runs r on r.id = f.run_id where r.state = 'complete'", "1")
	s.expect("select count(*) from phases p where name like '%failover' and exists (select 1 from phases q where q.run_id = p.run_id and q.started_ns > p.started_ns)", "0")
}

// briefSizing has the flags of a light and short sizing experiment.
const briefSizing = " --store etcd --threads 8 --param rate=40 --param keys=10 --duration 500ms --warmup 100ms --repeat 2 --require max<1m"

func TestSizingOnRemoteHosts(t *testing.T) {
	t.Parallel()
	_, servers := machines(t, 0)
	// The nodes' addresses exist only in the test's network, so the load generator must be there too.
	first := onMachines(t, servers, strings.Fields("suite run sizing latency-at-rate --hosts ssh:n4"+briefSizing)...)
	interruptAfterOneRun(t, first)
	s := startIn(t, "", []string{"PATH=" + servers[0].Path}, first.archive, "run", "--resume", "1")
	s.ends("the resume", exitDone, exitThreshold) // other tests may invalidate a step
	t.Logf("%s", &s.stdout)
	s.expect("select count(*), min(f.action), min(r.setup ->> '$.node_hosts[2]') from runs r join faults f on f.run_id = r.id where state = 'complete'", "2,kill,ssh:n3")
}

func TestSizingOmitsWhatLacksConsent(t *testing.T) {
	t.Parallel()
	c := startUsersEtcd(t, 1, 1<<30)
	for flags, phases := range map[string]string{
		"":                 "load",
		"--allow overload": "load load_2x load_4x",
	} {
		args := strings.Fields("suite run sizing latency-at-rate" + briefSizing + " " + flags + " --endpoints " + c.members[0])
		s := start(t, filepath.Join(t.TempDir(), "a.db"), args...)
		s.ends("sizing "+flags, exitDone, exitThreshold)
		s.expect("select group_concat(name, ' ' order by phase) from phases where run_id = 1 and warmup = 0", phases)
		s.expect("select count(*) from faults", "0")
		text := s.stdout.String()
		if !strings.Contains(text, "failover was omitted") || strings.Contains(text, "not allowed overload") != (flags == "") {
			t.Errorf("the result does not say what was omitted:\n%s", text)
		}
	}
}
