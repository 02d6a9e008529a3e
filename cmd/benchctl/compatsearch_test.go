package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// searchSummary holds the members of a summary that scripts read.
type searchSummary struct {
	Workload, Headline, Command string
	RepeatsNeeded               int `json:"repeats_needed"`
	Invalid                     []struct{ Code, Phase string }
	Caveat                      struct{ Code string }
}

// The expected values are those that 0.6.0 printed for the sizing in its archive.
func TestCompatJSONOfASizing(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := historyShell(t)
	orFatal(t, os.Rename(releaseArchive(t, "c8679020"), filepath.Join(s.dir, defaultArchive)))
	type comparison struct {
		Workloads []struct{ Summary searchSummary }
		Verdict   struct{ Headline string }
	}
	var own comparison
	orFatal(t, json.Unmarshal([]byte(s.must(t, "benchctl report experiment:1 --json")), &own))
	got := own.Workloads[0].Summary
	if len(got.Invalid) != 1 || got.Invalid[0].Code != "background-load" || got.Invalid[0].Phase != "load_failover" ||
		got.Caveat.Code != "fsync-slower" || got.RepeatsNeeded != 6 || !strings.HasSuffix(got.Command, "--repeat 6") {
		t.Errorf("the summary is %+v", got)
	}
	if !strings.HasPrefix(own.Verdict.Headline, got.Headline) {
		t.Errorf("the summary says %q, and the verdict %q", got.Headline, own.Verdict.Headline)
	}

	var all struct{ Compared comparison }
	orFatal(t, json.Unmarshal([]byte(s.must(t, "benchctl compare --by nodes --json")), &all))
	if !slices.ContainsFunc(all.Compared.Workloads, func(l struct{ Summary searchSummary }) bool { return l.Summary.Workload == got.Workload }) {
		t.Errorf("compare omits %s among other runs", got.Workload)
	}
	var history struct{ Series []struct{ Workload string } }
	orFatal(t, json.Unmarshal([]byte(s.must(t, "benchctl history --json")), &history))
	if !slices.ContainsFunc(history.Series, func(s struct{ Workload string }) bool { return strings.HasPrefix(got.Workload, s.Workload) }) {
		t.Errorf("history omits %s among other runs: %v", got.Workload, history.Series)
	}
}
