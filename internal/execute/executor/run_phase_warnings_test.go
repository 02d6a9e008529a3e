package executor

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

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
