package culprit

import (
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// history is a simulated range of revisions.
type history struct {
	revisions int
	factors   map[int]float64 // each applies from its revision on
	broken    []int           // revisions that do not build
	sameAs    map[int]int
	noise     float64 // standard deviation of a run's logarithm
	outliers  float64 // share of runs that stall
	steps     int     // the budget; 0 is unlimited
}

func (h history) value(r *rand.Rand, revision int) float64 {
	v := 1000 * math.Exp(h.noise*r.NormFloat64())
	for from, factor := range h.factors {
		if revision >= from {
			v *= factor
		}
	}
	if r.Float64() < h.outliers {
		v *= 1.2 + r.Float64()
	}
	return v
}

// bisect returns the result and the number of runs.
func (h history) bisect(t *testing.T, r *rand.Rand) (result Standing, runs int) {
	t.Helper()
	s := New(h.revisions)
	built := map[int]bool{}
	for n := 0; h.steps == 0 || n < h.steps; n++ {
		step, ok := s.Next()
		if !ok {
			break
		}
		if n > 1000 {
			t.Fatalf("the search does not end: %+v", step)
		}
		first := !built[step.Revision]
		built[step.Revision] = true
		if slices.Contains(h.broken, step.Revision) {
			s.Skip(step.Revision, DoesNotBuild)
			continue
		}
		if other, same := h.sameAs[step.Revision]; same && first {
			s.Identical(step.Revision, other)
			continue
		}
		rounds := make([][]float64, step.Rounds)
		for i := range rounds {
			drift := math.Exp(0.2 * r.NormFloat64())
			for _, revision := range append(slices.Clone(step.Against), step.Revision) {
				rounds[i] = append(rounds[i], drift*h.value(r, revision))
				runs++
			}
		}
		s.Record(step, rounds)
	}
	return s.Result(), runs
}

func seeded() *rand.Rand { return rand.New(rand.NewPCG(1, 2)) }

func TestPlantedSlowdownIsFound(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	t.Parallel()
	const trials = 100
	for _, c := range []struct {
		name            string
		noise, outliers float64
		minFound        int
	}{
		{"2% noise", 0.02, 0, 97},
		{"5% noise", 0.05, 0, 90},
		{"3% noise and outliers", 0.03, 0.05, 90},
		{"noise as large as the change", 0.1, 0, 30},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r := seeded()
			var found, wrong, missedByRange, runs int
			for range trials {
				planted := 1 + r.IntN(31)
				h := history{revisions: 32, factors: map[int]float64{planted: 1.1}, noise: c.noise, outliers: c.outliers}
				for len(h.broken) == 0 {
					if i := 1 + r.IntN(30); i != planted && i != planted-1 {
						h.broken = []int{i}
					}
				}
				result, n := h.bisect(t, r)
				runs += n
				switch {
				case result.Outcome == Culprit && result.Bad == planted:
					found++
				case result.Outcome == Culprit, result.Outcome == NoDifference:
					wrong++
				case planted <= result.Good || planted > result.Bad:
					missedByRange++
				}
			}
			t.Logf("of %d: %d found, %d wrong, %d ranges without it; %d runs on average", trials, found, wrong, missedByRange, runs/trials)
			if found < c.minFound || wrong > 0 || missedByRange > trials/50 {
				t.Fail()
			}
		})
	}
}

func TestNoSlowdownNamesNoRevision(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	const trials = 200
	r := seeded()
	outcomes := map[Outcome]int{}
	for range trials {
		result, _ := history{revisions: 32, noise: 0.03}.bisect(t, r)
		outcomes[result.Outcome]++
	}
	t.Log(outcomes)
	if outcomes[Culprit] > 0 || outcomes[Range] > trials/20 || outcomes[NoDifference] < trials*9/10 {
		t.Fail()
	}
}

func TestTwoEqualSlowdownsGiveARange(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	const trials = 100
	r := seeded()
	var both, single int
	for range trials {
		result, _ := history{revisions: 32, factors: map[int]float64{9: 1.1, 21: 1.1}, noise: 0.03}.bisect(t, r)
		if result.Outcome == Culprit {
			single++
		} else if result.Reason == Spread && result.Good < 9 && result.Bad >= 21 {
			both++
		}
	}
	t.Logf("of %d: %d ranges with both, %d single revisions", trials, both, single)
	if both < trials*9/10 || single > trials/50 {
		t.Fail()
	}
}

func TestAnswers(t *testing.T) {
	t.Parallel()
	slower := map[int]float64{20: 1.5}
	creep, unchanged := map[int]float64{}, map[int]int{}
	for i := 1; i < 32; i++ {
		creep[i] = 1.02
		unchanged[i] = 0
		if i >= 20 {
			unchanged[i] = 31
		}
	}
	delete(unchanged, 31)
	type answer struct {
		outcome   Outcome
		reason    Reason
		good, bad int
	}
	for _, c := range []struct {
		name string
		history
		want answer
	}{
		{"an increase", history{revisions: 32, factors: slower}, answer{Culprit, "", 19, 20}},
		{"a decrease", history{revisions: 32, factors: map[int]float64{1: 0.5}}, answer{Culprit, "", 0, 1}},
		{"a decrease to zero", history{revisions: 32, factors: map[int]float64{31: 0}}, answer{Culprit, "", 30, 31}},
		{"two revisions", history{revisions: 2, factors: map[int]float64{1: 2}}, answer{Culprit, "", 0, 1}},
		{"a long history", history{revisions: 2400, factors: map[int]float64{1234: 2}}, answer{Culprit, "", 1233, 1234}},
		{"a small change elsewhere", history{revisions: 32, factors: map[int]float64{5: 1.03, 20: 1.5}}, answer{Culprit, "", 19, 20}},
		{"a larger change that was partly undone", history{revisions: 32, factors: map[int]float64{7: 3, 25: 0.5}}, answer{Culprit, "", 6, 7}},
		{"a larger change that was reverted", history{revisions: 7, factors: map[int]float64{3: 8, 4: 0.125, 5: 2}}, answer{Culprit, "", 4, 5}},
		{"the same when the budget ends", history{revisions: 7, factors: map[int]float64{3: 8, 4: 0.125, 5: 2}, steps: 2}, answer{Range, Unfinished, 0, 6}},
		{"the same in a long history", history{revisions: 200, factors: map[int]float64{90: 8, 131: 0.125, 132: 2}}, answer{Culprit, "", 131, 132}},
		{"an equal change that was reverted", history{revisions: 7, factors: map[int]float64{3: 2, 4: 0.5, 5: 2}}, answer{Culprit, "", 4, 5}},
		{"reverted for an eighth of the history", history{revisions: 32, factors: map[int]float64{10: 2, 24: 0.5, 28: 2}}, answer{Culprit, "", 27, 28}},
		{"a reverted decrease", history{revisions: 7, factors: map[int]float64{3: 0.125, 4: 8, 5: 0.5}}, answer{Culprit, "", 4, 5}},
		{"only half of a change lasts", history{revisions: 7, factors: map[int]float64{3: 8, 4: 0.25, 5: 2}}, answer{Range, Spread, 2, 5}},
		{"a change that was hidden for a while", history{revisions: 7, factors: map[int]float64{1: 2, 3: 0.125, 4: 8}}, answer{Range, Spread, 0, 4}},
		{"the culprit does not build", history{revisions: 32, factors: slower, broken: []int{20}}, answer{Range, DoesNotBuild, 19, 21}},
		{"its ancestors do not build", history{revisions: 32, factors: slower, broken: []int{15, 16, 17, 18, 19}}, answer{Range, DoesNotBuild, 14, 20}},
		{"an end does not build", history{revisions: 32, broken: []int{31}}, answer{EndsUndecided, DoesNotBuild, 0, 31}},
		{"adjacent changes", history{revisions: 32, factors: map[int]float64{20: 1.3, 21: 1.3}}, answer{Range, Spread, 19, 21}},
		{"three changes", history{revisions: 32, factors: map[int]float64{4: 1.2, 12: 1.7, 28: 1.2}}, answer{Range, Spread, 3, 28}},
		{"creep", history{revisions: 32, factors: creep}, answer{Range, Spread, 3, 28}},
		{"the budget ends", history{revisions: 32, factors: slower, steps: 2}, answer{Range, Unfinished, 15, 31}},
		{"identical binaries", history{revisions: 32, factors: slower, sameAs: unchanged}, answer{Culprit, "", 19, 20}},
		{"identical ends", history{revisions: 32, sameAs: map[int]int{31: 0}}, answer{NoDifference, "", 0, 31}},
		{"equal ends", history{revisions: 32}, answer{NoDifference, "", 0, 31}},
		{"noisy ends", history{revisions: 32, noise: 1}, answer{EndsUndecided, TooNoisy, 0, 31}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.noise = max(c.noise, 0.0005)
			r, _ := c.bisect(t, seeded())
			if got := (answer{r.Outcome, r.Reason, r.Good, r.Bad}); got != c.want {
				t.Errorf("got %+v, want %+v", got, c.want)
			}
		})
	}
}

func TestEffectAndLevels(t *testing.T) {
	t.Parallel()
	r, _ := history{revisions: 32, factors: map[int]float64{20: 1.5}, noise: 0.02}.bisect(t, seeded())
	if d := r.Effect; !r.Increased || d.Low > 0.5 || d.High < 0.5 || d.High-d.Low > 0.25 {
		t.Errorf("effect %+v", d)
	}
	if ratio := r.Revisions[20].Level / r.Revisions[19].Level; math.Abs(ratio-1.5) > 0.1 {
		t.Errorf("the levels differ by a factor of %v", ratio)
	}
	if want := (Revision{State: Unknown, SameAs: 1}); !reflect.DeepEqual(r.Revisions[1], want) {
		t.Errorf("a revision that was not measured: %+v", r.Revisions[1])
	}
}

func TestUnexplainedChange(t *testing.T) {
	t.Parallel()
	for other, want := range map[float64]float64{1: 0, 2: 0.2, 0.25: -1} {
		r, _ := history{revisions: 32, factors: map[int]float64{7: 16, 25: other}, noise: 0.001}.bisect(t, seeded())
		if r.Outcome != Culprit || r.Bad != 7 || math.Abs(r.Unexplained-want) > 0.01 {
			t.Errorf("with another factor of %v: %s %d leaves %v", other, r.Outcome, r.Bad, r.Unexplained)
		}
	}
}

func TestLevelOfZeroIsZero(t *testing.T) {
	t.Parallel()
	r, _ := history{revisions: 8, factors: map[int]float64{3: 0}, noise: 0.02}.bisect(t, seeded())
	for _, known := range r.Revisions[3:] {
		if known.Rounds == 0 || known.Level != 0 || known.Low != 0 {
			t.Errorf("%+v", known)
		}
	}
}

func TestMissingValuesProveNothing(t *testing.T) {
	t.Parallel()
	s := New(8)
	step, _ := s.Next()
	s.Record(step, [][]float64{{1, math.NaN()}, {1}, {math.Inf(1), 2}})
	if _, more := s.Next(); more || s.Result().Outcome != EndsUndecided || s.Result().Reason != NotMeasured {
		t.Errorf("%+v", s.Result())
	}
}

// A revision that looks bad in its first rounds leads to a suspect that is like its parent.
func TestWrongTurnIsCorrected(t *testing.T) {
	t.Parallel()
	h, r := history{factors: map[int]float64{16: 1.5}, noise: 0.01}, seeded()
	s := New(32)
	for step, ok := s.Next(); ok; step, ok = s.Next() {
		rounds := make([][]float64, step.Rounds)
		for i := range rounds {
			for _, revision := range append(slices.Clone(step.Against), step.Revision) {
				if revision == 15 && len(s.probes[15]) == 0 {
					revision = 31
				}
				rounds[i] = append(rounds[i], h.value(r, revision))
			}
		}
		s.Record(step, rounds)
	}
	if got := s.Result(); got.Outcome != Culprit || got.Bad != 16 || len(s.refuted) != 1 {
		t.Errorf("%s %s from %d to %d, after refuting %v", got.Outcome, got.Reason, got.Good, got.Bad, s.refuted)
	}
}
