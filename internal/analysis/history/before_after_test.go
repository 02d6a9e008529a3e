package history_test

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// markedAt returns the experiments that have a marked change, the oldest first.
func markedAt(table *history.Table) (experiments []int64) {
	for _, o := range slices.Backward(table.Comparisons()) {
		if o.Marked() {
			experiments = append(experiments, table.Rows[o.After].Experiment)
		}
	}
	return experiments
}

func TestWhatChanged(t *testing.T) {
	joined := week{version: "1.0", alpha: 1, machine: 1, gamma: true}
	invalid := week{version: "2.0", alpha: 2.6, machine: 1, invalid: true}
	rough := week{version: "2.0", alpha: 2.6, machine: 1, rough: true}
	alone := week{version: "1.1", alpha: 0.5, machine: 1, alone: true}
	worse := week{version: "1.2", alpha: 0.8, machine: 1}
	var drift []week
	for i := range 7 {
		drift = append(drift, week{version: "1.0", alpha: math.Pow(1.04, float64(i)), machine: 1})
	}
	for name, c := range map[string]struct {
		weeks  []week
		marked []int64
		says   string
	}{
		"nothing in twelve":        {times(12, usual), nil, "no mark"},
		"an upgrade in two":        {[]week{usual, upgraded}, []int64{2}, "throughput of alpha's writes rose by 30 %"},
		"an upgrade in twelve":     {slices.Concat(times(6, usual), times(6, upgraded)), []int64{7}, "rose"},
		"an upgrade to no effect":  {[]week{usual, {version: "1.1", alpha: 1, machine: 1}}, nil, "no mark"},
		"a slower machine":         {[]week{usual, slow}, nil, "no mark"},
		"a slower disk":            {[]week{usual, {version: "1.0", alpha: 1, machine: 1, slowDisk: true}}, nil, "no mark"},
		"both at once":             {[]week{usual, both}, []int64{2}, "beta's writes fell by 30 %"},
		"a slow week before":       {[]week{usual, usual, slow, upgraded}, []int64{4}, "rose by 30 %"},
		"a slow first week":        {[]week{usual, both, upgraded, upgraded}, []int64{2}, "rose by 30 %"},
		"a slow week after":        {[]week{usual, upgraded, both}, []int64{2}, "rose by 30 %"},
		"slow ever after":          {slices.Concat(times(3, usual), times(2, upgraded), times(7, both)), []int64{4}, "rose by 30 %"},
		"one run after":            {[]week{usual, upgraded, rough}, []int64{2}, "rose by 30 %"},
		"a rollback":               {slices.Concat(times(4, usual), times(2, upgraded), times(4, usual)), []int64{5, 7}, "from 1.1 to 1.0"},
		"three upgrades in six":    {[]week{usual, upgraded, upgraded, worse, upgraded, upgraded}, []int64{2, 4, 5}, ""},
		"two versions in turn":     {slices.Repeat([]week{usual, reversed}, 3), []int64{2, 3, 4, 5, 6}, ""},
		"the rival leaves":         {[]week{usual, usual, alone}, []int64{3}, "fell by 50 %"},
		"a slower store":           {[]week{usual, {version: "1.0", alpha: 0.7, machine: 1}}, []int64{2}, "when nothing recorded changed"},
		"a third store":            {slices.Concat(times(3, usual), times(3, joined)), nil, ""},
		"an invalid result":        {[]week{usual, usual, invalid}, nil, "no mark"},
		"one run":                  {[]week{usual, usual, rough}, nil, "no mark"},
		"an upgrade across that":   {[]week{usual, rough, reversed}, []int64{3}, "when alpha went from 1.0 to 2.0"},
		"nothing that can be used": {[]week{usual, invalid}, nil, "no mark"},
		"a drift":                  {drift, []int64{6}, "rose"},
	} {
		t.Run(name, func(t *testing.T) {
			table := history.TablesOf(resultsOf(c.weeks, noNoise))[0]
			if !slices.Equal(markedAt(table), c.marked) || !strings.Contains(table.MainMark(), c.says) {
				t.Errorf("the marks are in %v, want %v and %q:\n%s", markedAt(table), c.marked, c.says, table.MainMark())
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
func (s shape) execution(random *rand.Rand, number int, speed, p99 float64) *history.Result {
	r := &history.Result{Experiment: int64(number), Workload: "kv@1", Metric: metric.Of("throughput"), Paired: true}
	r.Started = time.Date(2026, 3, 2+7*number, 10, 0, 0, 0, time.UTC)
	measure := func(level float64) (stats.Estimate, []float64) {
		level *= math.Exp(s.row * random.NormFloat64())
		var runs []float64
		sum := 0.0
		for range s.runs {
			runs = append(runs, level*math.Exp(s.run*random.NormFloat64()))
			sum += math.Log(runs[len(runs)-1])
		}
		return stats.Estimate{Value: math.Exp(sum / float64(s.runs)), N: s.runs}, runs
	}
	for i := range 2 * s.setups {
		op := []string{"writes", "reads"}[i%2]
		r.Cases = append(r.Cases, history.Case{Setup: history.Setup{Nodes: 3, Threads: 1 << (i / 2)}, Operation: history.Operation{Phase: op, Name: op}})
	}
	for _, store := range storeNames[:s.stores] {
		level := math.Exp(s.store * random.NormFloat64())
		version := fmt.Sprint(speed * p99)
		for i := range r.Cases {
			v := history.Value{Subject: history.Subject{Side: store, Store: store, Version: version, Conditions: map[string]string{history.VersionKey: version}}}
			v.Estimate, v.Runs = measure(1000 * level * speed)
			v.P99, v.P99Runs = measure(1e7 / level * p99)
			r.Cases[i].Values = append(r.Cases[i].Values, v)
		}
		speed, p99 = 1, 1
	}
	return r
}

func (s shape) unchanged(random *rand.Rand, length int) (results []*history.Result) {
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

func TestLawHistoriesWithoutAChangeRarelyHaveAMark(t *testing.T) {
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
		marked := 0
		for i := range histories {
			if history.TablesOf(s.unchanged(random, 2+i%19))[0].Marked() {
				marked++
			}
		}
		t.Logf("%s: %d of %d histories have a mark", name, marked, histories)
		if marked > histories/20 {
			t.Errorf("%s: %d of %d histories have a mark, want at most 5 %%", name, marked, histories)
		}
	}
}

func TestLawTwoExperimentsRevealAChange(t *testing.T) {
	testenv.Slow(t)
	const histories = 200
	for name, s := range steadyShapes {
		for _, c := range []struct{ speed, p99, least float64 }{{1.15, 1, 0.8}, {0.85, 1, 0.8}, {1, 2, 0.95}} {
			random := rand.New(rand.NewPCG(96, 2))
			found := 0.0
			for range histories {
				o := history.TablesOf(append(s.unchanged(random, 1), s.execution(random, 2, c.speed, c.p99)))[0].Comparisons()[0]
				line, m := o.Main()
				if line != nil && o.Side == "alpha" && (m == 1) == (c.p99 > 1) {
					found++
				}
			}
			t.Logf("%s, %+v: found in %.0f %%", name, c, 100*found/histories)
			if found < c.least*histories {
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
		var earlier []string
		for range 10 {
			results = append(results, s.execution(random, len(results)+1, speed, p99))
			table := history.TablesOf(results)[0]
			var marked []string
			for _, o := range table.Comparisons() {
				if !o.Marked() {
					continue
				}
				if o.Before < planted && planted <= o.After { // later results may refute a false mark
					marked = append(marked, fmt.Sprint(o.Side, o.Before, o.After))
				}
			}
			if slices.ContainsFunc(earlier, func(text string) bool { return !slices.Contains(marked, text) }) {
				t.Fatalf("%+v: result %d withdraws one of %q: %q", s, len(results), earlier, marked)
			}
			earlier = marked
		}
	}
}

func TestANewMachineAllowsMoreNoise(t *testing.T) {
	for _, c := range []struct {
		stores int
		speed  float64
		marked bool
	}{{2, 1.3, false}, {2, 3, true}, {1, 3, false}} {
		random := rand.New(rand.NewPCG(96, 4))
		s := shape{noise{run: 0.01}, c.stores, 2, 3}
		moved := s.execution(random, 2, c.speed, 1)
		for _, one := range moved.Cases {
			for _, v := range one.Values {
				v.Conditions[history.MachineKey] = "another"
			}
		}
		table := history.TablesOf(append(s.unchanged(random, 1), moved))[0]
		if table.Marked() != c.marked {
			t.Errorf("%+v: %s", c, table.MainMark())
		}
	}
}
