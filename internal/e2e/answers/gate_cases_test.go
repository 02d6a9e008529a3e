package answers_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const healthyRate, slowRate = 4000, 800

// gateCase is a baseline, a newer build, and what else the candidate's side holds.
type gateCase struct {
	sides     string
	candidate buildColumns // puts a run on the candidate's side
	differs   string       // a column
	holds     string
	rate      int
}

var changedColumns = buildColumns{"nothing": "", "store_version": "1.1", "label.build": "b", "param.size": "1000", "cpu": "Baker", "filesystem": "xfs"}

func (c gateCase) check(t *testing.T) {
	b := newGatedBuilds(t)
	build := c.candidate.with(buildColumns{c.differs: changedColumns[c.differs]})
	tryOut := build.with(buildColumns{"threads": "3"})
	switch hasOld := c.holds == "the baseline's runs"; {
	case c.sides == "--baseline" && hasOld:
		b.measure(b.Archive, healthyRate, 6, nil)
		b.backUp()
	case c.sides == "--baseline":
		b.measure(b.Baseline, healthyRate, 6, nil)
	case hasOld:
		b.measure(b.Archive, healthyRate, 6, nil, c.candidate)
	default:
		b.measure(b.Archive, healthyRate, 6, nil)
	}
	if c.holds == "an earlier try-out" {
		b.measure(b.Archive, slowRate, 1, tryOut)
	}
	b.measure(b.Archive, c.rate, 6, build)
	switch c.holds {
	case "a later try-out":
		b.measure(b.Archive, healthyRate, 1, tryOut)
	case "a new benchmark":
		b.measure(b.Archive, slowRate, 6, build.with(buildColumns{"workload": "other"}))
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
	for sides, candidate := range map[string]buildColumns{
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
		differs       buildColumns
		threads       string
	}
	next, later := buildColumns{"store_version": "1.1", "label.build": "b"}, buildColumns{"store_version": "1.2", "label.build": "c"}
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
		"other workload version":   {[]experiment{{slowRate, 6, buildColumns{"workload_version": "2"}, "16 64"}}, cmdenv.ExitFailed, "workload-version (2"},
		"other name for the store": {[]experiment{{slowRate, 6, buildColumns{"store": "alpha/new"}, "16 64"}}, cmdenv.ExitFailed, "alpha/new"},
		"added store":              {[]experiment{{healthyRate, 6, next, "16 64"}, {slowRate, 6, buildColumns{"store": "beta"}, "16"}}, cmdenv.ExitDone, "beta"},
		"added operation":          {[]experiment{{healthyRate, 6, next, "16 64"}, {slowRate, 6, later.with(buildColumns{"op": "get"}), "16"}}, cmdenv.ExitDone, "get of"},
		"a later other operation":  {[]experiment{{slowRate, 6, next, "16"}, {healthyRate, 6, buildColumns{"op": "get"}, "16"}}, cmdenv.ExitThreshold, "1.1"},
	} {
		t.Run(name, func(t *testing.T) {
			b := newGatedBuilds(t)
			before := []experiment{{slowRate, 6, buildColumns{"store_version": "0.9"}, "16 64"}, {healthyRate, 6, nil, "16 64"}, {slowRate, 1, nil, "3"}}
			for i, e := range slices.Concat(before, c.since) {
				if i == len(before) {
					b.backUp()
				}
				var setups []buildColumns
				for threads := range strings.FieldsSeq(e.threads) {
					setups = append(setups, e.differs.with(buildColumns{"threads": threads}))
				}
				b.measure(b.Archive, e.rate, e.repeats, setups...)
			}
			clitest.ExpectMentions(t, strings.Join(strings.Fields(b.expectGate("--baseline", c.want)), " "), c.mentions)
		})
	}
}
