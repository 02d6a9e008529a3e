package monitor

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

const (
	trendStart = 3 * time.Second
	part       = 250 * time.Millisecond
)

// closedLoop returns a trend with the given operations in each quarter of a second.
func closedLoop(ops ...float64) *Trend {
	took := time.Duration(len(ops)) * part
	t := NewTrend(trendStart, took, Latency{})
	for i, n := range ops {
		for k := range int(n) {
			at := int64(trendStart + time.Duration(i)*part + time.Duration(k)*part/time.Duration(n))
			t.Add([]sample.Sample{{Intended: at, Start: at, Op: sample.OpSet}})
		}
	}
	t.End(trendStart + took)
	return t
}

// openLoop returns a trend whose watch events have the given speed in each quarter of a second. Its writes are steady.
func openLoop(speeds ...float64) *Trend {
	took := time.Duration(len(speeds)) * part
	t := NewTrend(trendStart, took, Latency{Percent: 99, Ops: []sample.Op{sample.OpWatch}})
	for i, speed := range speeds {
		at := int64(trendStart + time.Duration(i)*part)
		for range minWindowOps {
			t.Add([]sample.Sample{
				{Intended: at, Start: at, Latency: int64(time.Second), Op: sample.OpSet},
				{Intended: at, Start: at, Latency: int64(1e9 / speed), Op: sample.OpWatch},
			})
		}
	}
	t.End(trendStart + took)
	return t
}

func TestRisingThroughput(t *testing.T) {
	flat := closedLoop(50, 50, 50, 50, 50, 50, 50, 50)
	rise := closedLoop(80, 81, 82, 80, 110, 111, 112, 110)
	for name, c := range map[string]struct {
		own  *Trend
		warm []*Trend
		want bool
	}{
		"steady":                            {flat, nil, false},
		"warming up":                        {closedLoop(5, 6, 7, 8, 9, 10, 11, 12, 12, 12, 12, 12), nil, true},
		"a late jump":                       {closedLoop(10, 10, 10, 10, 10, 10, 10, 10, 10, 10, 11, 14), nil, false},
		"slowing":                           {closedLoop(12, 12, 12, 10, 10, 10, 8, 8, 8, 6, 6, 6), nil, false},
		"too short":                         {closedLoop(1, 2, 3, 4, 5), nil, false},
		"stalled":                           {closedLoop(make([]float64, 12)...), nil, false},
		"a rise that is shared":             {rise, []*Trend{rise}, false},
		"a rise next to a constant side":    {rise, []*Trend{flat}, true},
		"a steeper rise than the other's":   {closedLoop(50, 51, 52, 50, 110, 111, 112, 110), []*Trend{rise}, true},
		"a rise next to a side with no ops": {rise, []*Trend{closedLoop()}, true},
		"a rise after the other side ended": {rise, []*Trend{closedLoop(50, 50, 50)}, true},
		"no rise, while the other falls":    {flat, []*Trend{closedLoop(110, 110, 110, 110, 80, 80, 80, 80)}, false},
	} {
		if got := c.own.Rising(c.warm...); got != c.want {
			t.Errorf("%s: rising is %v", name, got)
		}
	}
}

func TestTheHalvesOfAPhaseAreCompared(t *testing.T) {
	for name, c := range map[string]struct {
		ops   []float64
		want  float64
		known bool
	}{
		"flat":              {[]float64{5, 5, 5, 5, 5, 5}, 0, true},
		"a climb":           {[]float64{4, 5, 6, 6, 6, 6}, 0.2, true},
		"a fall":            {[]float64{8, 8, 6, 6}, -0.25, true},
		"a phase too short": {[]float64{4, 5, 6}, 0, false},
	} {
		rise, known := closedLoop(c.ops...).Rise()
		if known != c.known || math.Abs(rise-c.want) > 0.001 {
			t.Errorf("%s: %v, %v", name, rise, known)
		}
	}
}

// noisy returns the speeds of a phase of 5 s. Their logarithms have autocorrelated noise, and every second phase has a stall.
func noisy(random *rand.Rand, shape func(progress float64) float64, deviation, correlation float64) []float64 {
	speeds := make([]float64, trendWindows)
	noise := deviation * random.NormFloat64()
	for i := range speeds {
		noise = correlation*noise + math.Sqrt(1-correlation*correlation)*deviation*random.NormFloat64()
		speeds[i] = 100 * shape((float64(i)+0.5)/trendWindows) * math.Exp(noise)
	}
	if random.IntN(2) == 0 {
		first := random.IntN(trendWindows)
		end := min(first+1+random.IntN(2), trendWindows)
		for i := first; i < end; i++ {
			speeds[i] /= 3 + 17*random.Float64()
		}
	}
	return speeds
}

func TestOnlyAClearImprovementIsFound(t *testing.T) {
	const phases = 1000
	steady := func(float64) float64 { return 1 }
	slowing := func(at float64) float64 { return 1 - at/2 }
	doubling := func(at float64) float64 { return 1 / (2 - at) }
	doublesAtOnce := func(at float64) float64 { return 1 + math.Round(at) }
	from287To15 := func(at float64) float64 { return 15 / (15 + 272*math.Exp(-5*at)) }
	for name, c := range map[string]struct {
		closed                 bool
		own, rival             func(float64) float64 // rival may be nil
		deviation, correlation float64
		low, high              float64 // the fraction of the phases that is found to improve
	}{
		"steady throughput":                  {true, steady, nil, 0.1, 0.8, 0, 0.003},
		"steady, very noisy throughput":      {true, steady, nil, 0.15, 0.8, 0, 0.02},
		"steady p99":                         {false, steady, nil, 0.2, 0.5, 0, 0.01},
		"steady, very noisy p99":             {false, steady, nil, 0.4, 0.5, 0, 0.02},
		"a machine that doubles throughput":  {true, doublesAtOnce, doublesAtOnce, 0.05, 0.8, 0, 0.003},
		"a machine that halves p99":          {false, doublesAtOnce, doublesAtOnce, 0.1, 0.5, 0, 0.01},
		"steady beside a slowing rival":      {true, steady, slowing, 0.1, 0.8, 0, 0.003},
		"falling throughput":                 {true, slowing, nil, 0.15, 0.8, 0, 0},
		"rising p99":                         {false, slowing, nil, 0.2, 0.5, 0, 0},
		"throughput doubles gradually":       {true, doubling, nil, 0.05, 0.8, 0.85, 1},
		"throughput doubles beside a steady": {true, doublesAtOnce, steady, 0.05, 0.8, 0.95, 1},
		"p99 halves":                         {false, doublesAtOnce, nil, 0.1, 0.5, 0.9, 1},
		"p99 halves gradually":               {false, doubling, nil, 0.1, 0.5, 0.65, 1},
		"p99 falls from 287 to 15 ms":        {false, from287To15, steady, 0.4, 0.5, 0.95, 1},
	} {
		random := rand.New(rand.NewPCG(1, 2))
		trendOf := openLoop
		if c.closed {
			trendOf = closedLoop
		}
		found := 0.0
		for range phases {
			var rivals []*Trend
			if c.rival != nil {
				rivals = append(rivals, trendOf(noisy(random, c.rival, c.deviation, c.correlation)...))
			}
			if _, improves := trendOf(noisy(random, c.own, c.deviation, c.correlation)...).Improvement(c.closed, rivals...); improves {
				found++
			}
		}
		t.Logf("%s: %.1f %%", name, 100*found/phases)
		if found/phases < c.low || found/phases > c.high {
			t.Errorf("%s: %v of %d phases improve, want a fraction from %v to %v", name, found, phases, c.low, c.high)
		}
	}
}
