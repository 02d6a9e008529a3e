package history_test

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// week describes an experiment in which beta is twice as fast as alpha, unless alpha's speed is not 1.
type week struct {
	version        string
	alpha, machine float64
	gamma          bool // a third store, which is as fast as beta
	invalid, rough bool
	alone          bool // without beta
	slowDisk       bool // halves the writes of all stores
	failing        bool
	fewerThreads   bool
}

var (
	usual    = week{version: "1.0", alpha: 1, machine: 1}
	upgraded = week{version: "1.1", alpha: 1.3, machine: 1}
	slow     = week{version: "1.0", alpha: 1, machine: 0.7}
	both     = week{version: "1.1", alpha: 1.3, machine: 0.7}
	reversed = week{version: "2.0", alpha: 2.6, machine: 1}
)

// result returns the result of a week. `noise` gives the error of each ratio, as a logarithm.
func (w week) result(number int, noise func(setup int) float64) result {
	r := result{&history.Measurement{Experiment: int64(number), Workload: "kv@1", Metric: metric.Of("throughput"), Paired: true}, map[place][]float64{}}
	r.Started = time.Date(2026, 3, 2+7*number, 10, 0, 0, 0, time.UTC)
	if w.invalid {
		r.Invalid = "interference"
	}
	if w.failing {
		r.Failures = "37 % of get operations failed"
	}
	machine := w.machine
	for i, threads := range []int{64, 16, 4, 1} {
		if w.fewerThreads && threads == 64 {
			continue
		}
		for _, op := range []string{"writes", "reads"} {
			w.machine = machine
			if w.slowDisk && op == "writes" {
				w.machine /= 2
			}
			c := history.Case{Nodes: 3, Threads: threads, Phase: op, Name: op}
			w.addStore(r, &c, "alpha", w.version, w.alpha*math.Exp(noise(i)))
			if !w.alone {
				w.addStore(r, &c, "beta", "5.0", 2)
			}
			if w.gamma {
				w.addStore(r, &c, "gamma", "9", 2)
			}
			r.Cases = append(r.Cases, c)
		}
	}
	return r
}

func (w week) addStore(r result, c *history.Case, store, version string, speed float64) {
	value := 1000 * speed * w.machine
	estimate := stats.Estimate{Value: value, Low: value / 1.05, High: value * 1.05, N: 4}
	for _, other := range c.Values {
		lead := history.Lead{Ahead: store, Behind: other.Side}
		ratio := value / other.Estimate.Value
		if ratio < 1 {
			ratio = 1 / ratio
			lead.Ahead, lead.Behind = lead.Behind, lead.Ahead
		}
		lead.Ratio = finding.Ratio{Value: ratio, Low: ratio / 1.05, High: ratio * 1.05, Confidence: 0.95, Outcome: finding.Differs}
		if w.rough {
			lead.Ratio = finding.Ratio{Value: ratio, High: math.Inf(1), Outcome: finding.Inconclusive}
		}
		c.Leads = append(c.Leads, lead)
	}
	runs := []float64{1 / 1.02, 1.02, 1 / 1.01, 1.01}
	if w.rough {
		estimate.N = 1
		runs = []float64{1}
	}
	r.runs[place{store, c.Name, "throughput", c.Threads}] = runs
	subject := history.Subject{Side: store, Store: store, Version: version, Conditions: map[string]string{history.VersionKey: version}}
	c.Values = append(c.Values, history.Value{Subject: subject, Estimate: estimate})
}

func resultsOf(weeks []week, noise func(int) float64) (all []result) {
	for i, w := range weeks {
		all = append(all, w.result(i+1, noise))
	}
	return all
}

func times(n int, w week) []week { return slices.Repeat([]week{w}, n) }

func noNoise(int) float64 { return 0 }

func TestLawOrderDoesNotMatter(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 3))
	results := resultsOf([]week{usual, slow, both, upgraded, reversed, usual}, func(int) float64 { return 0.02 * random.NormFloat64() })
	encode := func() string {
		text, err := json.Marshal(moreslices.Map(tablesOf(results), jsondoc.NewOverTime))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	want := encode()
	for range 20 {
		random.Shuffle(len(results), func(i, j int) { results[i], results[j] = results[j], results[i] })
		if got := encode(); got != want {
			t.Fatalf("got %s\nwant %s", got, want)
		}
	}
}

func TestLawEveryUpgradeAndFailureIsShown(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 5))
	sometimes := func() bool { return random.IntN(4) == 0 }
	for range 300 {
		weeks := make([]week, 2+random.IntN(9))
		for i := range weeks {
			weeks[i] = []week{usual, upgraded, slow, both, reversed}[random.IntN(5)]
			for _, flag := range []*bool{&weeks[i].gamma, &weeks[i].invalid, &weeks[i].rough, &weeks[i].alone, &weeks[i].slowDisk, &weeks[i].failing, &weeks[i].fewerThreads} {
				*flag = sometimes()
			}
		}
		table := tablesOf(resultsOf(weeks, func(int) float64 { return 0.02 * random.NormFloat64() }))[0]
		for i, row := range table.Rows[1:] {
			upgraded := weeks[i].version != weeks[i+1].version
			if len(row.Changed) > 0 != upgraded {
				t.Fatalf("row %d of %+v has the changes %+v", i+1, weeks, row.Changed)
			}
		}
		if weeks[len(weeks)-1].failing && !strings.Contains(strings.Join(table.Notes, " "), "Requests failed") {
			t.Fatalf("%+v hides its failed requests: %s", weeks, table.Notes)
		}
	}
}

func TestAnUpgradeIsNamedInEverySetup(t *testing.T) {
	newest := upgraded
	newest.fewerThreads = true
	results := resultsOf([]week{usual, usual, usual, newest}, noNoise)
	results[3].Incomplete = true
	h, tables := analyze(results)
	table := tables[0]
	text := h.Headline
	if table.Setup.Threads != 64 || table.Newest().Marker() != "alpha 1.1" || !strings.Contains(text, "when alpha went from 1.0 to 1.1") {
		t.Errorf("the table is %s, with the marker %q: %s", table.Setup, table.Newest().Marker(), text)
	}
}

func TestOtherSettingsGetAnotherTable(t *testing.T) {
	results := resultsOf(times(5, usual), noNoise)
	for i, r := range results {
		r.Settings = map[string]string{"param.size": []string{"1KB", "4KB", "1KB", "4KB", "9KB"}[i]}
	}
	tables := tablesOf(results)
	if len(tables) != 2 || tables[0].Settings != "size 4KB" || tables[1].Settings != "size 1KB" {
		t.Fatalf("got %d tables: %+v", len(tables), tables)
	}
}
