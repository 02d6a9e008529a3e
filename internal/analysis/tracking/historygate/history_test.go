package historygate_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/workloads"
)

// slowNights makes p99 60 % higher in the nights [from, until), and then applies `also` to them.
func slowNights(from, until int, also func(*comparisontest.Record)) func(int, *comparisontest.Record) {
	return func(night int, r *comparisontest.Record) {
		if night >= from && night < until {
			if comparisontest.SlowTail(r, 1.6); also != nil {
				also(r)
			}
		}
	}
}

func upgraded(r *comparisontest.Record) { r.StoreVersion = "3.5.16" }
func moved(r *comparisontest.Record)    { r.Machine = "slow CPU" }

func TestHistoryFindsPlantedChanges(t *testing.T) {
	onEtcd := func(plant func(int, *comparisontest.Record)) func(int, *comparisontest.Record) {
		return func(night int, r *comparisontest.Record) {
			if r.Store == "etcd" {
				plant(night, r)
			}
		}
	}
	for name, c := range map[string]struct {
		plant       func(int, *comparisontest.Record)
		want        []string
		unconfirmed int
	}{
		"constant":                {},
		"step at an upgrade":      {plant: onEtcd(slowNights(14, 24, upgraded)), want: []string{"night 14 p99×6 store-version: regression"}},
		"step without a cause":    {plant: slowNights(9, 24, nil), want: []string{"night 9 p99×18: regression"}},
		"move to another machine": {plant: slowNights(12, 24, moved), want: []string{"night 12 p99×18 machine: conditions"}},
		"lone outlier":            {plant: slowNights(11, 12, nil)},
		"outlier at an upgrade": {plant: func(n int, r *comparisontest.Record) {
			slowNights(11, 12, nil)(n, r)
			r.StoreVersion = strconv.FormatBool(n >= 11)
		}},
		"the last result":          {plant: slowNights(23, 24, nil), unconfirmed: 1},
		"the last two results":     {plant: onEtcd(slowNights(22, 24, upgraded)), want: []string{"night 22 p99×6 store-version: regression"}},
		"upgrade and move at once": {plant: slowNights(12, 24, func(r *comparisontest.Record) { moved(r); upgraded(r) }), want: []string{"night 12 p99×18 machine store-version: conditions"}},
		"new workload version": {
			plant: slowNights(12, 24, func(r *comparisontest.Record) { r.WorkloadSHA256 = "w2" }),
			want:  []string{"night 12 p99×18 workload-version: conditions"},
		},
		"harmless upgrade two nights after a move": {
			plant: func(n int, r *comparisontest.Record) {
				slowNights(10, 24, moved)(n, r)
				r.StoreVersion = strconv.FormatBool(n >= 12)
			},
			want: []string{"night 10 p99×18 machine: conditions"},
		},
		"step one night before an upgrade": {
			plant: func(n int, r *comparisontest.Record) {
				slowNights(11, 24, nil)(n, r)
				r.StoreVersion = strconv.FormatBool(n >= 12)
			},
			want: []string{"night 11 p99×18: regression"},
		},
		"a build label for each night": {
			plant: func(n int, r *comparisontest.Record) {
				r.Labels = map[string]string{"build": strconv.Itoa(100 + n)}
				slowNights(15, 24, nil)(n, r)
			},
			want: []string{"night 15 p99×18 label.build: regression"},
		},
		"regression and rollback": {
			plant: onEtcd(slowNights(8, 16, upgraded)),
			want:  []string{"night 8 p99×6 store-version: regression", "night 16 p99×6 store-version: improvement"},
		},
		"paired runs": {
			plant: func(n int, r *comparisontest.Record) { r.Paired = true; onEtcd(slowNights(14, 24, upgraded))(n, r) },
			want:  []string{"night 14 p99×6 store-version: regression"},
		},
		"too few samples are no improvement": {plant: func(n int, r *comparisontest.Record) {
			if n >= 12 {
				r.Ops, r.P99 = 20, r.P50
			}
		}},
		"failed runs are no change": {plant: slowNights(12, 18, func(r *comparisontest.Record) { r.State = record.Failed })},
	} {
		t.Run(name, func(t *testing.T) {
			h := comparisontest.Nightly{Nights: 24, Repeats: 3, Series: 18, Plant: c.plant}.History(t)
			var got []string
			for _, change := range h.Changes {
				got = append(got, comparisontest.DescribeChange(change))
				e := change.Effects[0]
				isRecent := e.Typical.Until-e.Typical.At < history.FewestInLevel
				if size := max(e.After/e.Before, e.Before/e.After); math.Abs(size-1.6) > 0.05 || !isRecent && (*e.Low >= *e.Effect || *e.High <= *e.Effect) {
					t.Errorf("size %v: %s", size, e.Text)
				}
			}
			if !slices.Equal(got, c.want) || len(h.Series) != 18 || len(h.Unconfirmed) != c.unconfirmed {
				t.Errorf("changes %q in %d series, want %q; unconfirmed: %q", got, len(h.Series), c.want, h.Unconfirmed)
			}
			if _, err := json.Marshal(jsondoc.NewHistory(h)); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestAHistoryShowsGeometricMeansOfPairedRunsAndItsGateJudgesMedians(t *testing.T) {
	var records []comparisontest.Record
	for repeat, rate := range []float64{1000, 1000, 1000, 1000.0 / 16} {
		records = append(records, comparisontest.Record{
			Run: int64(repeat + 1), Experiment: 1, Repeat: repeat, Paired: true, Store: "etcd", Nodes: 1, Threads: 1, Phase: "set", Op: "set", Ops: 1000, Throughput: rate,
		})
	}
	for want, thresholds := range map[int][]string{500: nil, 1000: {"throughput<-10%"}} {
		line := comparisontest.HistoryOf(t, comparisontest.Measured(t, records), difference.Criteria{}, thresholds...).Series[0].Lines[0]
		if line.Metric.Name != "throughput" || int(line.Values[0]+0.5) != want {
			t.Errorf("with the thresholds %q, %s is %v, want %d", thresholds, line.Metric.Name, line.Values, want)
		}
	}
}

func TestAChangeKeepsItsDateNextToAWiderOne(t *testing.T) {
	for _, workload := range []string{"kv", "locks"} {
		for _, own := range []int{7, 9} {
			h := comparisontest.Nightly{Nights: 16, Series: 12, Plant: func(night int, r *comparisontest.Record) {
				r.Workload = "locks"
				if r.Store == "nats" {
					r.Workload = workload
				}
				if r.Store == "etcd" && night >= 8 {
					r.Throughput *= 0.6
					comparisontest.SlowTail(r, 1.6)
				}
				if r.Store == "nats" && r.Threads == 1 && r.Nodes == 1 && night >= own {
					comparisontest.SlowTail(r, 2)
				}
			}}.History(t)
			var nights []int
			for _, c := range h.Changes {
				nights = append(nights, int(c.Time.Sub(comparisontest.FirstNight).Hours()/24))
			}
			if !slices.Equal(nights, []int{8, own}) {
				t.Errorf("%s: changes in the nights %v, want 8 and %d", workload, nights, own)
			}
		}
	}
}

func TestHistoryCountsChangesBelowTheMargin(t *testing.T) {
	m := comparisontest.Measured(t, comparisontest.Nightly{Nights: 24, Plant: slowNights(12, 24, nil)}.Records())
	if h := comparisontest.HistoryOf(t, m, difference.Criteria{Margin: 0.8}, "p99>+20%"); len(h.Changes) != 0 || h.Small != 1 || h.Verdict.Status != verdict.Regression {
		t.Errorf("%d changes, %d small, verdict %+v", len(h.Changes), h.Small, h.Verdict)
	}
}

func TestHistorySeparatesVersionsMeasuredSideBySide(t *testing.T) {
	for name, c := range map[string]struct {
		candidate func(night int) string // its version
		apart     bool                   // each version has its own experiment
		named     bool
	}{
		"one experiment":            {candidate: func(int) string { return "3.6.0" }},
		"two experiments":           {candidate: func(int) string { return "3.6.0" }, apart: true},
		"nightly version":           {candidate: func(n int) string { return fmt.Sprint("3.6.0-dev.", n) }},
		"nightly version, apart":    {candidate: func(n int) string { return fmt.Sprint("3.6.0-dev.", n) }, apart: true},
		"nightly version and names": {candidate: func(n int) string { return fmt.Sprint("3.6.0-dev.", n) }, named: true},
	} {
		t.Run(name, func(t *testing.T) {
			h := comparisontest.Nightly{Nights: 24, Repeats: 2, Plant: func(night int, r *comparisontest.Record) {
				if c.named {
					r.Labels = map[string]string{"setup": strconv.Itoa(r.Repeat)}
				}
				if c.apart {
					r.Experiment = r.Run
				}
				if r.Repeat == 0 {
					slowNights(14, 24, upgraded)(night, r)
					return
				}
				r.StoreVersion = c.candidate(night)
				comparisontest.SlowTail(r, 3)
			}}.History(t)
			if len(h.Series) != 2 || len(h.Changes) != 1 || comparisontest.DescribeChange(h.Changes[0]) != "night 14 p99×1 store-version: regression" || h.Changes[0].Events[0].To != "3.5.16" {
				t.Errorf("%d series: %s", len(h.Series), h.Headline)
			}
		})
	}
}

func TestHistoryOfImportedRunsHasOnePointPerSession(t *testing.T) {
	m := comparisontest.Measured(t, comparisontest.Nightly{Nights: 20, Repeats: 5, Plant: slowNights(10, 20, upgraded)}.Records())
	for i := range m.Runs {
		m.Runs[i].Experiment, m.Runs[i].Origin = 1, &record.Origin{Kind: record.External}
	}
	slices.Reverse(m.Runs)
	h := comparisontest.HistoryOf(t, m, difference.Criteria{})
	if len(h.Series) != 1 || h.Series[0].Results != 20 || len(h.Changes) != 1 || comparisontest.DescribeChange(h.Changes[0]) != "night 10 p99×1 store-version: regression" {
		t.Errorf("%+v", h)
	}
}

func TestHistoryNamesEveryBuildThatMayBeTheCause(t *testing.T) {
	h := comparisontest.Nightly{Nights: 24, Plant: func(night int, r *comparisontest.Record) {
		r.Labels = map[string]string{"build": strconv.Itoa(night)}
		if slowNights(12, 24, nil)(night, r); night == 11 || night == 12 {
			r.Ops = 20 // p99 is unknown
		}
	}}.History(t)
	if len(h.Changes) != 1 || h.Changes[0].Events[0].From != "10" || h.Changes[0].Events[0].To != "13" {
		t.Errorf("%+v", h.Changes[0])
	}
}

// historyNoises are models of a machine whose performance does not change.
func historyNoises() map[string]func() func(*rand.Rand, int, int) float64 {
	type noise = func(rng *rand.Rand, night, series int) float64
	stateless := func(n noise) func() noise { return func() noise { return n } }
	// shared adds noise that all repeats of a night share, and that may carry over to the next night.
	shared := func(perSeries bool, carried float64) func() noise {
		return func() noise {
			var level [18]float64
			var nights [18]int
			return func(rng *rand.Rand, night, s int) float64 {
				if !perSeries {
					s = 0
				}
				if nights[s] <= night {
					level[s], nights[s] = carried*level[s]+0.08*rng.NormFloat64(), night+1
				}
				return level[s] + 0.02*rng.NormFloat64()
			}
		}
	}
	return map[string]func() noise{
		"normal": stateless(func(rng *rand.Rand, _, _ int) float64 { return 0.1 * rng.NormFloat64() }),
		"heavy tails": stateless(func(rng *rand.Rand, _, _ int) float64 { // Student's t with 2 degrees of freedom
			return 0.08 * rng.NormFloat64() / math.Sqrt(rng.ExpFloat64()+1e-3)
		}),
		"outliers": stateless(func(rng *rand.Rand, _, _ int) float64 {
			if rng.IntN(20) == 0 {
				return rng.Float64()
			}
			return 0.05 * rng.NormFloat64()
		}),
		"shared by repeats":    shared(true, 0),
		"shared by all series": shared(false, 0),
		"autocorrelated":       shared(true, 0.3),
	}
}

func TestConstantHistoriesRarelyListAChange(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	// These models often put a newest result beyond the threshold, which is rightly inconclusive.
	extraInconclusive := map[string]int{"heavy tails": 25, "outliers": 55, "shared by all series": 25}
	shapes := []comparisontest.Nightly{{Nights: 8}, {Nights: 24, Repeats: 2}}
	for name, noise := range historyNoises() {
		for _, n := range shapes {
			listed, failed, inconclusive := 0, 0, 0
			for seed := range 100 {
				n.Series, n.Seed, n.Noise = 18, uint64(seed), noise()
				h := n.History(t, "p99>+20%")
				listed += min(1, len(h.Changes))
				if status := h.Verdict.Status; status == verdict.Inconclusive { // no alarm: it exits with 0
					inconclusive++
				} else if status != verdict.Pass {
					failed++
				}
			}
			t.Logf("%s, %d nights of %d repeats: %d of 100 list a change, %d fail, %d are inconclusive", name, n.Nights, max(1, n.Repeats), listed, failed, inconclusive)
			if listed > 5 || failed > 5 || failed+inconclusive > 5+extraInconclusive[name] {
				t.Errorf("%s, %d nights: too many false alarms", name, n.Nights)
			}
		}
	}
}

// A gate that called every history inconclusive would have no false alarms either. With noise of
// about 2 %, a healthy history must pass a threshold of 20 %.
func TestQuietConstantHistoriesPass(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	for name, newNoise := range historyNoises() {
		for _, n := range []comparisontest.Nightly{{Nights: 8, Series: 18}, {Nights: 24, Repeats: 2, Series: 18}} {
			passed := 0
			for seed := range uint64(100) {
				noise := newNoise()
				n.Seed = seed
				n.Noise = func(rng *rand.Rand, night, series int) float64 { return noise(rng, night, series) / 5 }
				if n.History(t, "p99>+20%").Verdict.Status == verdict.Pass {
					passed++
				}
			}
			t.Logf("%s, %d nights: %d of 100 pass", name, n.Nights, passed)
			if passed < 95 {
				t.Errorf("%s, %d nights: too few healthy histories pass", name, n.Nights)
			}
		}
	}
}

func TestHistoryFindsAStepInNoise(t *testing.T) {
	testenv.Slow(t)
	for _, nights := range []int{12, 24} {
		exact := 0
		for seed := range 100 {
			h := comparisontest.Nightly{Nights: nights, Series: 18, Seed: uint64(seed), Noise: historyNoises()["outliers"](), Plant: func(night int, r *comparisontest.Record) {
				if r.Store == "etcd" {
					slowNights(nights/2, nights, upgraded)(night, r)
				}
			}}.History(t)
			if len(h.Changes) == 1 && len(h.Changes[0].Events) == 1 && h.Changes[0].Time.Equal(comparisontest.FirstNight.AddDate(0, 0, nights/2)) {
				exact++
			}
		}
		t.Logf("%d nights: %d of 100 list exactly the upgrade", nights, exact)
		if exact < 85 {
			t.Errorf("%d nights: found in only %d of 100", nights, exact)
		}
	}
}

func TestHistoryOfALongSeries(t *testing.T) {
	h := comparisontest.Nightly{Nights: 5000, Plant: func(night int, r *comparisontest.Record) {
		slowNights(1000, 1008, nil)(night, r)
		slowNights(3333, 5000, upgraded)(night, r)
	}}.History(t)
	var got []string
	for _, c := range h.Changes {
		got = append(got, comparisontest.DescribeChange(c))
	}
	if want := []string{"night 3333 p99×1 store-version: regression", "night 1000 p99×1: regression", "night 1008 p99×1: improvement"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// Erratic values, gaps and events must give ordered levels, and never blame the store for a move.
func TestErraticHistoriesAreConsistent(t *testing.T) {
	for seed := range uint64(150) {
		rng := rand.New(rand.NewPCG(seed, 1))
		factor, machine, version, last := 1.0, 0, 0, -1
		h := comparisontest.Nightly{Nights: 1 + rng.IntN(60), Series: 2, Seed: seed, Plant: func(night int, r *comparisontest.Record) {
			if night > last {
				last = night
				switch rng.IntN(24) {
				case 0, 1, 2, 3:
					factor = float64(rng.IntN(4))
				case 4:
					machine++
				case 5, 6:
					version = rng.IntN(3)
				}
			}
			r.Machine, r.StoreVersion, r.Throughput = strconv.Itoa(machine), strconv.Itoa(version), 1000*factor
			switch comparisontest.SlowTail(r, 1+factor); rng.IntN(20) {
			case 0:
				r.Ops = 20
			case 1:
				r.Run = 0
			case 2:
				r.Errors = 500
			}
		}}.History(t, "p99>+20%", "throughput<-10%")
		if _, err := json.Marshal(jsondoc.NewHistory(h)); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
		for _, c := range h.Changes {
			for _, s := range c.Shifts {
				points := s.Line.Series.Points
				if s.From >= s.At || s.At >= s.Until || points[s.From].Runs[0].Environment != points[s.Until-1].Runs[0].Environment && !c.Conditions {
					t.Errorf("seed %d: points %d, %d, %d: %s", seed, s.From, s.At, s.Until, c.Sentence)
				}
			}
		}
	}
}

func TestRoundedValuesAreNotANewLevel(t *testing.T) {
	h := comparisontest.Nightly{Nights: 8, Series: 18, Plant: func(night int, r *comparisontest.Record) {
		if r.P99 = 3 * time.Millisecond; r.Position == 0 && night >= 4 {
			r.P99 = 4 * time.Millisecond
		}
	}}.History(t)
	if len(h.Changes) > 0 {
		t.Error(h.Changes[0].Sentence)
	}
}

func TestPlacementByRoleKeepsSeriesAndGate(t *testing.T) {
	const upgrade = 14
	for name, slowFrom := range map[string]int{"healthy": 24, "regressed before": 8, "regressed at the upgrade": upgrade} {
		t.Run(name, func(t *testing.T) {
			job := comparisontest.Nightly{Nights: 24, Repeats: 3, Plant: slowNights(slowFrom, 24, nil)}
			m := comparisontest.Measured(t, job.Records())
			for i := upgrade * job.Repeats; i < len(m.Runs); i++ {
				m.Runs[i].Setup = append([]byte(`{"by_role":true,`), m.Runs[i].Setup[1:]...)
			}
			h := comparisontest.HistoryOf(t, m, difference.Criteria{}, "p99>+20%")
			if len(h.Series) != 1 || h.Verdict.Status != job.History(t, "p99>+20%").Verdict.Status {
				t.Fatalf("%d series, verdict %+v", len(h.Series), h.Verdict)
			}
			if events := h.Series[0].Events; len(events) != 1 || events[0].Key != "client-placement" {
				t.Errorf("events: %+v", events)
			}
			if slowFrom == upgrade && comparisontest.DescribeChange(h.Changes[0]) != "night 14 p99×1 client-placement: regression" {
				t.Error(comparisontest.DescribeChange(h.Changes[0]))
			}
		})
	}
}

func TestAFixedRateIsNotTheResultOfAHistory(t *testing.T) {
	d, err := workloads.Find("lock")
	testenv.Must(t, err)
	for rate, want := range map[float64]string{0: "throughput", 1000: "p50"} {
		paced := func(_ int, r *comparisontest.Record) {
			r.Workload = d.Name
			r.Definition = string(d.Text())
			r.Phase = "contend"
			r.Offered.Rate = rate
		}
		ends := comparisontest.Nightly{Nights: 2, Repeats: 4, Ops: []string{"lock"}, Plant: paced}.History(t).List(nil).Ends
		if len(ends) != 1 || ends[0].Line.Metric.Name != want {
			t.Errorf("at a rate of %v, the ends are not those of %s: %+v", rate, want, ends)
		}
	}
}
