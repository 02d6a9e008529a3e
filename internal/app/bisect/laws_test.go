package bisect

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/app/revision"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
)

// defect is something that is wrong with a run.
type defect string

const (
	someFail   defect = "40% of the operations fail"
	mostFail   defect = "90% of the operations fail"
	invalidRun defect = "invalid"
	failedRun  defect = "failed"
	lostNode   defect = "lost a node"
	violation  defect = "violates a guarantee"
	anomalies  defect = "loses leases and has stale reads"
)

var defects = []defect{someFail, mostFail, invalidRun, failedRun, lostNode, violation, anomalies}

// scenario is a history of four revisions, of which the last two have changed.
type scenario struct {
	Metric   string
	Slowdown float64 // the factor by which every metric is worse
	Defect   defect
	Runs     int // how many of every four runs have the defect
}

// simulation measures a scenario. Its runs have a value for every metric.
type simulation struct {
	scenario
	t       *testing.T
	random  *rand.Rand
	records []comparisontest.Record
	runs    [4]int // by revision
	steps   int64
}

func (*simulation) Revisions() (all []revision.Revision) {
	for _, name := range []string{"0", "1", "2", "3"} {
		all = append(all, revision.Revision{ID: name, Short: name})
	}
	return all
}

func (*simulation) Notes() []string                                    { return nil }
func (*simulation) Close() error                                       { return nil }
func (*simulation) check(context.Context, step) error                  { return nil }
func (*simulation) replay(context.Context, step) (*measurement, error) { return nil, nil }

func (*simulation) Binary(_ context.Context, i int) (revision.Binary, error) {
	return revision.Binary{SHA256: strconv.Itoa(i), Cached: true}, nil
}

// recordOf returns the run at a position of a step.
func recordOf(run, experiment int64, position int, sides []side) comparisontest.Record {
	name := sides[position%len(sides)].name
	return comparisontest.Record{
		Run: run, Experiment: experiment, Position: position, Repeat: position / len(sides), State: record.Complete,
		Store: "s", Nodes: 1, Threads: 1, Phase: "load", Op: "set", Ops: 100_000, Throughput: 1000,
		Labels: map[string]string{"setup": name}, Options: map[string]string{binaryOption: name},
	}
}

func invalidate(r *comparisontest.Record) {
	w := warning.FaultFailed.New(warning.Phase(r.Phase), warning.String("fault", "kill"), warning.Detail("planted"))
	w.Text = w.Message
	r.Warnings, r.WarningDetails = []string{w.Text}, []record.Warning{w}
}

func (s *simulation) measure(ctx context.Context, planned step) (*measurement, error) {
	s.steps++
	var runs []record.Run
	var ids []int64
	for i := range planned.rounds * len(planned.sides) {
		r := recordOf(int64(len(s.records)+1), s.steps, i, planned.sides)
		s.execute(&r, position(planned.sides[i%len(planned.sides)]))
		s.records, ids = append(s.records, r), append(ids, r.Run)
		runs = append(runs, record.Run{ID: r.Run, State: r.State, LostNodes: r.LostNodes})
	}
	scoped, err := difference.ParseScopedMetric(s.Metric)
	if err != nil {
		return nil, err
	}
	c, err := s.compare(ctx, ids, scoped.Needs())
	if err != nil {
		return nil, err
	}
	m := &measurement{experiment: s.steps, rounds: slices.Collect(slices.Chunk(runs, len(planned.sides)))}
	for _, w := range c.Workloads {
		m.results = scoped.ByRun(w, results.SetupKey)
	}
	return m, nil
}

func (s *simulation) execute(r *comparisontest.Record, revision int) {
	factor, planted := math.Exp(0.002*s.random.NormFloat64()), defect("")
	if revision >= 2 {
		factor *= s.Slowdown
		if s.runs[revision]%4 < s.Runs {
			planted = s.Defect
		}
	}
	s.runs[revision]++
	d := time.Duration(factor * 1e7)
	r.Throughput /= factor
	r.P50, r.P90, r.P99, r.P999, r.Max = d, d, d, d, d
	r.Cost = record.Cost{Ops: r.Ops, CPUSeconds: factor, RSSBytes: int64(d), WrittenBytes: new(int64(d))}
	switch m := metric.Of(s.Metric); {
	case m.Anomaly && planted == anomalies:
		r.Values = map[string]float64{m.Name: 1}
	case m.Recorded && m.Better == metric.Higher:
		r.Values = map[string]float64{m.Name: r.Throughput}
	case m.Recorded:
		r.Values = map[string]float64{m.Name: factor / 100}
	case m.Group == metric.Errors:
		r.Errors = int64(1000 * factor)
	case m.Group == metric.Search:
		r.Offered = record.Offered{Rate: r.Throughput, Bound: record.BoundKept}
	case m.Scope == metric.Fault:
		r.Faults = []record.Fault{{
			Phase: r.Phase, Action: append(slices.Clone(m.Actions), "kill")[0], Target: "leader", Injected: 1, Undone: d,
			Restart: d, CatchUp: d, Stall: d, Recovery: &record.Recovery{Outage: d, FirstAck: &d, Recovered: &d},
		}}
	}
	switch planted {
	case someFail:
		r.Ops, r.Errors = 60_000, 40_000+s.random.Int64N(100)
	case mostFail:
		r.Ops, r.Errors = 10_000, 90_000+s.random.Int64N(100)
	case invalidRun:
		invalidate(r)
	case failedRun:
		r.State = record.Failed
	case lostNode:
		r.LostNodes = 1
	case violation:
		r.State, r.Verified = record.Failed, record.Violated
	}
}

func (s *simulation) compare(_ context.Context, runs []int64, needs difference.Needs) (_ *comparison.Comparison, err error) {
	var records []comparisontest.Record
	for _, id := range runs {
		records = append(records, s.records[id-1])
	}
	m := comparisontest.Measured(s.t, records)
	for i := range m.Summaries {
		r := &m.Summaries[i]
		for _, ns := range []*int64{
			&r.P95NS, &r.MeanNS, &r.ErrorMeanNS, &r.ErrorMaxNS,
			&r.ServiceP50NS, &r.ServiceP90NS, &r.ServiceP95NS, &r.ServiceP99NS, &r.ServiceP999NS, &r.ServiceMaxNS, &r.ServiceMeanNS,
		} {
			*ns = r.P50NS
		}
	}
	m.Metrics, err = comparison.ParseMetrics(needs.Metrics)
	if err != nil {
		return nil, err
	}
	return reader.Of(m)
}

// bisect returns the result, which is empty if the search failed, and the error behind the exit code.
func (c scenario) bisect(t *testing.T) (*simulation, *Result, error) {
	s := &simulation{scenario: c, t: t, random: rand.New(rand.NewPCG(1, 2))}
	search := newSearch(Request{Metric: c.Metric}, s, s)
	if err := search.run(t.Context()); err != nil {
		return s, &Result{}, err
	}
	r := search.result(false)
	return s, r, r.Err()
}

// compareRejects reports whether `compare --fail-on` with a loose threshold rejects the runs of the ends.
func (s *simulation) compareRejects(t *rapid.T) bool {
	var ids []int64
	for _, r := range s.records {
		if name := r.Labels["setup"]; name == "0" || name == "3" {
			ids = append(ids, r.Run)
		}
	}
	limit := ">+30%"
	if metric.Of(s.Metric).Better == metric.Higher {
		limit = "<-30%"
	}
	threshold, parseErr := difference.ParseThreshold(s.Metric + limit)
	criteria := difference.Criteria{Thresholds: []comparison.Threshold{threshold}}
	c, err := s.compare(t.Context(), ids, criteria.Needs())
	if err := errors.Join(parseErr, err); err != nil {
		t.Fatal(err)
	}
	all, err := criteria.Split(c, []string{results.SetupKey}, "0")
	if err != nil {
		return true
	}
	status := verdict.Judgement{Gate: gate.Of(criteria, all), Attempts: verdict.CountAttempts(c, 0)}.Verdict().Status
	return status != verdict.Pass && status != verdict.Inconclusive
}

// checkLaw checks a law for every metric that can be bisected.
func checkLaw(t *testing.T, law func(*rapid.T, scenario)) {
	for _, name := range comparison.MetricNames() {
		t.Run(name, func(t *testing.T) {
			lawtest.Check(t, 8, func(t *rapid.T) {
				law(t, scenario{
					Metric: name, Slowdown: rapid.SampledFrom([]float64{0.25, 1, 2}).Draw(t, "slowdown"),
					Defect: rapid.SampledFrom(defects).Draw(t, "defect"), Runs: 4 - rapid.IntRange(0, 3).Draw(t, "spared runs"),
				})
			})
		})
	}
}

func TestLawBisectAgreesWithCompare(t *testing.T) {
	checkLaw(t, func(rt *rapid.T, c scenario) {
		s, r, err := c.bisect(t)
		favourable := err == nil || r.Direction == improvement || r.Outcome == "no-difference"
		if favourable && s.compareRejects(rt) {
			rt.Fatalf("%+v: compare disagrees with %q and the error %v", c, r.Headline, err)
		}
	})
}

func TestLawWorseIsNeverBetter(t *testing.T) {
	checkLaw(t, func(rt *rapid.T, worse scenario) {
		better := worse
		better.Runs = rapid.IntRange(0, worse.Runs).Draw(rt, "fewer runs")
		better.Slowdown /= float64(rapid.IntRange(1, 2).Draw(rt, "speedup"))
		_, r, err := worse.bisect(t)
		if err != nil {
			return
		}
		if _, _, err := better.bisect(t); err != nil {
			rt.Fatalf("%+v gives %v, but %+v gives %q", better, err, worse, r.Headline)
		}
	})
}

func TestHealthyHistoryIsJudgedInEveryMetric(t *testing.T) {
	t.Parallel()
	for _, name := range comparison.MetricNames() {
		for slowdown, want := range map[float64]string{0.5: improvement, 1: "", 2: regression} {
			_, r, err := scenario{Metric: name, Slowdown: slowdown}.bisect(t)
			if r.Direction != want || r.Reason != "" || (err != nil) != (want == regression) {
				t.Errorf("%s, worse by a factor of %v: %q, %v", name, slowdown, r.Headline, err)
			}
		}
	}
}

func TestNewFailuresAreTheFinding(t *testing.T) {
	t.Parallel()
	for _, c := range []scenario{{"p50", 0.25, someFail, 4}, {"p50", 1, someFail, 4}, {"throughput", 0.25, mostFail, 4}} {
		_, r, err := c.bisect(t)
		if answer(r) != "culprit regression set 1..2" || r.Metric != "error-rate" || !errors.Is(err, results.ErrRegression) {
			t.Errorf("%+v: %q, %v", c, r.Headline, err)
		}
	}
}
