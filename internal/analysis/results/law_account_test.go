package results_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/testing/resultstest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// The laws in this file say that a gate accounts for every selected result.

// settings are the conditions of one side of a job.
type settings struct {
	Scenario, Machine, Workload string
	Threads                     int
	Option, Version             string
}

// job is an experiment with a baseline and a candidate.
type job struct {
	Sides     [2]settings
	Irregular string // why a gate may refuse it, even if it is healthy
	Worse     string // the metric in which the candidate is ten times worse
}

const (
	fewRepeats = "few repeats"
	noBaseline = "no baseline"
	invalidJob = "invalid"
)

func drawJob(r *rapid.T) job {
	j := job{Irregular: rapid.SampledFrom([]string{"", "", "", "", "", fewRepeats, noBaseline, invalidJob}).Draw(r, "irregular")}
	for _, change := range rapid.SliceOfN(rapid.IntRange(0, 7), 0, 2).Draw(r, "changes") {
		for side := range j.Sides {
			switch s := &j.Sides[side]; change {
			case 0:
				s.Scenario = "tls"
			case 1:
				s.Machine = "Baker"
			case 2:
				s.Threads = 1
			case 3:
				s.Workload = "other"
			case 4 + side:
				s.Option = "on"
			case 6 + side:
				s.Version = ".1"
			}
		}
	}
	return j
}

// supersedes reports whether a job repeats the candidate of an older one under the same conditions.
func (j job) supersedes(older job) bool {
	return j.Sides[1] == older.Sides[1] && (j.Sides[0] == older.Sides[0] || j.Irregular == noBaseline || older.Irregular == noBaseline)
}

// jobArchive is an archive in memory with one experiment for each job.
type jobArchive struct {
	*resultstest.LawArchive
	environments []record.Environment
}

// archiveJobs calls `place` for each run. That marks the run's side, or returns false to omit it.
func archiveJobs(t *testing.T, jobs []job, place func(r *comparisontest.Record, side int) bool) jobArchive {
	var records []comparisontest.Record
	for i, j := range jobs {
		for position := range map[bool]int{true: 4, false: 16}[j.Irregular == fewRepeats] {
			side := position % 2
			s := j.Sides[side]
			noise := 1 + float64((position*5+i)%7)/1000
			r := comparisontest.Record{
				Run: int64(len(records) + 1), Experiment: int64(i + 1), Position: position, Repeat: position / 2, Started: time.Unix(int64(i*86400+position), 0),
				Store: "alpha", StoreVersion: "1" + s.Version, Nodes: 3, Threads: 4 + s.Threads, Workload: "w" + s.Workload, Machine: s.Machine,
				Labels: map[string]string{"scenario": "plain" + s.Scenario}, Options: map[string]string{"cache": s.Option}, Connections: 1,
				Phase: "p", Op: "get", Ops: 100_000, Throughput: resultstest.Typical * noise, P50: resultstest.Typical / 2, P99: time.Duration(resultstest.Typical * noise),
			}
			switch {
			case side == 1 && j.Worse == "p99":
				r.P99 *= 10
			case side == 1 && j.Worse == "throughput":
				r.Throughput /= 10
			}
			if j.Irregular == invalidJob {
				r.Warnings = []string{"busy"}
				r.WarningDetails = []record.Warning{{Code: "background-load", Severity: record.SeverityInvalid, Message: "busy", Text: "busy"}}
			}
			if (side == 1 || j.Irregular != noBaseline) && place(&r, side) {
				records = append(records, r)
			}
		}
	}
	m := comparisontest.Measured(t, records)
	a := jobArchive{resultstest.NewLawArchive(t, metric.Of("p99"), ""), slices.Collect(maps.Values(m.Environments))}
	for i, run := range m.Runs {
		a.Archived = append(a.Archived, record.Account{Run: run, Summaries: m.Summaries[i : i+1]})
	}
	return a
}

func (a jobArchive) Environments(context.Context, ...int64) ([]record.Environment, error) {
	return a.environments, nil
}

func (jobArchive) Workloads(context.Context) ([]record.Workload, error) { return nil, nil }

func (a jobArchive) Values(_ context.Context, keys []string, take func(int64, []string)) error {
	for _, r := range a.Archived {
		known := map[string]string{"store": r.Store, "experiment": strconv.FormatInt(r.Experiment, 10), "label.scenario": r.Labels["scenario"]}
		var values []string
		for _, key := range keys {
			values = append(values, known[key])
		}
		take(r.ID, values)
	}
	return nil
}

func parseSelection(t *testing.T, text string) *selection.Expression {
	e, err := selection.Parse(text)
	testenv.Must(t, err)
	return e
}

func bothThresholds(t *testing.T) (c difference.Criteria) {
	for _, text := range []string{"p99>+20%", "throughput<-20%"} {
		threshold, err := difference.ParseThreshold(text)
		testenv.Must(t, err)
		c.Thresholds = append(c.Thresholds, threshold)
	}
	return c
}

func asStores(r *comparisontest.Record, side int) bool {
	r.Store = []string{"alpha", "beta"}[side]
	r.StoreVersion = r.Store + " " + r.StoreVersion
	return true
}

func onlyCandidate(_ *comparisontest.Record, side int) bool { return side == 1 }

// verdictOnSides treats an error as a refusal, as the exit code does.
func verdictOnSides(criteria difference.Criteria, all []*difference.Differences, c *comparison.Comparison, err error) *verdict.Verdict {
	if err != nil {
		return &verdict.Verdict{Status: verdict.NotJudged, Headline: err.Error()}
	}
	criteria.Judge(all)
	return verdict.Judgement{Comparison: c, Differences: all, Gate: gate.Of(criteria, all), Attempts: verdict.CountAttempts(c, 0)}.Verdict()
}

// jobGate gives the verdict of one command on a selection of jobs.
type jobGate func(t *testing.T, jobs []job, selected string) *verdict.Verdict

func gateBy(key, baseline string, place func(*comparisontest.Record, int) bool) jobGate {
	return func(t *testing.T, jobs []job, selected string) *verdict.Verdict {
		criteria := bothThresholds(t)
		c, err := reader.Select(t.Context(), archiveJobs(t, jobs, place), parseSelection(t, selected), criteria.Needs(key))
		testenv.Must(t, err)
		c = difference.Reconciled(c, key)
		all, err := criteria.Split(c, []string{key}, baseline)
		return verdictOnSides(criteria, all, c, err)
	}
}

var jobGates = map[string]jobGate{
	"by store": gateBy("store", "alpha", asStores),
	"by setup": gateBy("label.setup", "old", func(r *comparisontest.Record, side int) bool {
		r.Labels["setup"] = []string{"old", "new"}[side]
		return true
	}),
	"two selections": func(t *testing.T, jobs []job, selected string) *verdict.Verdict {
		criteria := bothThresholds(t)
		all, c, err := reader.Versus(t.Context(), criteria, archiveJobs(t, jobs, asStores), parseSelection(t, "store:alpha "+selected), parseSelection(t, "store:beta "+selected))
		return verdictOnSides(criteria, all, c, err)
	},
	"two archives": func(t *testing.T, jobs []job, selected string) *verdict.Verdict {
		released := slices.Clone(jobs)
		for i := range released {
			released[i].Sides[0] = released[i].Sides[1]
		}
		old := archiveJobs(t, released, func(_ *comparisontest.Record, side int) bool { return side == 0 })
		criteria := bothThresholds(t)
		all, c, err := reader.AgainstArchive(t.Context(), criteria, comparison.Archived{Source: old, Name: "old"},
			comparison.Archived{Source: archiveJobs(t, jobs, onlyCandidate), Name: "new"}, parseSelection(t, selected))
		return verdictOnSides(criteria, all, c, err)
	},
	"targets": func(t *testing.T, jobs []job, selected string) *verdict.Verdict {
		a := archiveJobs(t, jobs, asStores)
		c, err := reader.Select(t.Context(), a, parseSelection(t, selected), difference.Needs{Latency: true})
		testenv.Must(t, err)
		c = difference.Reconciled(c)
		testenv.Must(t, targetcheck.Judge(t.Context(), c, a, []string{"p99<20us", "throughput>5000"}))
		return verdict.Judgement{Comparison: c, Targets: c.Targets}.Verdict()
	},
}

// drawSelection returns a selection and the positions of its jobs.
func drawSelection(r *rapid.T, jobs []job) (text string, selected []int) {
	one := rapid.IntRange(0, len(jobs)-1).Draw(r, "a selected job")
	form := rapid.SampledFrom([]string{"all", "list", "label"}).Draw(r, "selection")
	var numbers []string
	for i, j := range jobs {
		if form == "label" && j.Sides[1].Scenario != jobs[one].Sides[1].Scenario || form == "list" && i != one && rapid.IntRange(0, 3).Draw(r, "omitted") == 3 {
			continue
		}
		selected = append(selected, i)
		numbers = append(numbers, strconv.Itoa(i+1))
	}
	return map[string]string{"list": "experiment:" + strings.Join(numbers, ","), "label": "label.scenario:plain" + jobs[one].Sides[1].Scenario}[form], selected
}

func drawMetric(r *rapid.T) string {
	return rapid.SampledFrom([]string{"p99", "throughput"}).Draw(r, "metric")
}

func TestLawAGateAccountsForEverySelectedResult(t *testing.T) {
	testenv.Slow(t)
	for _, name := range slices.Sorted(maps.Keys(jobGates)) {
		t.Run(name, func(t *testing.T) {
			lawtest.Check(t, 30, func(r *rapid.T) {
				jobs := rapid.SliceOfN(rapid.Custom(drawJob), 1, 4).Draw(r, "jobs")
				text, selected := drawSelection(r, jobs)
				regular := !slices.ContainsFunc(selected, func(i int) bool { return jobs[i].Irregular != "" })
				if v := jobGates[name](t, jobs, text); regular && v.Status != verdict.Pass {
					r.Fatalf("a healthy archive does not pass: %s %q", v, v.Obstacles)
				}
				worse := drawMetric(r)
				for n, i := range selected {
					repeats := func(newer int) bool {
						return jobs[newer].supersedes(jobs[i]) || name == "two archives" && jobs[newer].Sides[1] == jobs[i].Sides[1]
					}
					if name != "targets" && slices.ContainsFunc(selected[n+1:], repeats) {
						continue
					}
					harmed := slices.Clone(jobs)
					harmed[i].Worse = worse
					v := jobGates[name](t, harmed, text)
					sameWorkload := func(other int) bool { return jobs[other].Sides[1].Workload == jobs[i].Sides[1].Workload }
					hasBaseline := func(other int) bool { return sameWorkload(other) && jobs[other].Irregular != noBaseline }
					excused := slices.ContainsFunc(selected[n+1:], sameWorkload) || !slices.ContainsFunc(selected, hasBaseline)
					if excused && jobs[i].Irregular == noBaseline && v.Status == verdict.Inconclusive && strings.Contains(v.Headline, "could not be compared") {
						continue // without a baseline it is no regression, and the verdict does not claim it
					}
					if !refuses(v) || regular && v.Status == verdict.NotJudged {
						r.Fatalf("experiment %d is ten times worse: %s %q", i+1, v, v.Obstacles)
					}
				}
			})
		})
	}
}

func TestARepeatUnderTheSameConditionsSupersedesAResult(t *testing.T) {
	for name, judge := range jobGates {
		for _, jobs := range [][]job{{{Worse: "p99"}, {}}, {{Irregular: invalidJob}, {}}, {{}, {Irregular: fewRepeats}}, {{}, {Irregular: noBaseline}}} {
			if v := judge(t, jobs, ""); name != "targets" && v.Status != verdict.Pass {
				t.Errorf("%s, %+v: %s %q", name, jobs, v, v.Obstacles)
			}
		}
	}
}

func TestAGateNamesAResultWithoutABaseline(t *testing.T) {
	alone := job{Irregular: noBaseline}
	alone.Sides[1].Threads = 5
	for name, judge := range jobGates {
		if name == "targets" {
			continue
		}
		changed := alone
		changed.Worse = "p99"
		added := alone
		added.Sides[1].Workload = "other"
		if v := judge(t, []job{{}, alone}, ""); v.Status != verdict.NotJudged || !strings.Contains(strings.Join(v.Obstacles, ""), "threads (9 against 4)") {
			t.Errorf("%s, as the newest result: %s %q", name, v, v.Obstacles)
		}
		for _, jobs := range [][]job{{{}, added}, {alone, {}}, {changed, alone, {}}} {
			v := judge(t, jobs, "")
			if v.Status != verdict.Inconclusive || len(v.Obstacles) > 0 || !strings.Contains(strings.Join(v.Notes, ""), "9 threads") {
				t.Errorf("%s, %+v: %s %q %q", name, jobs, v, v.Obstacles, v.Notes)
			}
		}
		if v := judge(t, []job{{Worse: "p99"}, alone}, ""); v.Status != verdict.Regression {
			t.Errorf("%s, after a regression: %s", name, v)
		}
		if v := judge(t, []job{alone}, ""); v.Status != verdict.NotJudged {
			t.Errorf("%s, without any other result: %s", name, v)
		}
	}
}

func TestAnInvalidResultWithoutABaselineFailsAGate(t *testing.T) {
	invalid := job{Irregular: invalidJob}
	invalid.Sides[1].Threads = 5
	judge := gateBy("store", "alpha", func(r *comparisontest.Record, side int) bool {
		return asStores(r, side) && (side == 1 || r.Experiment == 1)
	})
	if v := judge(t, []job{{}, invalid}, ""); v.Status != verdict.NotJudged {
		t.Errorf("%s %q", v, v.Notes)
	}
}

type corruptArchive struct{ jobArchive }

func (corruptArchive) LeftOut() []int64 { return []int64{1} }

func TestAGateDoesNotPassACorruptRun(t *testing.T) {
	criteria := bothThresholds(t)
	c, err := reader.Select(t.Context(), corruptArchive{archiveJobs(t, []job{{}}, asStores)}, resultstest.Everything(t), criteria.Needs("store"))
	testenv.Must(t, err)
	all, err := criteria.Split(c, []string{"store"}, "alpha")
	if v := verdictOnSides(criteria, all, c, err); v.Status != verdict.NotJudged || !strings.Contains(strings.Join(v.Obstacles, ""), "run 1 ") {
		t.Errorf("%s %q", v, v.Obstacles)
	}
}

func TestLawAHistoryAccountsForItsNewestExperiment(t *testing.T) {
	lawtest.Check(t, 30, func(r *rapid.T) {
		usual := rapid.Custom(drawJob).Draw(r, "usual job")
		usual.Irregular = ""
		newest := usual
		if rapid.Bool().Draw(r, "edited") {
			newest = rapid.Custom(drawJob).Draw(r, "newest job")
		}
		addsSeries := rapid.Bool().Draw(r, "the usual series is measured too")
		const nights = 9
		text := rapid.SampledFrom([]string{"", "store:alpha", fmt.Sprintf("experiment:2..%d", nights+1)}).Draw(r, "selection")
		judge := func(last job) *verdict.Verdict {
			last.Sides[0] = usual.Sides[1]
			a := archiveJobs(t, append(slices.Repeat([]job{usual}, nights), last), func(run *comparisontest.Record, side int) bool {
				return side == 1 || addsSeries && run.Experiment > nights && last.Sides[1] != last.Sides[0]
			})
			h, _, err := reader.History(t.Context(), bothThresholds(t), a, parseSelection(t, text))
			testenv.Must(t, err)
			return h.Verdict
		}
		before, after := usual.Sides[1], newest.Sides[1]
		sameSeries := before.Threads == after.Threads && before.Workload == after.Workload
		v := judge(newest)
		switch {
		case newest.Irregular == invalidJob:
		case before == after && v.Status != verdict.Pass:
			r.Fatalf("a healthy history does not pass: %s %q", v, v.Obstacles)
		case !sameSeries && (!addsSeries || newest.Irregular == noBaseline) && !refuses(v):
			r.Fatalf("nothing of the newest experiment was judged: %s", v)
		case !sameSeries && addsSeries && newest.Irregular == "" && refuses(v):
			r.Fatalf("a job that gained a series fails: %s %q", v, v.Obstacles)
		}
		newest.Worse = drawMetric(r)
		if v := judge(newest); v.Status == verdict.Pass {
			r.Fatalf("the newest result is ten times worse: %s", v)
		}
	})
}
