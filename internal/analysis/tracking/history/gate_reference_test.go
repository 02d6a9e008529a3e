package history

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// standingAfter replays the first n values.
func standingAfter(values []float64, n int, limit float64) Standing {
	points := make([]int, n)
	for i := range points {
		points[i] = i
	}
	return (&Line{Values: values}).Stand(points, 0, judge.Limit{Change: limit})
}

// Whatever came before, an alarm lasts while the results are beyond the threshold.
func TestLawAnAlarmOutlastsResultsThatAreNoBetter(t *testing.T) {
	alarms := 0
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 57))
		limit, noise := []float64{0.2, -0.1, 0}[seed%3], 0.1*rng.Float64()
		var values []float64
		for level, slope := 0.0, 0.0; len(values) < 60; level += slope {
			if rng.IntN(10) == 0 {
				level, slope = level+rng.NormFloat64()/2, float64(rng.IntN(3)-1)/100
			}
			values = append(values, math.Exp(level+noise*rng.NormFloat64()+float64(rng.IntN(12)/11)))
		}
		values = values[:lasting+rng.IntN(50)]
		failed := standingAfter(values, len(values), limit)
		if failed.Alarm == NoAlarm {
			continue
		}
		alarms++
		for range 40 {
			worse := math.Copysign(float64(rng.IntN(3))*rng.ExpFloat64(), limit)
			values = append(values, failed.Newest.Value*math.Exp(worse))
			if s := standingAfter(values, len(values), limit); s.Alarm == NoAlarm || s.Reference != failed.Reference {
				t.Fatalf("seed %d: %+v became %+v", seed, failed, s)
			}
		}
	}
	if alarms < 50 {
		t.Errorf("only %d histories raised an alarm", alarms)
	}
}

// A line is never called within the threshold while its newest result is beyond it.
func TestLawANewestResultBeyondTheThresholdIsNotWithinIt(t *testing.T) {
	within := 0
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 58))
		values := make([]float64, lasting+1+rng.IntN(30))
		for i := range values {
			values[i] = math.Exp(0.02 * rng.NormFloat64())
		}
		newest := &values[len(values)-1]
		*newest = 0.8 + 0.2*rng.Float64()
		if s := standingAfter(values, len(values), -0.1); s.Position == judge.Within {
			within++
			if *newest < 0.9*s.Reference.Value-1e-4 {
				t.Errorf("seed %d: the newest result is %.3f, but %+v", seed, *newest, s)
			}
		}
	}
	if within < 100 {
		t.Errorf("only %d histories were within the threshold", within)
	}
}

func TestASingleResultFailsIfItIsGrossAndUnprecedented(t *testing.T) {
	for name, c := range map[string]struct {
		nights  int
		factors map[int]float64 // by night, from 1
		limit   float64
		want    Alarm
	}{
		"a fifth of the throughput":       {21, map[int]float64{21: 0.2}, -0.1, Streak},
		"three times the latency":         {21, map[int]float64{21: 3}, 0.2, Streak},
		"less than three times":           {21, map[int]float64{21: 2.9}, 0.2, NoAlarm},
		"far better":                      {21, map[int]float64{21: 5}, -0.1, NoAlarm},
		"within a wide threshold":         {21, map[int]float64{21: 4}, 5, NoAlarm},
		"the eighth result":               {8, map[int]float64{8: 5}, 0.2, Streak},
		"the next night is healthy":       {22, map[int]float64{21: 5}, 0.2, NoAlarm},
		"after a milder outlier":          {21, map[int]float64{12: 4, 21: 5}, 0.2, Streak},
		"after a worse outlier":           {21, map[int]float64{12: 6, 21: 5}, 0.2, NoAlarm},
		"after one in the reference":      {21, map[int]float64{2: 6, 21: 5}, 0.2, NoAlarm},
		"after one that faded":            {21, map[int]float64{12: 6, 13: 1.5, 21: 5}, 0.2, NoAlarm},
		"after a worse, fixed regression": {30, map[int]float64{12: 6, 13: 6, 14: 6, 15: 6, 30: 5}, 0.2, Streak},
	} {
		values := slices.Repeat([]float64{4000}, c.nights)
		for night, factor := range c.factors {
			values[night-1] *= factor
		}
		if s := standingAfter(values, c.nights, c.limit); s.Alarm != c.want {
			t.Errorf("%s: got %+v, want the alarm %d", name, s, c.want)
		}
	}
}

// The uncertainty of these levels includes the threshold.
func TestALevelFailsIfItIsClearlyWorseAndBeyondTheThreshold(t *testing.T) {
	for level, want := range map[float64]Alarm{0.89: Sustained, 0.91: NoAlarm} {
		values := slices.Concat(slices.Repeat([]float64{1.005, 0.995}, 10), slices.Repeat([]float64{1.005 * level, 0.995 * level}, 2))
		if s := standingAfter(values, len(values), -0.1); s.Alarm != want {
			t.Errorf("a level of %v: got %+v, want the alarm %d", level, s, want)
		}
	}
}

// noiseModels return the logarithm of a factor for each night, with a scale of 3 %.
func noiseModels(rng *rand.Rand) map[string]func() float64 {
	const scale = 0.03
	carried := 0.0
	return map[string]func() float64{
		"normal":      func() float64 { return scale * rng.NormFloat64() },
		"heavy tails": func() float64 { return scale * rng.NormFloat64() / math.Sqrt(rng.ExpFloat64()+1e-3) },
		"outliers": func() float64 {
			if rng.IntN(20) == 0 {
				return rng.Float64()
			}
			return scale * rng.NormFloat64()
		},
		"shared by repeats":    func() float64 { return scale*rng.NormFloat64() + scale/4*rng.NormFloat64() },
		"shared by all series": func() float64 { return scale * rng.NormFloat64() },
		"autocorrelated": func() float64 {
			carried = 0.3*carried + scale*rng.NormFloat64()
			return carried + scale/4*rng.NormFloat64()
		},
	}
}

// alarmsOf returns for each night whether the gate of that night has an alarm.
func alarmsOf(values []float64, limit float64) []bool {
	r := replay{limit: math.Log1p(limit)}
	for _, v := range values {
		r.scores = append(r.scores, math.Log(v))
	}
	r.start(lasting)
	alarms := make([]bool, len(values))
	for n := lasting; n <= len(values); n++ {
		r.judge(n)
		alarms[n-1] = r.alarm != NoAlarm
	}
	return alarms
}

func TestHealthyYearsRarelyFail(t *testing.T) {
	testenv.Slow(t)
	const years, nights, series = 40, 365, 18
	for name := range noiseModels(nil) {
		noise, failing := noiseModels(rand.New(rand.NewPCG(1, 57)))[name], 0
		for range years {
			failed, common := make([]bool, nights), make([]float64, nights)
			for i := range common {
				common[i] = noise()
			}
			for range series {
				values := make([]float64, nights)
				for i := range values {
					values[i] = math.Exp(noise())
					if name == "shared by all series" {
						values[i] = math.Exp(common[i] + noise()/4)
					}
				}
				for i, alarm := range alarmsOf(values, 0.1) {
					if alarm && !failed[i] {
						failed[i] = true
						failing++
					}
				}
			}
		}
		rate := float64(failing) / (years * (nights - lasting + 1))
		t.Logf("%s: %.2f %% of the nights fail", name, 100*rate)
		if rate > 0.01 {
			t.Errorf("%s: too many nights fail", name)
		}
	}
}

func TestDelayOfAnAlarm(t *testing.T) {
	const healthy = 40
	for name, c := range map[string]struct {
		factor func(night int) float64
		max    int
	}{
		"step of 30 %":         {func(int) float64 { return 1.3 }, 2},
		"drift of 1 % a night": {func(night int) float64 { return math.Pow(1.01, float64(night)) }, 20},
	} {
		rng := rand.New(rand.NewPCG(2, 57))
		var delays []float64
		for range 101 {
			values := make([]float64, 2*healthy)
			for i := range values {
				values[i] = math.Exp(0.03 * rng.NormFloat64())
				if i >= healthy {
					values[i] *= c.factor(i - healthy + 1)
				}
			}
			delays = append(delays, float64(1+slices.Index(alarmsOf(values, 0.1)[healthy:], true)))
		}
		t.Logf("%s: the gate fails in night %v (median)", name, median(delays))
		if slices.Min(delays) == 0 || median(delays) > float64(c.max) {
			t.Errorf("%s: delays %v", name, delays)
		}
	}
}
