package executor

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/workloads"
)

func TestRatesOfAPhase(t *testing.T) {
	const ms = time.Millisecond
	cases := map[string]struct {
		every time.Duration // interval of progress reports
		ended time.Duration
		rates int
	}{
		"a short phase":              {250 * ms, 2 * time.Second, 8},
		"what is left is no rate":    {250 * ms, 2010 * ms, 8},
		"often":                      {100 * ms, 2 * time.Second, 10},
		"a long phase has not many":  {250 * ms, 10 * time.Minute, 120},
		"a phase without a progress": {time.Hour, 2 * time.Second, 1},
	}
	for name, c := range cases {
		var tr monitor.Trend
		tr.Start(time.Second)
		for at := c.every; at <= c.ended; at += c.every {
			tr.Add(time.Second+at, at.Milliseconds())
		}
		rates := tr.Rates(time.Second+c.ended, c.ended.Milliseconds())
		if len(rates) != c.rates || slices.ContainsFunc(rates, func(rate float64) bool { return rate != 1000 }) {
			t.Errorf("%s: %v, want %d times 1000", name, rates, c.rates)
		}
	}
}

// sliced returns the tally of a side on its own cluster, with a slice of 250 ms for each speed.
func sliced(t *testing.T, warm bool, speeds ...float64) *tally {
	side := &side{running: &running{}, loading: t.Context()}
	side.warm.Store(warm)
	sum := &tally{side: side}
	for i, speed := range speeds {
		sum.took += 250 * time.Millisecond
		sum.ops += int64(1000*speed) + int64(i%3)
		sum.trend.Add(sum.took, sum.ops)
	}
	return sum
}

func TestARiseThatWarmSidesShareIsTheMachines(t *testing.T) {
	flat := []float64{5, 5, 5, 5, 5, 5, 5, 5}
	rise := []float64{0.8, 0.8, 0.8, 0.8, 1.1, 1.1, 1.1, 1.1}
	fall := []float64{1.1, 1.1, 1.1, 1.1, 0.8, 0.8, 0.8, 0.8}
	steeper := []float64{0.5, 0.5, 0.5, 0.5, 1.1, 1.1, 1.1, 1.1}
	moreThreads := sliced(t, true, rise...)
	moreThreads.run.Threads = 16
	for name, c := range map[string]struct {
		own   []float64
		other *tally
		want  bool
	}{
		"a rise that is shared":             {rise, sliced(t, true, rise...), false},
		"a rise next to a constant side":    {rise, sliced(t, true, flat...), true},
		"a steeper rise than the other's":   {steeper, sliced(t, true, rise...), true},
		"a rise that a cold side shares":    {rise, sliced(t, false, rise...), true},
		"a rise in slices at another time":  {rise, moreThreads, true},
		"a rise next to a side with no ops": {rise, sliced(t, true), true},
		"a rise after the other side ended": {rise, sliced(t, true, flat[:3]...), true},
		"no rise, while the other falls":    {flat, sliced(t, true, fall...), false},
	} {
		own := sliced(t, true, c.own...)
		if got := own.stillWarming([]*tally{own, c.other}); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

// phaseValues collects the values that are written to a run.
type phaseValues struct {
	RunWriter
	written []record.PhaseValue
}

func (w *phaseValues) PhaseValue(v record.PhaseValue) error {
	w.written = append(w.written, v)
	return nil
}

func TestTheHalvesOfAPhaseAreCompared(t *testing.T) {
	for name, c := range map[string]struct {
		speeds []float64
		want   []float64
	}{
		"flat":              {[]float64{5, 5, 5, 5, 5, 5}, []float64{0}},
		"a climb":           {[]float64{4, 5, 6, 6, 6, 6}, []float64{0.2}},
		"a fall":            {[]float64{8, 8, 6, 6}, []float64{-0.25}},
		"a phase too short": {[]float64{4, 5, 6}, nil},
	} {
		side := sliced(t, true, c.speeds...)
		var w phaseValues
		archiveHalves(&w, &side.trend, "writes", side.took, side.ops)
		near := func(v record.PhaseValue, want float64) bool { return math.Abs(v.Value-want) < 0.001 }
		if !slices.EqualFunc(w.written, c.want, near) {
			t.Errorf("%s: %+v, want %v", name, w.written, c.want)
		}
	}
}

func TestOnlyTheFirstBriefWarmUpKeepsTheStoresMinimum(t *testing.T) {
	definition, err := workloads.Find("put-then-get@2")
	if err != nil {
		t.Fatal(err)
	}
	planned, _, err := definition.Bind(nil)
	if err != nil {
		t.Fatal(err)
	}
	var got []load.Auto
	for _, phase := range experiment.WithBriefWarmUp(planned.WithMinimumWarmUp(time.Minute, 100), planned).Phases {
		if phase.Auto != nil {
			got = append(got, *phase.Auto)
		}
	}
	want := []load.Auto{{Least: time.Minute, Ops: 100, Brief: true}, {Least: load.WarmUpLeast, Brief: true}}
	if !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
