package cli

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// columns holds the values in which imported rows differ from those of the baseline.
type columns map[string]string

func (c columns) with(more columns) columns {
	all := columns{}
	maps.Copy(all, c)
	maps.Copy(all, more)
	return all
}

// gatedBuilds imports an experiment a day.
type gatedBuilds struct {
	t                 *testing.T
	archive, baseline string
	days              int
}

func newGatedBuilds(t *testing.T) *gatedBuilds {
	dir := t.TempDir()
	return &gatedBuilds{t: t, archive: filepath.Join(dir, "new.db"), baseline: filepath.Join(dir, "release.db")}
}

const healthyRate, slowRate = 4000, 800

func (b *gatedBuilds) measure(file string, rate, repeats int, setups ...columns) {
	b.days++
	usual := columns{
		"store": "alpha", "store_version": "1.0", "nodes": "3", "threads": "16", "workload": "put-then-get", "workload_version": "1", "op": "put",
		"label.build": "a", "label.role": "old", "param.size": "100", "cpu": "Able", "cores": "2", "filesystem": "ext4",
	}
	names := slices.Sorted(maps.Keys(usual))
	rows := strings.Join(names, ",") + ",ops,throughput,started_at\n"
	for repeat := range repeats {
		for _, setup := range setups {
			values := usual.with(setup)
			for _, name := range names {
				rows += values[name] + ","
			}
			rows += fmt.Sprintf("100000,%d,2026-03-%02dT10:0%d:00Z\n", rate+7*repeat+b.days, b.days, repeat)
		}
	}
	testenv.Must(b.t, os.WriteFile(file+".csv", []byte(rows), 0o600))
	expectExit(b.t, cmdenv.ExitDone, file, "import", file+".csv")
}

func (b *gatedBuilds) backUp() {
	expectExit(b.t, cmdenv.ExitDone, b.archive, "archive", "backup", b.baseline)
}

func (b *gatedBuilds) expectGate(sides string, want int) string {
	b.t.Helper()
	args := strings.Fields("compare --accept durability,held-by,reads --fail-on throughput<-10% " + sides)
	if sides == "--baseline" {
		args = append(args, b.baseline)
	}
	return expectExit(b.t, want, b.archive, args...)
}

// gateCase is a baseline, a newer build, and what else the candidate's side holds.
type gateCase struct {
	sides     string
	candidate columns // puts a run on the candidate's side
	differs   string  // a column
	holds     string
	rate      int
}

var changedColumns = columns{"nothing": "", "store_version": "1.1", "label.build": "b", "param.size": "1000", "cpu": "Baker", "filesystem": "xfs"}

func (c gateCase) check(t *testing.T) {
	b := newGatedBuilds(t)
	build := c.candidate.with(columns{c.differs: changedColumns[c.differs]})
	tryOut := build.with(columns{"threads": "3"})
	switch hasOld := c.holds == "the baseline's runs"; {
	case c.sides == "--baseline" && hasOld:
		b.measure(b.archive, healthyRate, 6, nil)
		b.backUp()
	case c.sides == "--baseline":
		b.measure(b.baseline, healthyRate, 6, nil)
	case hasOld:
		b.measure(b.archive, healthyRate, 6, nil, c.candidate)
	default:
		b.measure(b.archive, healthyRate, 6, nil)
	}
	if c.holds == "an earlier try-out" {
		b.measure(b.archive, slowRate, 1, tryOut)
	}
	b.measure(b.archive, c.rate, 6, build)
	switch c.holds {
	case "a later try-out":
		b.measure(b.archive, healthyRate, 1, tryOut)
	case "a new benchmark":
		b.measure(b.archive, slowRate, 6, build.with(columns{"workload": "other"}))
	}
	b.expectGate(c.sides, c.exitCode())
}

func (c gateCase) exitCode() int {
	// Two stores need not keep their data in the same place.
	otherConditions := c.differs == "param.size" || c.differs == "cpu" || c.differs == "filesystem" && c.candidate["store"] == ""
	switch {
	case otherConditions && c.holds == "the baseline's runs": // otherwise the difference is one between the sides, and gets a warning
		return cmdenv.ExitFailed
	case c.rate == slowRate:
		return cmdenv.ExitThreshold
	case c.holds == "a later try-out": // it is the newest result
		return cmdenv.ExitFailed
	}
	return cmdenv.ExitDone
}

func TestAGateJudgesTheNewestBuild(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for sides, candidate := range map[string]columns{
		"--baseline":                    nil,
		"--by store --vs alpha":         {"store": "beta"},
		"--by label.role --vs old":      {"label.role": "new"},
		"store:alpha store:beta":        {"store": "beta"},
		"label.role:old label.role:new": {"label.role": "new"},
	} {
		for differs := range changedColumns {
			for _, holds := range []string{"nothing", "the baseline's runs", "an earlier try-out", "a later try-out", "a new benchmark"} {
				for name, rate := range map[string]int{"healthy": healthyRate, "slow": slowRate} {
					t.Run(strings.Join([]string{sides, differs, holds, name}, ","), gateCase{sides, candidate, differs, holds, rate}.check)
				}
			}
		}
	}
}

func TestAGateAgainstACopyOfItsArchive(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	type experiment struct {
		rate, repeats int
		differs       columns
		threads       string
	}
	next, later := columns{"store_version": "1.1", "label.build": "b"}, columns{"store_version": "1.2", "label.build": "c"}
	for name, c := range map[string]struct {
		since    []experiment
		want     int
		mentions string
	}{
		"healthy":                  {[]experiment{{healthyRate, 6, next, "16 64"}}, cmdenv.ExitDone, "is 1.1."},
		"as slow as an older one":  {[]experiment{{slowRate, 6, next, "16 64"}}, cmdenv.ExitThreshold, "is 1.0,"},
		"repaired":                 {[]experiment{{slowRate, 6, next, "16 64"}, {healthyRate, 6, later, "16 64"}}, cmdenv.ExitDone, "is 1.2."},
		"partly repaired":          {[]experiment{{slowRate, 6, next, "16 64"}, {healthyRate, 6, later, "16"}}, cmdenv.ExitThreshold, "64 threads, build a / b: put 1.0 / 1.1"},
		"one run repairs nothing":  {[]experiment{{slowRate, 6, next, "16 64"}, {healthyRate, 1, later, "16 64"}}, cmdenv.ExitThreshold, "1.1"},
		"one run":                  {[]experiment{{healthyRate, 1, nil, "16 64"}}, cmdenv.ExitFailed, "too few"},
		"one setup":                {[]experiment{{healthyRate, 6, next, "16"}}, cmdenv.ExitDone, "64 threads"},
		"added value":              {[]experiment{{healthyRate, 6, next, "16 64 128"}}, cmdenv.ExitDone, "128 threads"},
		"replaced value":           {[]experiment{{healthyRate, 6, next, "16 128"}}, cmdenv.ExitFailed, "threads (128"},
		"other workload version":   {[]experiment{{slowRate, 6, columns{"workload_version": "2"}, "16 64"}}, cmdenv.ExitFailed, "workload-version (2"},
		"other name for the store": {[]experiment{{slowRate, 6, columns{"store": "alpha/new"}, "16 64"}}, cmdenv.ExitFailed, "alpha/new"},
		"added store":              {[]experiment{{healthyRate, 6, next, "16 64"}, {slowRate, 6, columns{"store": "beta"}, "16"}}, cmdenv.ExitDone, "beta"},
		"added operation":          {[]experiment{{healthyRate, 6, next, "16 64"}, {slowRate, 6, later.with(columns{"op": "get"}), "16"}}, cmdenv.ExitDone, "get of"},
		"a later other operation":  {[]experiment{{slowRate, 6, next, "16"}, {healthyRate, 6, columns{"op": "get"}, "16"}}, cmdenv.ExitThreshold, "1.1"},
	} {
		t.Run(name, func(t *testing.T) {
			b := newGatedBuilds(t)
			before := []experiment{{slowRate, 6, columns{"store_version": "0.9"}, "16 64"}, {healthyRate, 6, nil, "16 64"}, {slowRate, 1, nil, "3"}}
			for i, e := range slices.Concat(before, c.since) {
				if i == len(before) {
					b.backUp()
				}
				var setups []columns
				for threads := range strings.FieldsSeq(e.threads) {
					setups = append(setups, e.differs.with(columns{"threads": threads}))
				}
				b.measure(b.archive, e.rate, e.repeats, setups...)
			}
			expectMentions(t, strings.Join(strings.Fields(b.expectGate("--baseline", c.want)), " "), c.mentions)
		})
	}
}
