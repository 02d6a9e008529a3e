package cli

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// This file continues the nightly jobs in testdata/nights.

// shortNight holds the flags that record.sh adds to each job.
const shortNight = " --nodes 1 --threads 2 --repeat 1 --param warmup=20ms --param duration=100ms"

// nightsWithSet lists the releases in which every job measures the operation set.
var nightsWithSet = []string{"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0"}

// removedSuites holds the suite of each release's second job, if that version has been removed.
var removedSuites = map[string]string{"0.6.0": "compare-stores@1", "0.7.0": "compare-stores@2", "0.8.0": "compare-stores@3", "0.9.0": "compare-stores@4"}

// nightlyJobs returns the commands of each release.
func nightlyJobs(t *testing.T) map[string][]string {
	t.Helper()
	text, err := os.ReadFile("testdata/nights/jobs.txt")
	testenv.Must(t, err)
	jobs := map[string][]string{}
	for line := range strings.Lines(string(text)) {
		release, job, _ := strings.Cut(strings.TrimSpace(line), " ")
		jobs[release] = append(jobs[release], "benchctl "+job+shortNight)
	}
	return jobs
}

// nightsShell returns a shell with a copy of an archive, and the jobs' files.
func nightsShell(t *testing.T, name string) shell {
	t.Helper()
	s := historyShell(t)
	testenv.Must(t, os.Rename(unpackArchive(t, "nights/"+name+".db.gz"), filepath.Join(s.dir, "benchctl.db")))
	for _, file := range []string{"experiment.yaml", "nightly.yaml"} {
		content, err := os.ReadFile(filepath.Join("testdata/nights", file))
		testenv.Must(t, err)
		testenv.Must(t, os.WriteFile(filepath.Join(s.dir, file), content, 0o600))
	}
	return s
}

// steadyNights puts the experiments on consecutive days of one idle machine, with a steady throughput. The
// jobs' baseline must be a fixed build, so the bundled etcd keeps the version that the first night had.
func (s shell) steadyNights(t *testing.T, jobs int) {
	t.Helper()
	day := func(column, experiment string) string {
		return fmt.Sprintf("%s = strftime('%%Y-%%m-%%dT%%H:%%M:%%fZ', '2020-01-01', ((%[2]s - 1) / %[3]d) || ' days', %[2]s || ' minutes')", column, experiment, jobs)
	}
	s.change(t, `update experiments set `+day("created_at", "id")+`;
		update runs set `+day("started_at", "experiment")+`, `+day("ended_at", "experiment")+`,
			environment = (select environment from runs where id = 1), warnings = '[]', warning_details = null, client_cpu_seconds = 0, client_stalls = 0;
		update runs set store_version = (select store_version from runs where store = 'etcd' order by id limit 1) where store = 'etcd';
		update phases set foreign_cpu_seconds = 0;
		update summaries set throughput = 1000 + run_id % 7, throughput_per_thread = (1000 + run_id % 7) / 2.0, seconds = ops / (1000.0 + run_id % 7) where ops > 0`)
}

// slowDown makes the experiments after the given one 1,000 times slower, except for their baseline.
func slowDown(t *testing.T, s shell, after int) {
	t.Helper()
	s.change(t, fmt.Sprintf(`update summaries set seconds = seconds * 1000, throughput = throughput / 1000, throughput_per_thread = throughput_per_thread / 1000
		where run_id in (select id from runs where experiment > %d and labels not like '%%baseline%%')`, after))
}

// expectGate checks the status of a history gate, and returns its history.
func (s shell) expectGate(t *testing.T, selection string, want verdict.Status) (h jsondoc.History) {
	t.Helper()
	stdout, stderr, _, err := s.run("benchctl history --json --fail-on 'throughput<-10%' " + selection)
	testenv.Must(t, err)
	if json.Unmarshal([]byte(stdout), &h) != nil {
		t.Fatalf("history %s: %s", selection, stderr)
	}
	if h.Verdict.Status != want {
		t.Errorf("history %s: %s, want %s: %q %q", selection, h.Verdict.Status, want, h.Verdict.Obstacles, h.Verdict.Notes)
	}
	return h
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
			s := nightsShell(t, release)
			jobs := all[release]
			const versions = `benchctl sql "select distinct workload, workload_version, labels ->> 'suite' from runs order by 1, 2, 3"`
			before := s.must(t, versions)
			for _, job := range jobs {
				s.must(t, job+" --label build=9")
			}
			if after := s.must(t, versions); after != before {
				t.Errorf("the jobs ran\n%s\nand now also\n%s", before, after)
			}
			s.must(t, "benchctl archive prune --older-than 7d && benchctl archive verify")
			s.steadyNights(t, len(jobs))
			selections := []string{"", "store:etcd nodes:1"}
			if slices.Contains(nightsWithSet, release) {
				selections = append(selections, "op:set")
			}
			for _, selection := range selections {
				for _, series := range s.expectGate(t, selection, verdict.Pass).Series {
					if series.Results != 9 {
						t.Errorf("history %s: %s has %d results, want 9", selection, series.Name, series.Results)
					}
				}
			}
			slowDown(t, s, 8*len(jobs))
			for _, selection := range selections {
				s.expectGate(t, selection, verdict.Regression)
			}
		})
	}
}

func TestAGateNeedsANewReferenceWhenItsBaselineIsUpgraded(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const job = "label.setup:baseline,candidate"
	s := nightsShell(t, "0.14.0")
	s.steadyNights(t, 2)
	s.expectGate(t, job, verdict.Pass)
	s.change(t, `update runs set store_version = 'etcd 3.7.99' where store = 'etcd' and experiment > 14`)
	h := s.expectGate(t, job, verdict.NotJudged)
	expectMentions(t, strings.Join(h.Verdict.Obstacles, "\n"), "with this baseline: 1 of 8")
}

func TestAHistoryContinuesAcrossARemovedSuite(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for release, removed := range removedSuites {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			s := nightsShell(t, release)
			jobs := nightlyJobs(t)[release]
			s.must(t, jobs[0]+" --label build=9")
			expectMentions(t, s.must(t, jobs[1]+" --label build=9 2>&1"), removed, "benchctl history")
			s.must(t, "benchctl archive prune --older-than 7d && benchctl archive verify")
			s.steadyNights(t, len(jobs))

			// The gate needs a new reference, unless both versions measure the same with the job's flags.
			want := verdict.NotJudged
			if removed == "compare-stores@3" {
				want = verdict.Pass
			}
			h := s.expectGate(t, "", want)
			said := strings.Join(slices.Concat(h.Verdict.Obstacles, h.Verdict.Notes), "\n")
			if strings.Contains(said, removed) != (want == verdict.NotJudged) || strings.Contains(said, "run "+removed) {
				t.Errorf("the gate must name the removed suite if it is an obstacle, and never advise it: %s", said)
			}
			for _, series := range s.expectGate(t, "until:2020-01-08", verdict.Pass).Series {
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
			s.expectGate(t, otherJob, verdict.Pass)
			slowDown(t, s, 8*len(jobs))
			s.expectGate(t, otherJob, verdict.Regression)
		})
	}
}

// In this archive, experiment 18 is the first night of compare-stores@2. The odd experiments are another job.
func TestAGateDoesNotPassOnTheNightsBeforeANewVersion(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	s := nightsShell(t, "0.6.0+0.7.0")
	s.steadyNights(t, 2)
	for _, selection := range []string{"", "store:raftembed", "op:set", "workload:read-write", "label.suite:compare-stores@1", "label.form:quick nodes:1",
		"op:set NOT experiment:1", "op:set NOT label.build:none", "op:set since:2020-01-01"} {
		h := s.expectGate(t, selection, verdict.NotJudged)
		obstacles := strings.Join(h.Verdict.Obstacles, "\n")
		expectMentions(t, obstacles, "experiment 18", "compare-stores@1")
		if strings.Contains(obstacles, "suite run") || h.RetireCommand == "" {
			t.Errorf("history %s must advise retiring the series, and not the removed suite: %s", selection, obstacles)
		}
	}
	for _, selection := range []string{"label.setup:baseline,candidate", "op:set until:2020-01-08", "experiment:1..16", "label.build:1,2,3,4,5,6,7,8"} {
		s.expectGate(t, selection, verdict.Pass)
	}
	s.must(t, "benchctl history accept --retire --reason 'the suite has moved on'")
	s.expectGate(t, "", verdict.NotJudged) // the new version has only one result
	s.expectGate(t, "label.setup:baseline,candidate", verdict.Pass)
	s.expectGate(t, "label.suite:compare-stores@1", verdict.NotJudged)
}
