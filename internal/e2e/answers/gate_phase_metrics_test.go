package answers_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestRecordedMetric follows disk-size from a planted archive through the commands that use metrics.
func TestRecordedMetric(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := clitest.HistoryShell(t)
	importNights(t, s, "", []string{"store_version"}, func(night int) []string { return []string{"3.5." + strconv.Itoa(15+night/12)} })
	// The new version needs 200 MiB instead of 100 MiB.
	s.Change(t, `insert into phase_values (run_id, phase, name, value)
		select run_id, phase, 'disk-size', iif(store_version = '3.5.15', 100, 200) * 1048576 + run_id * 37 % 101 from summaries join runs on runs.id = run_id`)
	expect := func(line string, want int, pattern string) {
		t.Helper()
		stdout, stderr, code, err := s.Run("benchctl " + line)
		if err != nil || code != want || !regexp.MustCompile(pattern).MatchString(stdout+stderr) {
			t.Errorf("%s exits with %d, %v; want %d and %q:\n%s%s", line, code, err, want, pattern, stdout, stderr)
		}
	}
	const sides = "compare store-version:3.5.15 store-version:3.5.16 "
	const compare = sides + "--accept durability,held-by " // the guarantees of imported runs are unknown
	expect("show 1", cmdenv.ExitDone, `disk-size +100 MiB`)
	expect(sides+"--metric disk-size", cmdenv.ExitDone, `100 MiB.*200 MiB`)
	expect("report --require 'disk-size<300MiB'", cmdenv.ExitDone, `200 MiB`)
	expect("report --require 'disk-size<150MiB'", cmdenv.ExitThreshold, `FAIL`)
	for _, command := range []string{compare, "history "} {
		expect(command+"--fail-on 'disk-size>+50%'", cmdenv.ExitThreshold, `disk-size`)
		expect(command+"--fail-on 'disk-size>+150%'", cmdenv.ExitDone, ``)
	}
	expect("plot sweep --metric disk-size --over threads -o sweep.svg", cmdenv.ExitDone, ``)
	if svg, err := os.ReadFile(filepath.Join(s.Dir, "sweep.svg")); err != nil || !strings.Contains(string(svg), "Size on disk") || !strings.Contains(string(svg), "MiB") {
		t.Errorf("the chart does not show disk-size: %v", err)
	}

	// The series with one thread must not carry a gate or a target on its own.
	for _, runs := range []string{"select max(id) from runs where threads = 10", "select id from runs where threads = 10"} {
		s.Change(t, "delete from phase_values where run_id in ("+runs+")")
		expect(compare+"--fail-on 'disk-size>+150%'", cmdenv.ExitFailed, `(?i)not judged`)
		expect("history --fail-on 'disk-size>+150%'", cmdenv.ExitFailed, `(?i)not judged`)
		expect("report --require 'disk-size<300MiB'", cmdenv.ExitThreshold, `NOT JUDGED`)
	}
	expect(compare+"--fail-on 'p99>+150%'", cmdenv.ExitDone, ``)
	expect("history --metric disk-size", cmdenv.ExitDone, ``)
}

// A gate judges node-cpu only if it is named, and never passes without it.
func TestNodeCPUInGates(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := clitest.HistoryShell(t)
	importNights(t, s, "", []string{"store_version"}, func(night int) []string { return []string{"3.5." + strconv.Itoa(15+night/12)} })
	s.Change(t, `insert into phase_values (run_id, phase, name, value)
		select run_id, phase, 'node-cpu', iif(store_version = '3.5.15', 1e5, 2e5) + run_id * 37 % 101 from summaries join runs on runs.id = run_id`)
	expect := func(threshold string, want int) {
		t.Helper()
		for _, command := range []string{"compare store-version:3.5.15 store-version:3.5.16 --accept durability,held-by", "history"} {
			stdout, stderr, code, err := s.Run("benchctl " + command + " --fail-on '" + threshold + "'")
			if err != nil || code != want || strings.Contains(stdout+stderr, "busiest") && !strings.HasPrefix(threshold, "node-cpu") {
				t.Errorf("%s with %s exits with %d, %v; want %d:\n%s%s", command, threshold, code, err, want, stdout, stderr)
			}
		}
	}
	expect("node-cpu>+50%", cmdenv.ExitThreshold)
	expect("node-cpu>+150%", cmdenv.ExitDone)
	expect("p99>+150%", cmdenv.ExitDone)
	s.Change(t, "delete from phase_values where run_id in (select id from runs where threads = 10)")
	expect("node-cpu>+150%", cmdenv.ExitFailed)
}

// TestAnomaliesInHistory plants metrics that are exactly zero until a new version arrives.
func TestAnomaliesInHistory(t *testing.T) {
	t.Parallel()
	s := clitest.HistoryShell(t)
	importNights(t, s, "", []string{"store_version"}, func(night int) []string { return []string{"3.5." + strconv.Itoa(15+night/12)} })
	for threshold, value := range map[string]string{"lost-leases>+5pp": "1", "stale-reads>+1pp": "0.1 + run_id * 37 % 101 / 1e4", "staleness>+50%": "1e8 + run_id * 37 % 101 * 1e4"} {
		name, _, _ := strings.Cut(threshold, ">")
		s.Change(t, `insert into phase_values (run_id, phase, name, value)
			select run_id, phase, '`+name+`', iif(store_version = '3.5.15', 0, `+value+`) from summaries join runs on runs.id = run_id`)
		for selected, want := range map[string]int{"": cmdenv.ExitThreshold, "store-version:3.5.15": cmdenv.ExitDone} {
			stdout, stderr, code, err := s.Run("benchctl history " + selected + " --fail-on '" + threshold + "'")
			t.Log(stdout, stderr)
			if err != nil || code != want || strings.Contains(stdout, "NaN") || strings.Contains(stdout, "Inf") {
				t.Errorf("%s on %q exits with %d, %v; want %d", threshold, selected, code, err, want)
			}
		}
	}
}
