package stats

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestPlanLooks(t *testing.T) {
	for maximum, want := range map[int][]int{
		6: {6}, 8: {8}, 9: {8, 9}, 30: {8, 10, 13, 17, 22, 29, 30}, 100: {8, 10, 13, 17, 22, 29, 38, 50, 66, 88, 100},
	} {
		looks, err := PlanLooks(maximum)
		if err != nil || !slices.Equal(looks.At, want) {
			t.Errorf("up to %d: %v, %v, want %v", maximum, looks.At, err, want)
		}
		// The level must be reachable at the first look, and no laxer than for a single
		// test.
		if looks.Level < 2/math.Exp2(float64(want[0])) || looks.Level > 0.05 {
			t.Errorf("up to %d: level %v", maximum, looks.Level)
		}
		t.Logf("up to %d blocks: level %.4f", maximum, looks.Level)
	}
	for _, maximum := range []int{-1, 5, 201} {
		if _, err := PlanLooks(maximum); err == nil || !strings.Contains(err.Error(), "want 6 (the minimum for a verdict) to 200") {
			t.Errorf("up to %d: %v", maximum, err)
		}
	}
}

// until runs the interim analyses in order, and returns the decision and the number of
// blocks that it took.
func until(looks Looks, a, b []Value, margin float64) (Decision, int) {
	for _, blocks := range looks.At {
		if _, decision := looks.Decide(a[:blocks], b[:blocks], margin); decision != Undecided {
			return decision, blocks
		}
	}
	return Undecided, looks.At[len(looks.At)-1]
}

func TestLooksControlOverallErrorRate(t *testing.T) {
	const maximum, margin = 40, 0.05
	trials := trialsOf(1000)
	looks, err := PlanLooks(maximum)
	if err != nil {
		t.Fatal(err)
	}
	careless := Looks{looks.At, 0.05}
	cases := map[string]struct {
		factor float64
		wrong  Decision // the decision that must be rare
	}{
		"nothing differs":         {1, Different},
		"by the margin":           {1 + margin, Equal},
		"by more than the margin": {1 + 1.2*margin, Equal},
	}
	for name, c := range cases {
		n, wrong, naive := newNoise(31), 0, 0
		n.walk = 0.05
		for range trials {
			a, b := n.sides(maximum, c.factor)
			if decision, _ := until(looks, a, b, margin); decision == c.wrong {
				wrong++
			}
			if c.wrong == Different {
				if decision, _ := until(careless, a, b, margin); decision == Different {
					naive++
				}
			}
		}
		t.Logf("%s: wrong in %.1f %%; a difference with 0.05 at each look in %.1f %%", name, 100*float64(wrong)/float64(trials), 100*float64(naive)/float64(trials))
		if wrong > trials*5/100 {
			t.Errorf("%s: wrong in %d of %d", name, wrong, trials)
		}
		if c.wrong == Different && naive < 2*wrong {
			t.Errorf("%s: looking as often without care is wrong in no more than %d of %d, so this proves nothing", name, naive, trials)
		}
	}
}

func TestLooksDecide(t *testing.T) {
	const maximum, margin = 60, 0.05
	trials := trialsOf(300)
	looks, err := PlanLooks(maximum)
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		factor float64
		right  Decision
	}{"nothing differs": {1, Equal}, "a tenth": {1.1, Different}, "a fifth": {1.2, Different}} {
		n, right, blocks := newNoise(32), 0, 0
		n.walk = 0.05
		for range trials {
			a, b := n.sides(maximum, c.factor)
			decision, after := until(looks, a, b, margin)
			if decision == c.right {
				right++
			}
			blocks += after
		}
		t.Logf("%s: decided rightly in %.1f %%, after %.1f blocks", name, 100*float64(right)/float64(trials), float64(blocks)/float64(trials))
		if right < trials*9/10 {
			t.Errorf("%s: decided rightly in %d of %d", name, right, trials)
		}
	}
	a, b := newNoise(33).sides(9, 2)
	if d, decision := looks.Decide(a, b, margin); decision != Undecided || d.A != 9 {
		t.Errorf("between two looks: %v, %+v", decision, d)
	}
	if _, decision := looks.Decide(unblocked(a), unblocked(b), margin); decision != Undecided {
		t.Errorf("without blocks: %v", decision)
	}
}

// Computes the exact false positive rate of two looks by enumerating all orders and signs
// of seven shifts. By symmetry, the last shift can be taken as positive.
func TestSimulatedLooksMatchExhaustiveEnumeration(t *testing.T) {
	testenv.Slow(t)
	const at, then, level = 6, 7, 0.05
	found, all := 0, 0
	shifts := []float64{1, 2, 3, 4, 5, 6, 7}
	var orders func(fixed int)
	orders = func(fixed int) {
		if fixed == len(shifts) {
			for signs := range 1 << (then - 1) {
				signed := slices.Clone(shifts)
				for i := range signed {
					if signs>>i&1 == 1 {
						signed[i] = -signed[i]
					}
				}
				all++
				if signedRank(signed[:at]) <= level || signedRank(signed) <= level {
					found++
				}
			}
			return
		}
		for i := fixed; i < len(shifts); i++ {
			shifts[fixed], shifts[i] = shifts[i], shifts[fixed]
			orders(fixed + 1)
			shifts[fixed], shifts[i] = shifts[i], shifts[fixed]
		}
	}
	orders(0)
	simulated := 0
	for _, p := range minPs([]int{at, then}, 0) {
		if p <= level {
			simulated++
		}
	}
	want, got := float64(found)/float64(all), float64(simulated)/paths
	t.Logf("of all orders %.4f, simulated %.4f", want, got)
	if math.Abs(got-want) > 0.005 {
		t.Errorf("%v, want %v", got, want)
	}
}

// The rate is measured with another seed than the one that chose the level.
func TestSeveralTestsShareTheErrorRate(t *testing.T) {
	const maximum, tests, experiments = 40, 3, 10000
	looks, err := PlanLooksFor(maximum, tests)
	if err != nil {
		t.Fatal(err)
	}
	ps := map[int]func(int) float64{}
	for _, n := range looks.At {
		ps[n] = untiedP(n)
	}
	noise, shifts, wrong := rand.New(rand.NewPCG(7, 7)), make([]float64, maximum), 0
	for range experiments {
		minimum := 1.0
		for range tests {
			sum := 0
			for i := range shifts {
				shifts[i] = noise.NormFloat64()
				for _, earlier := range shifts[:i+1] {
					if earlier+shifts[i] > 0 {
						sum++
					}
				}
				if p := ps[i+1]; p != nil {
					minimum = min(minimum, p(sum))
				}
			}
		}
		if minimum <= looks.Level {
			wrong++
		}
	}
	rate := float64(wrong) / experiments
	if t.Logf("%.1f %% false verdicts", 100*rate); rate > 0.05 || rate < 0.03 || !Reachable(looks.At[0], looks.Level) {
		t.Errorf("with the looks %+v", looks)
	}
}

// TestLooksFromTheFewestBlocksKeepTheirLevel compares equal sides after every block. The second kind of
// noise has two modes, as on a machine that favours the side that runs first.
func TestLooksFromTheFewestBlocksKeepTheirLevel(t *testing.T) {
	const trials, maximum = 1500, 10
	level := LevelPerLookFrom(FewestPaired, maximum, alpha)
	for name, mode := range map[string]float64{"normal": 0, "two modes": 0.05} {
		random := rand.New(rand.NewPCG(70, 1))
		alarms := 0
		for range trials {
			var a, b []Value
			for block := range maximum {
				shift := 0.05*random.NormFloat64() + mode*float64(2*random.IntN(2)-1)
				a = append(a, Value{Block: block, Value: 1})
				b = append(b, Value{Block: block, Value: math.Exp(shift)})
				d := CompareAt(a, b, level)
				if d.Enough != (len(a) >= FewestPaired) {
					t.Fatalf("%d blocks are enough: %t", len(a), d.Enough)
				}
				if d.Low > 0 || d.High < 0 {
					alarms++
					break
				}
			}
		}
		rate := float64(alarms) / trials
		t.Logf("%s: level %.4f, false positive rate %.4f", name, level, rate)
		if rate > alpha+2*math.Sqrt(alpha/trials) {
			t.Errorf("%s: the false positive rate is %.3f", name, rate)
		}
	}
}
