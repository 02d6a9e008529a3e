package runs_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestMisbehavingPluginFailsOnlyItsRun runs one experiment with a different plugin bug in
// each run.
func TestMisbehavingPluginFailsOnlyItsRun(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	faults := map[string]string{ // the archived outcome of each run, with * as a wildcard
		"not":      "",
		"prepare":  "plugin misbehaving exited*prepare*(exit status 4)",
		"exit":     "plugin misbehaving exited*the run*(exit status 3)",
		"leave":    "plugin misbehaving exited*the run*(exit status 5)",
		"flood":    "plugin misbehaving was killed*log*16 MiB",
		"index":    "plugin misbehaving*protocol: PhaseStarted*phase 99*0 of 4 phases*",
		"total":    "plugin misbehaving*protocol: Finished*samples*",
		"warnings": "plugin misbehaving*protocol: Finished*20000 warnings* 5000:*",
	}
	dir := t.TempDir()
	file := "name: faults\nstores: misbehaving\nthreads: 1\nrepeat: 1\nsetups:\n"
	for how := range faults {
		file += fmt.Sprintf("  - {name: %s, nodes: 1, options: {misbehaving.how: %s}}\n", how, how)
	}
	file += "workloads: [{workload: create-set-delete, params: {duration: 20ms, warmup: 20ms}}]\n"
	if err := os.WriteFile(filepath.Join(dir, "faults.yaml"), []byte(file), 0o600); err != nil {
		t.Fatal(err)
	}
	s := clitest.StartIn(t, dir, nil, filepath.Join(dir, "a.db"), "run", "faults.yaml")
	if code := s.Wait(); code != cmdenv.ExitPlugin {
		t.Errorf("exit code %d, want %d:\n%s", code, cmdenv.ExitPlugin, s.Stderr.String())
	}
	for how, want := range faults {
		run := " from runs where setup ->> '$.options.how' = '" + how + "'"
		if want == "" {
			s.Expect("select state"+run, "complete")
			continue
		}
		s.Expect("select state, iif(error glob '"+want+"', 'as expected', error)"+run, "failed,as expected")
		if how == "total" || how == "warnings" { // the valid data is kept
			s.Expect("select count(*) > 0 from summaries where ops > 0 and run_id = (select id"+run+")", "1")
		}
	}
	s.Verify()
	s.NoneLeft()
}

// The misbehaving plugin serves only the service Driver.
func TestAPluginWithoutPairingIsComparedUnpaired(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	const compare = "run create-set-delete --store memory,misbehaving --nodes 1 --threads 1 --duration 20ms --warmup 20ms --budget 1s"
	const cause = "plugin misbehaving does not support paired runs"
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), strings.Fields(compare)...)
	if s.Wait() != cmdenv.ExitDone {
		t.Fatal(s.Stderr.String())
	}
	clitest.ExpectMentions(t, strings.Join(strings.Fields(s.Stderr.String()), " "), "unpaired, because "+cause)
	s.Expect("select count(distinct store), min(state = 'complete') from runs", "2,1")

	s = clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), strings.Fields(compare+" --paired")...)
	if code := s.Wait(); code != cmdenv.ExitUsage {
		t.Errorf("with --paired: exit code %d, want %d", code, cmdenv.ExitUsage)
	}
	clitest.ExpectMentions(t, s.Stderr.String(), "cannot run paired: "+cause)
}
