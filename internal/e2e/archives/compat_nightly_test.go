package archives_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// This file continues the nightly jobs in internal/cli/testdata/nights.

// shortNight holds the flags that record.sh adds to each job.
const shortNight = " --nodes 1 --threads 2 --repeat 1 --param warmup=20ms --param duration=100ms"

// nightsWithSet lists the releases in which every job measures the operation set.
var nightsWithSet = []string{"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0"}

// removedSuites holds the suite of each release's second job, if that version has been removed.
var removedSuites = map[string]string{"0.6.0": "compare-stores@1", "0.7.0": "compare-stores@2", "0.8.0": "compare-stores@3", "0.9.0": "compare-stores@4"}

// nightlyJobs returns the commands of each release.
func nightlyJobs(t *testing.T) map[string][]string {
	t.Helper()
	text, err := os.ReadFile(testenv.Fixture("nights/jobs.txt"))
	testenv.Must(t, err)
	jobs := map[string][]string{}
	for line := range strings.Lines(string(text)) {
		release, job, _ := strings.Cut(strings.TrimSpace(line), " ")
		jobs[release] = append(jobs[release], "benchctl "+job+shortNight)
	}
	return jobs
}

// slowDown makes the experiments after the given one 1,000 times slower, except for their baseline.
func slowDown(t *testing.T, s clitest.Shell, after int) {
	t.Helper()
	s.Change(t, fmt.Sprintf(`update summaries set seconds = seconds * 1000, throughput = throughput / 1000, throughput_per_thread = throughput_per_thread / 1000
		where run_id in (select id from runs where experiment > %d and labels not like '%%baseline%%')`, after))
}

func TestTheNightlyJobsOfEveryReleaseAreJudged(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	all := nightlyJobs(t)
	for _, release := range slices.Sorted(maps.Keys(all)) {
		if removedSuites[release] != "" {
			continue // see TestAHistoryContinuesAcrossARemovedSuite
		}
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			s := clitest.NightsShell(t, release)
			jobs := all[release]
			const versions = `benchctl sql "select distinct workload, workload_version, labels ->> 'suite' from runs order by 1, 2, 3"`
			before := s.Must(t, versions)
			for _, job := range jobs {
				s.Must(t, job+" --label build=9")
			}
			if after := s.Must(t, versions); after != before {
				t.Errorf("the jobs ran\n%s\nand now also\n%s", before, after)
			}
			s.Must(t, "benchctl archive prune --older-than 7d && benchctl archive verify")
			s.SteadyNights(t, len(jobs))
			selections := []string{"", "store:etcd nodes:1"}
			if slices.Contains(nightsWithSet, release) {
				selections = append(selections, "op:set")
			}
			for _, selection := range selections {
				for _, series := range s.ExpectGate(t, selection, verdict.Pass).Series {
					if series.Results != 9 {
						t.Errorf("history %s: %s has %d results, want 9", selection, series.Name, series.Results)
					}
				}
			}
			slowDown(t, s, 8*len(jobs))
			for _, selection := range selections {
				s.ExpectGate(t, selection, verdict.Regression)
			}
		})
	}
}

func TestAGateNeedsANewReferenceWhenItsBaselineIsUpgraded(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const job = "label.setup:baseline,candidate"
	s := clitest.NightsShell(t, "0.14.0")
	s.SteadyNights(t, 2)
	s.ExpectGate(t, job, verdict.Pass)
	s.Change(t, `update runs set store_version = 'etcd 3.7.99' where store = 'etcd' and experiment > 14`)
	h := s.ExpectGate(t, job, verdict.NotJudged)
	clitest.ExpectMentions(t, strings.Join(h.Verdict.Obstacles, "\n"), "with this baseline: 1 of 8")
}

func TestAHistoryContinuesAcrossARemovedSuite(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for release, removed := range removedSuites {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			s := clitest.NightsShell(t, release)
			jobs := nightlyJobs(t)[release]
			s.Must(t, jobs[0]+" --label build=9")
			clitest.ExpectMentions(t, s.Must(t, jobs[1]+" --label build=9 2>&1"), removed, "benchctl history")
			s.Must(t, "benchctl archive prune --older-than 7d && benchctl archive verify")
			s.SteadyNights(t, len(jobs))

			// The gate needs a new reference, unless both versions measure the same with the job's flags.
			want := verdict.NotJudged
			if removed == "compare-stores@3" {
				want = verdict.Pass
			}
			h := s.ExpectGate(t, "", want)
			said := strings.Join(slices.Concat(h.Verdict.Obstacles, h.Verdict.Notes), "\n")
			if strings.Contains(said, removed) != (want == verdict.NotJudged) || strings.Contains(said, "run "+removed) {
				t.Errorf("the gate must name the removed suite if it is an obstacle, and never advise it: %s", said)
			}
			for _, series := range s.ExpectGate(t, "until:2020-01-08", verdict.Pass).Series {
				if series.Results != 8 {
					t.Errorf("%s has %d earlier results, want 8", series.Name, series.Results)
				}
			}
			continues := slices.ContainsFunc(h.Series, func(series *jsondoc.HistorySeries) bool {
				return series.Workload == "put-then-get" && series.Results == 9
			})
			if sameWorkload := release != "0.6.0"; continues != sameWorkload {
				t.Errorf("a series of the suite has all nine nights: %t, want %t", continues, sameWorkload)
			}

			// The other job is judged as before.
			const otherJob = "label.setup:baseline,candidate"
			s.ExpectGate(t, otherJob, verdict.Pass)
			slowDown(t, s, 8*len(jobs))
			s.ExpectGate(t, otherJob, verdict.Regression)
		})
	}
}

// In this archive, experiment 18 is the first night of compare-stores@2. The odd experiments are another job.
func TestAGateDoesNotPassOnTheNightsBeforeANewVersion(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	s := clitest.NightsShell(t, "0.6.0+0.7.0")
	s.SteadyNights(t, 2)
	for _, selection := range []string{"", "store:raftembed", "op:set", "workload:read-write", "label.suite:compare-stores@1", "label.form:quick nodes:1",
		"op:set NOT experiment:1", "op:set NOT label.build:none", "op:set since:2020-01-01"} {
		h := s.ExpectGate(t, selection, verdict.NotJudged)
		obstacles := strings.Join(h.Verdict.Obstacles, "\n")
		clitest.ExpectMentions(t, obstacles, "experiment 18", "compare-stores@1")
		if strings.Contains(obstacles, "suite run") || h.RetireCommand == "" {
			t.Errorf("history %s must advise retiring the series, and not the removed suite: %s", selection, obstacles)
		}
	}
	for _, selection := range []string{"label.setup:baseline,candidate", "op:set until:2020-01-08", "experiment:1..16", "label.build:1,2,3,4,5,6,7,8"} {
		s.ExpectGate(t, selection, verdict.Pass)
	}
	s.Must(t, "benchctl history accept --retire --reason 'the suite has moved on'")
	s.ExpectGate(t, "", verdict.NotJudged) // the new version has only one result
	s.ExpectGate(t, "label.setup:baseline,candidate", verdict.Pass)
	s.ExpectGate(t, "label.suite:compare-stores@1", verdict.NotJudged)
}
