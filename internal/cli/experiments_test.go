package cli

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/cli/reportcmd"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestExperimentStates(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	dir := t.TempDir()
	s := shell{dir, append(os.Environ(), "BENCHCTL_ARCHIVE=benchctl.db", "TMPDIR="+dir)}
	want := []string{"complete", "failed", "interrupted", "unknown"}
	for range want {
		s.must(t, "benchctl run --store memory --nodes 1 --threads 1,2 --duration 20ms --warmup 20ms")
	}
	s.change(t, `update runs set state = 'failed', error = 'no quorum' where id = 3;
		update runs set state = 'interrupted' where id = 6;
		update experiments set plan = '{"version": 999}' where id = 4`)
	var list results.Listing
	if err := json.Unmarshal([]byte(s.must(t, "benchctl experiments --json")), &list); err != nil || len(list.Experiments) != len(want) {
		t.Fatalf("%+v, %v", list, err)
	}
	for i, e := range list.Experiments {
		if hasError := want[i] == "failed" || want[i] == "unknown"; e.State != want[i] || (e.Error != "") != hasError {
			t.Errorf("want %s: %+v", want[i], e)
		}
	}
}

func TestExperimentTableFitsTheTerminal(t *testing.T) {
	const width = 80
	var out strings.Builder
	err := reportcmd.ExperimentTable([]results.Listed{{
		ID: 1234, Kind: "gate", Name: "nightly", State: "interrupted", Runs: 11, Complete: 10, Planned: 90,
		Workloads: []string{"create-set-delete"}, Stores: strings.Fields("a b c d e f g"), Nodes: []int{1, 3}, Threads: []int{1, 2, 4, 8, 16},
		Findings: []results.ListedFinding{{Headline: strings.Repeat("word ", 40)}},
	}}, width, strings.Clone).Write(&out)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(out.String(), "\n") {
		if len([]rune(line)) > width {
			t.Errorf("too wide: %s", line)
		}
	}
	for _, fact := range []string{"10/90", "gate nightly", "3 more", "1 to 16 threads"} {
		if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), fact) {
			t.Errorf("%q is missing:\n%s", fact, &out)
		}
	}
}
