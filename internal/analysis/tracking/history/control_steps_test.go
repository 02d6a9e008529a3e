package history_test

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// changedIn returns the experiments with which a listed change begins, the oldest first.
func changedIn(h *history.History) (experiments []int64) {
	for _, c := range h.Changes {
		for _, s := range c.Shifts {
			experiments = append(experiments, s.Line.Series.Points[s.At].Runs[0].Experiment)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(experiments)))
}

func TestWhatChanged(t *testing.T) {
	joined := week{version: "1.0", alpha: 1, machine: 1, gamma: true}
	invalid := week{version: "2.0", alpha: 2.6, machine: 1, invalid: true}
	rough := week{version: "2.0", alpha: 2.6, machine: 1, rough: true}
	alone := week{version: "1.1", alpha: 0.5, machine: 1, alone: true}
	worse := week{version: "1.2", alpha: 0.8, machine: 1}
	for name, c := range map[string]struct {
		weeks   []week
		changed []int64
		side    string  // of the first change
		effect  float64 // of that change
	}{
		"nothing in twelve":        {weeks: times(12, usual)},
		"an upgrade in two":        {[]week{usual, upgraded}, []int64{2}, "alpha", 0.3},
		"an upgrade in twelve":     {slices.Concat(times(6, usual), times(6, upgraded)), []int64{7}, "alpha", 0.3},
		"an upgrade to no effect":  {weeks: []week{usual, {version: "1.1", alpha: 1, machine: 1}}},
		"a slower machine":         {weeks: []week{usual, slow}},
		"a slower disk":            {weeks: []week{usual, {version: "1.0", alpha: 1, machine: 1, slowDisk: true}}},
		"both at once":             {[]week{usual, both}, []int64{2}, "beta", -0.3},
		"a slow week before":       {[]week{usual, usual, slow, upgraded}, []int64{4}, "alpha", 0.3},
		"a slow first week":        {[]week{usual, both, upgraded, upgraded}, []int64{2}, "alpha", 0.3},
		"a slow week after":        {[]week{usual, upgraded, both}, []int64{2}, "alpha", 0.3},
		"slow ever after":          {slices.Concat(times(2, usual), times(2, upgraded), times(3, both)), []int64{3}, "alpha", 0.3},
		"one run after":            {[]week{usual, upgraded, rough}, []int64{2}, "alpha", 0.3},
		"a rollback":               {slices.Concat(times(4, usual), times(2, upgraded), times(4, usual)), []int64{5, 7}, "alpha", 1/1.3 - 1},
		"three upgrades in six":    {[]week{usual, upgraded, upgraded, worse, upgraded, upgraded}, []int64{2, 4, 5}, "alpha", 0.8/1.3 - 1},
		"the rival leaves":         {[]week{usual, usual, alone}, []int64{3}, "alpha", -0.5},
		"a slower store":           {[]week{usual, {version: "1.0", alpha: 0.7, machine: 1}}, []int64{2}, "alpha", -0.3},
		"a third store":            {weeks: slices.Concat(times(3, usual), times(3, joined))},
		"an invalid result":        {weeks: []week{usual, usual, invalid}},
		"one run":                  {weeks: []week{usual, usual, rough}},
		"an upgrade across that":   {[]week{usual, rough, reversed}, []int64{2}, "alpha", 1.6},
		"nothing that can be used": {weeks: []week{usual, invalid}},
	} {
		t.Run(name, func(t *testing.T) {
			h := historyOf(resultsOf(c.weeks, noNoise))
			if !slices.Equal(changedIn(h), c.changed) {
				t.Fatalf("the changes are in %v, want %v: %s", changedIn(h), c.changed, h.Headline)
			}
			if c.changed == nil {
				return
			}
			s := h.Changes[0].Effects[0].Typical
			if s.Line.Series.Side != c.side || math.Abs(s.Effect-c.effect) > 0.01 {
				t.Errorf("want %+.2f for %s: %s", c.effect, c.side, h.Headline)
			}
		})
	}
}

// noise holds standard deviations of logarithms: of each store in a whole execution, in one of its rows, and in one run.
type noise struct{ store, row, run float64 }

var storeNames = []string{"alpha", "beta", "gamma", "delta"}

// shape describes the executions of a history.
type shape struct {
	noise
	stores, setups, runs int
}

// execution returns a result in which alpha's throughput and p99 are multiplied by two factors.
func (s shape) execution(random *rand.Rand, number int, speed, p99 float64) result {
	r := result{&history.Measurement{Experiment: int64(number), Workload: "kv@1", Metric: metric.Of("throughput"), Paired: true}, map[place][]float64{}}
	r.Started = time.Date(2026, 3, 2+7*number, 10, 0, 0, 0, time.UTC)
	measure := func(level float64) (stats.Estimate, []float64) {
		level *= math.Exp(s.row * random.NormFloat64())
		var runs []float64
		sum := 0.0
		for range s.runs {
			runs = append(runs, math.Exp(s.run*random.NormFloat64()))
			sum += math.Log(runs[len(runs)-1])
		}
		return stats.Estimate{Value: level * math.Exp(sum/float64(s.runs)), N: s.runs}, runs
	}
	for i := range 2 * s.setups {
		op := []string{"writes", "reads"}[i%2]
		r.Cases = append(r.Cases, history.Case{Nodes: 3, Threads: 1 << (i / 2), Phase: op, Name: op})
	}
	for _, store := range storeNames[:s.stores] {
		level := math.Exp(s.store * random.NormFloat64())
		version := fmt.Sprint(speed * p99)
		for i, c := range r.Cases {
			v := history.Value{Side: store, Store: store, Version: version, Conditions: map[string]string{history.VersionKey: version}}
			v.Estimate, r.runs[place{store, c.Name, "throughput", c.Threads}] = measure(1000 * level * speed)
			v.P99, r.runs[place{store, c.Name, "p99", c.Threads}] = measure(1e7 / level * p99)
			r.Cases[i].Values = append(r.Cases[i].Values, v)
		}
		speed, p99 = 1, 1
	}
	return r
}

func (s shape) unchanged(random *rand.Rand, length int) (results []result) {
	for i := range length {
		results = append(results, s.execution(random, i+1, 1, 1))
	}
	return results
}

// In these shapes, the results vary by 2 % in some way.
var steadyShapes = map[string]shape{
	"each run":       {noise{run: 0.02}, 2, 5, 4},
	"each row":       {noise{row: 0.02, run: 0.02}, 2, 5, 3},
	"the lead":       {noise{store: 0.014, run: 0.02}, 2, 5, 3},
	"each store":     {noise{store: 0.02, run: 0.01}, 2, 5, 3},
	"three stores":   {noise{store: 0.014, run: 0.02}, 3, 3, 3},
	"only one store": {noise{store: 0.02, run: 0.01}, 1, 5, 4},
}

func TestLawHistoriesWithoutAChangeRarelyListAChange(t *testing.T) {
	testenv.Slow(t)
	const histories = 190
	shapes := map[string]shape{
		"noisy runs":            {noise{store: 0.014, run: 0.12}, 2, 5, 3},
		"noisy runs of one row": {noise{run: 0.1}, 1, 1, 3},
		"single runs":           {noise{store: 0.04, run: 0.04}, 1, 1, 1},
	}
	maps.Copy(shapes, steadyShapes)
	for name, s := range shapes {
		random := rand.New(rand.NewPCG(96, 1))
		listing := 0
		for i := range histories {
			if len(historyOf(s.unchanged(random, 2+i%19)).Changes) > 0 {
				listing++
			}
		}
		t.Logf("%s: %d of %d histories list a change", name, listing, histories)
		if listing > histories/20 {
			t.Errorf("%s: %d of %d histories list a change, want at most 5 %%", name, listing, histories)
		}
	}
}

func TestLawTwoExperimentsRevealAChange(t *testing.T) {
	testenv.Slow(t)
	const histories = 200
	for name, s := range steadyShapes {
		for _, c := range []struct{ speed, p99, min float64 }{{1.15, 1, 0.8}, {0.85, 1, 0.8}, {1, 2, 0.95}} {
			random := rand.New(rand.NewPCG(96, 2))
			found := 0.0
			for range histories {
				h := historyOf(append(s.unchanged(random, 1), s.execution(random, 2, c.speed, c.p99)))
				if len(h.Changes) == 0 {
					continue
				}
				l := h.Changes[0].Effects[0].Typical.Line
				if l.Series.Side == "alpha" && (l.Metric.Name == "p99") == (c.p99 > 1) {
					found++
				}
			}
			t.Logf("%s, %+v: found in %.0f %%", name, c, 100*found/histories)
			if found < c.min*histories {
				t.Errorf("%s, %+v: found in only %v of %d", name, c, found, histories)
			}
		}
	}
}

func TestLawLaterResultsWithdrawNoChange(t *testing.T) {
	testenv.Slow(t)
	random := rand.New(rand.NewPCG(96, 3))
	for range 60 {
		s := shape{noise{0.02, 0.02, 0.03}, 1 + random.IntN(3), 1 + random.IntN(3), []int{1, 3, 5}[random.IntN(3)]}
		results := s.unchanged(random, 1+random.IntN(10))
		speed, p99 := 0.5+random.Float64(), 0.5+2*random.Float64()
		planted := len(results)
		isPlanted := func(s *history.Shift) bool { return s.At == planted && s.Line.Series.Side == "alpha" }
		wasListed := false
		for range 10 {
			results = append(results, s.execution(random, len(results)+1, speed, p99))
			h := historyOf(results)
			listed := slices.ContainsFunc(h.Changes, func(c *history.Change) bool { return slices.ContainsFunc(c.Shifts, isPlanted) })
			if wasListed && !listed {
				t.Errorf("%+v: result %d withdraws the factors %.2f and %.2f in result %d: %s", s, len(results), speed, p99, planted+1, h.Headline)
			}
			wasListed = listed
		}
	}
}

func TestANewMachineAllowsMoreNoise(t *testing.T) {
	for _, c := range []struct {
		stores int
		speed  float64
		listed bool
	}{{2, 1.3, false}, {2, 3, true}, {1, 3, false}} {
		random := rand.New(rand.NewPCG(96, 4))
		s := shape{noise{run: 0.01}, c.stores, 2, 3}
		moved := s.execution(random, 2, c.speed, 1)
		for _, one := range moved.Cases {
			for _, v := range one.Values {
				v.Conditions[history.MachineKey] = "another"
			}
		}
		h := historyOf(append(s.unchanged(random, 1), moved))
		if len(h.Changes) > 0 != c.listed {
			t.Errorf("%+v: %s", c, h.Headline)
		}
	}
}
