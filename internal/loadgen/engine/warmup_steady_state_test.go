package engine

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

// simulate feeds a warm-up one sample per window, and returns the time at which the
// warm-up ended. The speed is the function `curve` of the time in seconds, plus
// autocorrelated noise. The argument `keeps` is the fraction of each noise value that
// carries over to the next.
func simulate(seed uint64, auto load.Auto, curve func(float64) float64, noise, keeps float64) (*warmUp, time.Duration) {
	random := rand.New(rand.NewPCG(seed, 30))
	ended := false
	w := &warmUp{Auto: auto, width: steadyWindow, weight: 1, end: func() { ended = true }}
	off := random.NormFloat64()
	var at time.Duration
	for ; !ended && at < load.MaxWarmUp; at += steadyWindow {
		off = keeps*off + math.Sqrt(1-keeps*keeps)*random.NormFloat64()
		latency := int64(1e9 / (curve(at.Seconds()) * math.Exp(noise*off)))
		w.observe([]sample.Sample{{Start: int64(at), Latency: latency, Op: sample.OpSet}})
		w.advance(at + steadyWindow)
	}
	return w, at
}

// With 2 to 10 % noise, a steady store is accepted after a median of 6 to 7 s.
func TestSteadyStateDetection(t *testing.T) {
	const trials, s = 300, time.Second
	flat := func(float64) float64 { return 2000 }
	// ZooKeeper on two cores went from 1,190 to 3,840 operations a second in 24 s.
	zooKeeper := func(at float64) float64 { return 1190 + (3840-1190)*min(at, 24)/24 }
	usual, compiled := load.Auto{Min: load.MinWarmUp}, load.Auto{Min: 15 * s}
	for _, c := range []struct {
		name         string
		auto         load.Auto
		curve        func(float64) float64
		noise, keeps float64
		early, late  time.Duration // all but a fraction of the warm-ups end between these times
		fraction     float64
	}{
		{"flat and quiet", usual, flat, 0.01, 0, 4 * s, 7 * s, 0.1},
		{"flat with 10 % noise", usual, flat, 0.1, 0, 4 * s, 11 * s, 0.1},
		{"flat with correlated noise", usual, flat, 0.1, 0.7, 4 * s, 12 * s, 0.1},
		{"a slow first second", usual, func(at float64) float64 { return 1000 + 1000*min(at, 1) }, 0.05, 0, 4 * s, 12 * s, 0.1},
		{"ZooKeeper with 10 % noise", usual, zooKeeper, 0.1, 0, 24 * s, 50 * s, 0.04},
		{"flat with 30 % noise", usual, flat, 0.3, 0, 4 * s, 15 * s, 0.1},
		{"ZooKeeper with 30 % noise", usual, zooKeeper, 0.3, 0, 24 * s, 60 * s, 0.06},
		{"ZooKeeper with correlated noise", usual, zooKeeper, 0.1, 0.7, 24 * s, 55 * s, 0.02},
		{"ZooKeeper with correlated noise and its minimum", compiled, zooKeeper, 0.1, 0.7, 24 * s, 55 * s, 0.02},
		{"a climb of 2 % a second", usual, func(at float64) float64 { return 1000 * math.Pow(1.02, min(at, 30)) }, 0.01, 0, 30 * s, 50 * s, 0.01},
	} {
		t.Run(c.name, func(t *testing.T) {
			var ends []time.Duration
			outside := 0
			for seed := range uint64(trials) {
				_, at := simulate(seed, c.auto, c.curve, c.noise, c.keeps)
				if ends = append(ends, at); at < c.early || at > c.late {
					outside++
				}
			}
			slices.Sort(ends)
			t.Logf("median %v, 90th percentile %v, %d of %d outside", ends[trials/2], ends[trials*9/10], outside, trials)
			if float64(outside) > c.fraction*trials {
				t.Errorf("%d of %d warm-ups ended outside %v to %v", outside, trials, c.early, c.late)
			}
		})
	}
}

// The slowest climb that the warm-up looks for is missed about one time in ten.
func TestSteadyStateIsNotFoundInASlowClimb(t *testing.T) {
	const trials = 300
	for _, c := range []struct {
		rise, noise float64 // the speed rises linearly for 40 s
		accepted    int     // at most, within 20 s
		median      time.Duration
	}{
		{0.2, 0.02, 33, load.MaxWarmUp},
		{0.4, 0.05, 33, load.MaxWarmUp},
		{0.8, 0.02, 0, load.MaxWarmUp},
		{0.8, 0.05, 3, load.MaxWarmUp},
		{0.8, 0.10, 33, load.MaxWarmUp},
		{0, 0.01, trials, 5 * time.Second},
		{0, 0.02, trials, 7 * time.Second},
		{0, 0.05, trials, 8 * time.Second},
		{0, 0.10, trials, 8 * time.Second},
		{0, 0.20, trials, 9 * time.Second},
	} {
		var ends []time.Duration
		for seed := range uint64(trials) {
			_, at := simulate(seed, load.Auto{Min: load.MinWarmUp}, func(at float64) float64 { return 1000 * (1 + c.rise*min(at, 40)/40) }, c.noise, 0)
			ends = append(ends, at)
		}
		slices.Sort(ends)
		accepted, _ := slices.BinarySearch(ends, 20*time.Second+1)
		t.Logf("rise %v, noise %v: median %v, 90th percentile %v, %d of %d accepted within 20 s", c.rise, c.noise, ends[trials/2], ends[trials*9/10], accepted, trials)
		if accepted > c.accepted || ends[trials/2] > c.median {
			t.Errorf("want at most %d accepted, and a median of at most %v", c.accepted, c.median)
		}
	}
}

func TestOnlyASmallAndPreciseChangeIsCalledSteady(t *testing.T) {
	kinds := map[string]int{}
	for seed := range uint64(300) {
		fall, noise := 0.01*float64(seed%3), 0.03*float64(seed%10)
		w, at := simulate(seed, load.Auto{Min: load.MinWarmUp}, func(at float64) float64 { return 1000 * math.Exp(-fall*at) }, noise, 0.3)
		kind := string(w.outcome(at).Kind)
		kinds[kind]++
		if s := w.slope; kind == record.WarmUpSteady && (math.Abs(s.gain) > 0.1 || s.err > 0.1) || kind == record.WarmUpNoRise && s.gain < -0.2 {
			t.Errorf("seed %d: %s with %+v", seed, kind, s)
		}
	}
	if kinds[record.WarmUpSteady] == 0 || kinds[record.WarmUpNoRise] == 0 {
		t.Errorf("outcomes: %v", kinds)
	}
}

func TestWarmUpOutcome(t *testing.T) {
	flat := func(float64) float64 { return 2000 }
	for _, c := range []struct {
		auto         load.Auto
		curve        func(float64) float64
		kind, detail string
		ends         time.Duration
	}{
		{load.Auto{Min: 4 * time.Second, Ops: 40}, flat, record.WarmUpSteady, "throughput changed by", 10 * time.Second},
		{load.Auto{Min: 4 * time.Second, Ops: 1000}, flat, record.WarmUpNotSteady, "needs 1,000 operations to warm up, but received only 360", load.MaxWarmUp},
		{load.Auto{Min: time.Hour}, flat, record.WarmUpNotSteady, "the minimum warm-up time is", load.MaxWarmUp},
		{load.Auto{Min: 4 * time.Second}, func(at float64) float64 { return 1000 * math.Pow(1.02, at) }, record.WarmUpNotSteady, "throughput changed by +35 %", load.MaxWarmUp},
	} {
		w, at := simulate(1, c.auto, c.curve, 0, 0)
		if got := w.outcome(at); at != c.ends || string(got.Kind) != c.kind || !strings.Contains(got.Detail, c.detail) {
			t.Errorf("%+v ended at %v with %+v, want %v, %s and %q", c.auto, at, got, c.ends, c.kind, c.detail)
		}
	}
}

func TestAChangeOfSpeedIsRelativeToItsStart(t *testing.T) {
	for _, ratio := range []float64{0.02, 0.15, 0.9, 1, 3} {
		speeds := make([]float64, steadyShort)
		for i := range speeds {
			speeds[i] = 1e-6 * math.Pow(ratio, float64(i)/steadyShort)
		}
		speeds[5] = 0 // a window without operations
		if change, _ := relativeChange(speeds); math.Abs(change-(ratio-1)) > 1e-6 {
			t.Errorf("a speed that is multiplied by %v changes by %v", ratio, change)
		}
	}
	collapse := func(at float64) float64 { return 2000 / (1 + 20*math.Floor(at/80)) }
	w, at := simulate(1, load.Auto{Min: time.Hour}, collapse, 0.1, 0)
	w.Min = 0
	var percent float64
	_, rest, _ := strings.Cut(w.outcome(at).Detail, "changed by ")
	if _, err := fmt.Sscan(rest, &percent); err != nil || w.slope.gain > -1 || percent <= -100 || percent > -90 {
		t.Errorf("a fall by 95 %% with the gain %v is reported as %q", w.slope.gain, rest)
	}
}

func TestAWarmUpDoesNotWaitForOperationsThatCannotArrive(t *testing.T) {
	e := &engine{}
	e.Load, e.Threads, e.own.Threads = new(load.Load), 2, 2
	for rate, wantEnded := range map[float64]bool{4: true, 400: false} {
		ended := false
		phase := load.Phase{For: time.Minute, Rate: rate, Auto: &load.Auto{Min: 4 * time.Second, Ops: 1000}}
		w := e.watchWarmUp(phase, &encoder{}, func() { ended = true })
		for at := time.Duration(0); at < phase.Auto.Min; at += steadyWindow {
			w.observe([]sample.Sample{{Start: int64(at), Latency: 1000, Op: sample.OpSet}})
		}
		if got := w.outcome(phase.Auto.Min); ended != wantEnded || got.Kind != record.WarmUpNotSteady {
			t.Errorf("at %g a second: ended %t with %+v", rate, ended, got)
		}
	}
}

func TestNoisyWarmUpIsAcceptedOnlyIfItAchievesAFixedRate(t *testing.T) {
	const length = 15 * time.Second
	for _, c := range []struct {
		name         string
		open         bool
		lag, speedUp float64 // fraction of the schedule that is missed; growth of the speed per second
		kind, detail string
	}{
		{"achieved", true, 0, 0, record.WarmUpNoRise, "the offered rate was achieved"},
		{"behind", true, 0.2, 0, record.WarmUpNotSteady, "did not keep up"},
		{"getting faster", true, 0, 0.4, record.WarmUpNotSteady, "speed (1 / service time) changed by +"},
		{"closed loop", false, 0, 0, record.WarmUpNotSteady, "throughput changed by"},
	} {
		w := &warmUp{Min: 4 * time.Second, width: steadyWindow, weight: 1, open: c.open, end: func() {}}
		for at := time.Duration(0); at < length; at += steadyWindow {
			noise := []float64{1, 20}[at/steadyWindow%2]
			latency := int64(1e6 * noise * math.Exp(-c.speedUp*at.Seconds()))
			w.observe([]sample.Sample{{Intended: int64(float64(at) * (1 - c.lag)), Start: int64(at), Latency: latency, Op: sample.OpSet}})
		}
		if got := w.outcome(length); string(got.Kind) != c.kind || !strings.Contains(got.Detail, c.detail) {
			t.Errorf("%s: %+v, want %s and %q", c.name, got, c.kind, c.detail)
		}
	}
}

func TestAWarmUpThatOnlyFailsEndsAtItsMinimum(t *testing.T) {
	ended := false
	w := &warmUp{Min: time.Second, width: steadyWindow, weight: 1, end: func() { ended = true }}
	w.observe([]sample.Sample{{Latency: 1, Op: sample.OpSet, Status: sample.Timeout}})
	w.advance(time.Second)
	if got := w.outcome(time.Second); !ended || got.Kind != record.WarmUpNotSteady || !strings.HasSuffix(got.Detail, "no operation succeeded") {
		t.Errorf("ended: %t, %+v", ended, got)
	}
}

func TestABriefWarmUpWaitsOnlyForAClearClimb(t *testing.T) {
	const trials = 100
	brief := load.Auto{Min: load.MinWarmUp, Brief: true}
	flat := func(float64) float64 { return 2000 }
	climbing := func(at float64) float64 { return 1000 * math.Pow(1.15, min(at, 12)) }
	atMinimum := 0
	for seed := range uint64(trials) {
		w, at := simulate(seed, brief, flat, 0.1, 0)
		if at == brief.Min {
			atMinimum++
		}
		if w.outcome(at).Kind == record.WarmUpNotSteady {
			t.Errorf("seed %d: a constant speed gives %v", seed, w.outcome(at))
		}
		_, at = simulate(seed, brief, climbing, 0.05, 0)
		if at < 12*time.Second {
			t.Errorf("seed %d: the warm-up ended after %v of a steep climb of 12 s", seed, at)
		}
	}
	if atMinimum < trials*9/10 {
		t.Errorf("%d of %d warm-ups at a constant speed ended at the minimum", atMinimum, trials)
	}
	brief.Ops = 100
	w, _ := simulate(1, brief, flat, 0.1, 0)
	if w.ops() < brief.Ops {
		t.Errorf("the warm-up ended after %d of the %d operations that the server needs", w.ops(), brief.Ops)
	}
}
