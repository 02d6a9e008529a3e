package stats

import (
	"math"
	"slices"
	"testing"
)

// Student's sleep data have a mean difference of 1.58 with a standard error of 0.3889587.
// The tabulated t for eight degrees of freedom is 2.306004.
func TestPairedTMatchesTheTextbook(t *testing.T) {
	var a, b []Value
	for block, shift := range []float64{1.2, 2.4, 1.3, 1.3, 0, 1, 1.8, 0.8, 4.6, 1.4} {
		a, b = append(a, Value{block, 100}), append(b, Value{block, 100 * math.Exp(shift)})
	}
	d := Compare(a, b)
	for name, pair := range map[string][2]float64{
		"effect": {math.Log1p(d.Effect), 1.58}, "low": {math.Log1p(d.Low), 1.58 - 2.306004*0.3889587}, "high": {math.Log1p(d.High), 1.58 + 2.306004*0.3889587},
		"low at the level of p": {CompareAt(a, b, d.P).Low, 0},
	} {
		if math.Abs(pair[0]-pair[1]) > 1e-6 {
			t.Errorf("%s is %v, want %v", name, pair[0], pair[1])
		}
	}
}

func TestSharedBlocksArePaired(t *testing.T) {
	a, b := newNoise(13).sides(15, 1.1)
	for n, want := range map[int]string{1: "paired t", 3: "paired t", 4: "paired t", 6: "paired t", 11: "paired t", 12: "signed rank"} {
		d := Compare(a[:n], b[:n])
		if d.Test() != want || d.Enough != (n >= 4) || d.Known() != d.Enough {
			t.Errorf("%d blocks: %s, %+v", n, d.Test(), d)
		}
	}
	if d := Compare(a[:3], b); d.Test() != "rank sum" || !d.Enough {
		t.Errorf("3 runs against 15: %+v", d)
	}
}

func TestConstantValuesAreDecided(t *testing.T) {
	same := func(v float64) []Value { return inBlocks(0, v, v, v, v, v, v) }
	for _, c := range []struct {
		a, b float64
		want Decision
	}{{5, 5, Equal}, {0, 0, Equal}, {5, 6, Different}, {0, 1, Different}, {1, 0, Different}} {
		if d := Compare(same(c.a), same(c.b)); d.Decide(DefaultMargin) != c.want || d.P <= alpha != (c.want == Different) {
			t.Errorf("%v and %v: %+v", c.a, c.b, d)
		}
	}
}

func TestFamilyLevelAgreesWithAdjust(t *testing.T) {
	noise := newNoise(40)
	for trial := range 500 {
		p := []float64{math.NaN()}
		for range trial % 9 {
			p = append(p, noise.Float64()/math.Exp2(float64(noise.IntN(9))))
		}
		level := FamilyLevel(p)
		for i, adjusted := range Adjust(p) {
			if adjusted <= alpha != (p[i] <= level) || level <= 0 || level > alpha {
				t.Fatalf("%v: level %v, but test %d is adjusted to %v", p, level, i, adjusted)
			}
		}
	}
}

func TestRepeatsToDecide(t *testing.T) {
	// Log-ratios with exactly this mean and a standard deviation of 0.1.
	experiment := func(n int, mean float64) Difference {
		var a, b []Value
		for i := range n {
			off := (float64(i) - float64(n-1)/2) / math.Sqrt(float64(n*(n+1))/12)
			a, b = append(a, Value{i, 1}), append(b, Value{i, math.Exp(mean + 0.1*off)})
		}
		return Compare(a, b)
	}
	for _, mean := range []float64{0.08, -0.07} {
		n := experiment(6, mean).RepeatsToDecide(DefaultMargin)
		if experiment(n-1, mean).Decide(DefaultMargin) != Undecided || experiment(n, mean).Decide(DefaultMargin) != Different {
			t.Errorf("mean %v: %d is not the first number of repeats that decides", mean, n)
		}
	}
	if n := experiment(6, 0).RepeatsToDecide(0.08); experiment(n-1, 0).Decide(0.08) != Undecided || experiment(n, 0).Decide(0.08) != Equal {
		t.Errorf("%d is not the first number of repeats that shows equivalence", n)
	}
	if n := experiment(6, 0).RepeatsToDecide(1e-4); n != MaxRepeats+1 {
		t.Errorf("a tiny margin takes %d repeats", n)
	}
	if n := experiment(2, 0).RepeatsToDecide(DefaultMargin); n != 4 {
		t.Errorf("without an interval it takes %d repeats", n)
	}
}

// simulatedMachine describes the noise of a simulated experiment.
type simulatedMachine struct {
	walk, trend float64 // random and constant drift of the machine's speed per run
	odd         float64 // fraction of values that are up to twice as large
	shared      float64 // noise that all operations of a run have in common
	noisier     float64 // additional noise of side B
}

// verdicts simulates six blocks of two sides in random order, and judges all operations
// as one family, as internal/analysis/comparing/comparison does for the primary metric.
func (m simulatedMachine) verdicts(n *noise, ops int, factor float64) []Decision {
	sides := make([][2][]Value, ops)
	speed := 0.0
	n.odd = m.odd
	for block := range 6 {
		first := n.IntN(2)
		for _, side := range []int{first, 1 - first} {
			speed += m.trend + m.walk*n.NormFloat64()
			run := speed + m.shared*n.NormFloat64() + float64(side)*(math.Log(factor)+m.noisier*n.NormFloat64())
			for op := range sides {
				sides[op][side] = append(sides[op][side], Value{block, math.Exp(run + 0.02*n.NormFloat64() + n.oddity())})
			}
		}
	}
	ps, decisions := make([]float64, ops), make([]Decision, ops)
	for op, s := range sides {
		d := Compare(s[0], s[1])
		ps[op], decisions[op] = d.P, d.Decide(DefaultMargin)
	}
	if level := FamilyLevel(ps); level != alpha {
		for op, s := range sides {
			decisions[op] = CompareAt(s[0], s[1], level).Decide(DefaultMargin)
		}
	}
	return decisions
}

// rate returns the fraction of experiments in which any operation gets the decision.
func (m simulatedMachine) rate(trials, ops int, factor float64, decision Decision) float64 {
	n, count := newNoise(41), 0
	for range trials {
		if slices.Contains(m.verdicts(n, ops, factor), decision) {
			count++
		}
	}
	return float64(count) / float64(trials)
}

// An experiment has a false verdict if identical sides are judged different in any
// operation, or if sides that differ by the margin are judged equivalent in any operation.
func TestFalseVerdictsWithSixBlocks(t *testing.T) {
	trials := 1500
	if longForm() {
		trials = 40_000
	}
	limit := alpha + 3*math.Sqrt(alpha*(1-alpha)/float64(trials))
	for name, m := range map[string]simulatedMachine{
		"steady":             {},
		"random drift":       {walk: 0.03},
		"steady slowdown":    {trend: -0.03},
		"outliers":           {odd: 0.05},
		"one side noisier":   {noisier: 0.06},
		"drift and outliers": {walk: 0.03, trend: -0.01, odd: 0.05, shared: 0.02},
	} {
		for _, ops := range []int{1, 3} {
			different, equivalent := m.rate(trials, ops, 1, Different), m.rate(trials, ops, 1+DefaultMargin, Equal)
			found := m.rate(trials/10, ops, 1.1, Different)
			t.Logf("%s, %d operations, %d trials: falsely different %.2f %%, falsely equivalent %.2f %%; 10 %% is found in %.0f %%", name, ops, trials, 100*different, 100*equivalent, 100*found)
			if different > limit || equivalent > limit {
				t.Errorf("%s, %d operations: more than %.2f %% false verdicts", name, ops, 100*limit)
			}
			if m == (simulatedMachine{}) && found < 0.95 {
				t.Errorf("%d operations: a difference of 10 %% is found in only %.0f %%", ops, 100*found)
			}
		}
	}
}
