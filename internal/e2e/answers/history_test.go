package answers_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// awkward is a label that a shell, a selection and Markdown would each misread.
const awkward = "it's \"$(touch oops)\" `id` <b>*a*</b> | 1..2,(x) \\"

// pasteComparison runs a change's command, which must confirm its first effect.
func pasteComparison(t *testing.T, s clitest.Shell, c *jsondoc.Change, before, after int) {
	t.Helper()
	var document struct {
		Differences []struct {
			Sides  []struct{ Runs int }
			Tables []struct {
				Metric string
				Rows   []struct{ Cells []struct{ Outcome string } }
			}
		}
	}
	out := s.Must(t, c.Command+" --json")
	if err := json.Unmarshal([]byte(out), &document); err != nil || len(document.Differences) != 1 {
		t.Fatalf("%s: %v\n%s", c.Command, err, out)
	}
	d, differs := document.Differences[0], false
	for _, table := range d.Tables {
		differs = differs || table.Metric == c.Effects[0].Name && table.Rows[0].Cells[1].Outcome == string(finding.Differs)
	}
	if !differs || d.Sides[0].Runs != before || d.Sides[1].Runs != after {
		t.Errorf("%s compares %+v", c.Command, d)
	}
	if c.Effects[0].Name == "p99" {
		conclusion := strings.Split(s.Must(t, c.Command), "\n\n")[2] // after the heading and what differs
		if !strings.Contains(conclusion, "p99") {
			t.Errorf("the conclusion of %s omits the changed metric:\n%s", c.Command, conclusion)
		}
	}
	if _, err := os.Stat(filepath.Join(s.Dir, "oops")); err == nil {
		t.Errorf("the shell executed a label: %s", c.Command)
	}
}

func TestHistoryOfImportedResults(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	s := clitest.HistoryShell(t)
	const archive = "--archive 'my nights.db'"
	importNights(t, s, archive, []string{"store_version", "label.build", "label.note"}, func(night int) []string {
		return []string{fmt.Sprint("3.5.", 15+night/12), fmt.Sprint(awkward, night), fmt.Sprint(awkward, night/9)}
	})
	for _, selection := range []string{"", "threads:1,10 last:38", "'threads:1 OR threads:10'"} {
		c := onlyChange(t, s, selection+" "+archive)
		if e := c.Events[0]; e.From != "3.5.15" || e.To != "3.5.16" || c.Time.Day() != 13 || !c.Regression || len(c.Effects[0].Series) != 2 {
			t.Errorf("%q: %+v", selection, c)
		}
		pasteComparison(t, s, c, 12-strings.Count(selection, "last"), 8)
	}
	for arguments, want := range map[string]int{
		"--fail-on 'p99>+20%'":                  cmdenv.ExitThreshold,
		"--fail-on 'p99>+20%' --margin 90%":     cmdenv.ExitThreshold,
		"--fail-on 'p99>+20%' --json":           cmdenv.ExitThreshold,
		"--fail-on 'p99>+80%'":                  cmdenv.ExitDone,
		"--fail-on 'p99>+20%' since:2026-11-08": cmdenv.ExitThreshold,
		"--fail-on 'p99>+20%' last:16":          cmdenv.ExitDone,
		"--fail-on 'p99>+20%' last:14":          cmdenv.ExitFailed,
		"--fail-on 'p99>+20%' store:nats":       cmdenv.ExitFailed,
		"--fail-on 'p50>+20%'":                  cmdenv.ExitFailed,
		"--fail-on p99":                         cmdenv.ExitUsage,
		"--margin none":                         cmdenv.ExitUsage,
		"--json --format markdown":              cmdenv.ExitUsage,
		"last:4":                                cmdenv.ExitDone,
	} {
		if stdout, stderr, code, err := s.Run("TZ=UTC benchctl history " + archive + " " + arguments); err != nil || code != want {
			t.Errorf("%s exits with %d, want %d: %v\n%s%s", arguments, code, want, err, stdout, stderr)
		}
	}
}

func TestHistoryReportsAChangeOfWorkloadWithoutComparing(t *testing.T) {
	t.Parallel()
	s := clitest.HistoryShell(t)
	importNights(t, s, "", []string{"workload", "workload_version"}, func(night int) []string {
		return []string{"create-set-delete", strconv.Itoa(1 + night/12)}
	})
	c := onlyChange(t, s, "")
	if !c.Conditions || c.Regression || c.Comparable {
		t.Errorf("%+v", c)
	}
	if out := s.Must(t, c.Command); !strings.Contains(out, "create-set-delete@1") || !strings.Contains(out, "create-set-delete@2") {
		t.Errorf("%s:\n%s", c.Command, out)
	}
}

func TestHistoryOfMeasuredRuns(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := clitest.HistoryShell(t)
	for night := range 12 {
		s.Must(t, "benchctl run read-write --param keys=10 --store memory --nodes 1 --threads 1,2 --duration 100ms --warmup 20ms --label "+
			escape.Shell(fmt.Sprint("build=", strings.ReplaceAll(awkward, ",", ""), night)))
	}
	// The measured values and their warnings depend on the machine's load, so they are replaced.
	s.Change(t, `update runs set warnings = '[]', warning_details = null, client_cpu_seconds = 0, client_stalls = 0;
		update phases set foreign_cpu_seconds = 0`)
	s.Change(t, `update summaries set seconds = ops / 1000.0, throughput = 1000, throughput_per_thread = 1000.0 / (select threads from runs where id = run_id),
		p50_ns = iif(run_id > 12, 27000, 17000) + run_id * 37 % 101, p90_ns = 30001, p95_ns = 30001, p99_ns = 30001, p999_ns = 30001, max_ns = 30001 where ops > 0`)
	c := onlyChange(t, s, "")
	if len(c.Events) != 1 || c.Events[0].Key != "label.build" || !strings.HasSuffix(c.Events[0].To, "6") {
		t.Errorf("%+v", c)
	}
	pasteComparison(t, s, c, 6, 6)
}
