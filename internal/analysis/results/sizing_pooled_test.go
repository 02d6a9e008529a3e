package results_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/resultstest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// taking returns a store that takes `slow` for some requests, and 10 ms for the others.
func taking(slow time.Duration, some func(request) bool) sampledStore {
	return sampledStore{name: "alpha", latency: func(r request) time.Duration {
		if some(r) {
			return slow
		}
		return 10 * time.Millisecond
	}}
}

func slowIf(some func(request) bool) sampledStore { return taking(200*time.Millisecond, some) }

func carrying(capacity float64) sampledStore {
	return slowIf(func(r request) bool { return r.multiple > capacity })
}

func onMachine(capacity float64) sampledStore {
	store := carrying(capacity)
	store.machine = capacity
	return store
}

func (s sampledStore) with(w record.Warning, runs ...int) sampledStore {
	s.warned = map[int]record.Warning{}
	for _, run := range runs {
		s.warned[run] = w
	}
	return s
}

// writesEvery selects one write in each period.
func writesEvery(period time.Duration) func(request) bool {
	return func(r request) bool { return r.op == sample.OpSet && r.at%period == 0 }
}

func TestPooledSizingOfOneCandidate(t *testing.T) {
	const yes, no, near, unknown = sizing.StepPass, sizing.StepFail, sizing.StepTooClose, sizing.StepNotJudged
	stolen := warning.CPUSteal.New(warning.Phase("p"), warning.Fraction(0.9))
	late := warning.GeneratorLimit.New(warning.Phase("p"), warning.String("resource", "CPU"), warning.Detail("it waited"))
	noFiles := warning.GeneratorLimit.New(warning.Phase("p"), warning.String("resource", "file descriptors"), warning.Detail("none left"))
	firstRun := func(r request) bool { return r.run == 0 }
	hundredth := func(r request) bool { return r.multiple == 1 && writesEvery(time.Second)(r) }
	doubling := func(r request) float64 { return 1 + r.at.Seconds()/30 }
	doublingOnce := func(r request) float64 { return max(doubling(r)-float64(r.run), 1) }
	burst := func(r request) bool { return r.run == 0 && r.multiple == 1 && r.at < 100*time.Millisecond }
	for name, c := range map[string]struct {
		store    sampledStore
		target   string
		result   sizing.StepResult
		headroom string
		runs     int
	}{
		"ample":                         {carrying(9), "p99<50ms", yes, "≥ 4×", 2},
		"some headroom":                 {carrying(3), "p99<50ms", yes, "2–4×", 2},
		"steady and just within":        {carrying(3), "p99<11ms", yes, "2–4×", 2},
		"too slow":                      {carrying(0.7), "p99<50ms", no, "0.5–1×", 2},
		"too slow for the median":       {carrying(0.7), "p50<50ms", no, "0.5–1×", 2},
		"far too slow":                  {carrying(0.1), "p99<50ms", no, "< 0.25×", 2},
		"the machine above":             {onMachine(3), "p99<50ms", yes, "≥ 2×", 2},
		"the machine below":             {onMachine(0.7), "p99<50ms", unknown, "≥ 0.5×", 2},
		"a burst":                       {slowIf(burst), "p99<50ms", yes, "≥ 4×", 2},
		"a burst above the maximum":     {slowIf(burst), "max<50ms", no, "0.5–1×", 2},
		"at the limit":                  {slowIf(hundredth), "p99<50ms", near, "≥ 0.5×", 3},
		"fast reads hide no write":      {slowIf(writesEvery(500 * time.Millisecond)), "p99<50ms", no, "< 0.25×", 2},
		"a target on the reads":         {slowIf(writesEvery(500 * time.Millisecond)), "get:p99<50ms", yes, "≥ 4×", 2},
		"one slow deployment":           {slowIf(firstRun), "p99<50ms", near, "≥ 0.5×", 3},
		"one deployment with slow mean": {slowIf(firstRun), "mean<50ms", near, "≥ 0.5×", 3},
		"timeouts":                      {taking(timedOut, writesEvery(200*time.Millisecond)), "p50<50ms", no, "< 0.25×", 2},
		"few timeouts are slow":         {taking(timedOut, writesEvery(2*time.Second)), "p999<50ms", no, "< 0.25×", 2},
		"met despite a busy machine":    {carrying(9).with(stolen, 0, 1, 2), "p99<50ms", yes, "≥ 4×", 2},
		"a mean despite a busy machine": {carrying(9).with(stolen, 0, 1, 2), "mean<50ms", yes, "≥ 4×", 2},
		"met despite a late generator":  {carrying(9).with(late, 0, 1, 2), "p99<50ms", yes, "≥ 4×", 2},
		"a generator without files":     {carrying(9).with(noFiles, 0, 1, 2), "p99<50ms", unknown, "≥ 0.5×", 2},
		"missed on a busy machine":      {carrying(0.7).with(stolen, 0, 1, 2), "p99<50ms", unknown, "≥ 0.5×", 2},
		"a mean missed on a busy one":   {carrying(0.7).with(stolen, 0, 1, 2), "mean<50ms", unknown, "≥ 0.5×", 2},
		"a disturbed run is replaced":   {slowIf(func(r request) bool { return r.run == 0 && r.multiple == 1 }).with(stolen, 0), "p99<50ms", yes, "≥ 4×", 3},
		"it excuses no other run":       {carrying(0.7).with(stolen, 0), "p99<50ms", no, "0.5–1×", 3},
		"a rising latency":              {carrying(9).scaled(doubling), "p99<50ms", unknown, "≥ 0.5×", 2},
		"a rising mean":                 {carrying(9).scaled(doubling), "mean<50ms", unknown, "≥ 0.5×", 2},
		"a rise in one run":             {carrying(9).scaled(doublingOnce), "p99<50ms", yes, "≥ 4×", 3},
		"a rise far below the limit":    {carrying(9).scaled(doubling), "p99<2s", yes, "≥ 4×", 2},
		"a rise beyond the limit":       {carrying(9).scaled(doubling), "p50<9ms", no, "< 0.25×", 2},
		"a missing value":               {carrying(9), "memory<1GiB", unknown, "–", 2},
	} {
		t.Run(name, func(t *testing.T) {
			a := newSampledArchive(t, resultstest.SizingMultiples...)
			v := a.size(t, []sampledStore{c.store}, c.target).Verdict
			got := v.Sizing.Candidates[0]
			if got.Result != c.result || got.FormatHeadroom() != c.headroom || len(a.Archived) != c.runs {
				t.Errorf("result %q and headroom %q after %d runs; want %q and %q after %d\n%q",
					got.Result, got.FormatHeadroom(), len(a.Archived), c.result, c.headroom, c.runs, v.Sizing.Details)
			}
			if !slices.Equal(v.Required, []string{c.target}) || (len(v.Missed) == 0) != (c.result == yes) {
				t.Errorf("the verdict requires %q, and has missed %q", v.Required, v.Missed)
			}
			if got.MachineLimited != (c.store.machine > 0) || got.Observed != time.Duration(c.runs)*30*time.Second {
				t.Errorf("machine-limited: %v; observed for %v", got.MachineLimited, got.Observed)
			}
			if (v.Status == verdict.Pass) != (c.result == yes) || (v.Status == verdict.TargetMissed) != (c.result == no) {
				t.Errorf("the verdict is %q", v.Status)
			}
		})
	}
}

func TestAMissAtARaisedRateIsNotJudged(t *testing.T) {
	for _, target := range []string{"p99<50ms", "max<50ms"} {
		for capacity, want := range map[float64]sizing.StepResult{3: sizing.StepPass, 0.7: sizing.StepNotJudged} {
			a := newSampledArchive(t, resultstest.SizingMultiples...)
			a.raised = true
			got := a.size(t, []sampledStore{carrying(capacity)}, target).Verdict.Sizing.Candidates[0]
			if got.Result != want || got.MissedAt != nil {
				t.Errorf("%s at a capacity of %v: result %q and headroom %q, want %q", target, capacity, got.Result, got.FormatHeadroom(), want)
			}
		}
	}
}

func TestPrunedSizingIsNotJudged(t *testing.T) {
	a := newSampledArchive(t, ramp.Stated)
	stores := []sampledStore{carrying(9)}
	a.size(t, stores, "p99<50ms")
	a.Archived[0].PrunedAt = time.Unix(1, 0)
	if v := a.size(t, stores, "p99<50ms").Verdict; v.Status != verdict.NotJudged || len(a.Archived) != 2 {
		t.Errorf("the verdict is %q after %d runs", v.Status, len(a.Archived))
	}
}

func TestPooledSlidesMarkEveryResult(t *testing.T) {
	testenv.Slow(t)
	for _, copies := range []int{1, 4} {
		stores := slices.Repeat([]sampledStore{onMachine(1.5), onMachine(0.7), carrying(1.5), slowIf(func(r request) bool { return r.run == 0 }), carrying(0.7)}, copies)
		for i := range stores {
			stores[i].name = fmt.Sprint("store", i+1)
		}
		a := newSampledArchive(t, 0.5, 1, 2)
		a.Template.StartedAt = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
		c := a.size(t, stores, "p99<50ms")
		c.Verdict.Experiment = 1
		w := c.Workloads[0]
		testenv.Must(t, w.JudgeSizings(func(int64) (*verdict.Verdict, error) { return c.Verdict, nil }))
		figures := drawSlidesOf(t, w, plot.OfSizing()[:2])
		remarks := slices.Concat(figures[0].Panels[0].Marks[0].(chart.Bars).Remarks...)
		if want := slices.Repeat([]string{"meets", "not judged", "meets", "too close", "misses"}, copies); !slices.Equal(remarks, want) {
			t.Errorf("the bars are labelled %q, want %q", remarks, want)
		}
		lines := figures[1].Panels[0].Marks[0].(chart.Lines)
		if missed, open := countFlags(lines.Flags), countFlags(lines.Unjudged); missed != 2*copies || open != 3*copies {
			t.Errorf("%d points missed and %d are undecided, want %d and %d", missed, open, 2*copies, 3*copies)
		}
		for _, f := range figures {
			if footer := strings.Join(f.SlideFooter, " "); !strings.Contains(footer, w.From.UTC().Format(time.DateOnly)) {
				t.Errorf("the footer has no date: %s", footer)
			}
		}
	}
}

// The first two shapes must be decided. The others have stalls that a short experiment sees only by chance.
func TestSizingVerdictsOnSimulatedStores(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	const executions = 200
	for i, s := range []shape{
		{},
		{hiccups: 1, spread: 0.5, deployments: 0.1},
		{hiccups: 0.3, spread: 0.9, deployments: 0.1},
		{hiccups: 0.3, spread: 0.9, deployments: 0.3},
		{period: 30},
		{period: 100},
		{period: 300},
	} {
		for _, c := range []struct {
			ratio        float64 // of the true p99 to the limit
			right, wrong sizing.StepResult
			tolerated    float64
		}{
			{0.5, sizing.StepPass, sizing.StepFail, 0.02},
			{2, sizing.StepFail, sizing.StepPass, 0.05},
		} {
			store := s.withP99(c.ratio * shapeLimit).store(rand.New(rand.NewPCG(76, uint64(i))))
			counts := map[sizing.StepResult]float64{}
			for range executions {
				v := newSampledArchive(t, ramp.Stated).size(t, []sampledStore{store}, "p99<50ms").Verdict
				counts[v.Sizing.Candidates[0].Result]++
			}
			t.Logf("%+v at %v times the limit: %v", s, c.ratio, counts)
			if counts[c.wrong] > c.tolerated*executions || i < 2 && counts[c.right] < 0.9*executions {
				t.Errorf("%+v at %v times the limit has too many wrong or undecided results", s, c.ratio)
			}
		}
	}
}

func TestARiseIsExplained(t *testing.T) {
	store := carrying(9).scaled(func(r request) float64 { return 1 + r.at.Seconds()/30 })
	v := newSampledArchive(t, ramp.Stated).size(t, []sampledStore{store}, "p99<50ms").Verdict
	if !strings.Contains(fmt.Sprint(v.Sizing.Details), "rose from") || !strings.Contains(fmt.Sprint(v.Notes), "duration") {
		t.Errorf("details %q, remedies %q", v.Sizing.Details, v.Notes)
	}
}

// Every store starts with a p99 of half the limit.
func TestSizingVerdictsOnChangingStores(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	const executions = 100
	healthy := shape{hiccups: 1, spread: 0.5, deployments: 0.1}.withP99(shapeLimit / 2)
	random := rand.New(rand.NewPCG(76, 8))
	var stall time.Duration
	var speed float64
	for _, c := range []struct {
		name            string
		factor          func(request) float64
		quick, thorough [2]int // the range of the number of passes
	}{
		{"steady", func(request) float64 { return 1 }, [2]int{90, 100}, [2]int{95, 100}},
		{"warming up", func(r request) float64 { return 1 - min(r.at.Minutes(), 0.5) }, [2]int{90, 100}, [2]int{95, 100}},
		{"one stall", func(r request) float64 {
			if r.at == 0 {
				stall = time.Duration(random.Int64N(int64(30 * time.Second)))
			}
			if r.run == 0 && r.at >= stall && r.at < stall+100*time.Millisecond {
				return 30
			}
			return 1
		}, [2]int{85, 100}, [2]int{95, 100}},
		{"triples in ten minutes", func(r request) float64 { return 1 + r.at.Minutes()/5 }, [2]int{0, 100}, [2]int{0, 2}},
		{"one deployment in three is bad", func(r request) float64 {
			if r.at == 0 {
				speed = []float64{1, 1, 4}[random.IntN(3)]
			}
			return speed
		}, [2]int{0, 60}, [2]int{0, 30}},
	} {
		for form, want := range [][2]int{c.quick, c.thorough} {
			counts := map[sizing.StepResult]int{}
			for range executions {
				a := newSampledArchive(t, ramp.Stated)
				a.thorough = form == 1
				v := a.size(t, []sampledStore{healthy.store(random).scaled(c.factor)}, "p99<50ms").Verdict
				counts[v.Sizing.Candidates[0].Result]++
			}
			t.Logf("%s, thorough %v: %v", c.name, form == 1, counts)
			if passes := counts[sizing.StepPass]; passes < want[0] || passes > want[1] {
				t.Errorf("%s: %d passes, want %v", c.name, passes, want)
			}
		}
	}
}
