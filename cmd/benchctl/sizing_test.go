package main

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/testenv"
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

// Other tests may saturate the machine, which leaves a true miss not judged. So a miss is checked only
// as the absence of a pass.
func TestSizingFindsPlantedLimits(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := filepath.Join(t.TempDir(), "a.db")
	first := sizeLimited(t, archive, "65", "270")
	eventually(t, "a complete run", func() bool { return first.is("(select count(*) from runs where state = 'complete') > 0") })
	if err := first.cmd.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	if code := first.wait(); code != exitInterrupted || !strings.Contains(first.stderr.String(), "--resume 1") {
		t.Fatalf("exit code %d after an interrupt:\n%s", code, &first.stderr)
	}
	s := start(t, archive, "run", "--resume", "1", "--json")
	code := s.wait()
	passed := false
	for _, c := range sizingOf(t, s).Candidates {
		planted := map[string]struct {
			capacity float64
			outage   time.Duration
		}{"small": {0.65, time.Second}, "large": {2.7, 2 * time.Second}}[c.Store]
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
	s.expect("select count(*) from faults f join runs r on r.id = f.run_id where r.state = 'complete'", "4")
	s.expect("select count(*) from phases p where name like '%failover' and exists (select 1 from phases q where q.run_id = p.run_id and q.started_ns > p.started_ns)", "0")
}
