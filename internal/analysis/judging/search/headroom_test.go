package search

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

var quickMultiples = []float64{0.25, 0.5, 1, 2, 4}

// simulate executes a search to its end, and returns it with the choice of each run.
func simulate(runs int, j func(multiple float64) judge.Status) (s Headroom, chosen []ramp.Choice) {
	s = Headroom{RunsLeft: runs, FailoversLeft: FailoversLeft(0)}
	for _, multiple := range quickMultiples {
		s.Steps = append(s.Steps, HeadroomStep{Multiple: multiple})
	}
	for {
		choice, needed := s.Next()
		if !needed {
			return s, chosen
		}
		chosen = append(chosen, choice)
		s.RunsLeft--
		s.FailoversLeft = FailoversLeft(len(chosen))
		for i, step := range s.Steps {
			if step.Multiple == ramp.Stated || slices.Contains(choice.Multiples, step.Multiple) {
				status := j(step.Multiple)
				s.Steps[i].Runs = append(s.Steps[i].Runs, status)
				s.Steps[i].Overloaded = step.Overloaded || status != judge.Passed
			}
		}
	}
}

func headroomOf(s Headroom) float64 {
	if s.Best() < 0 {
		return 0
	}
	return s.Steps[s.Best()].Multiple
}

func upTo(capacity float64, beyond judge.Status) func(float64) judge.Status {
	return func(multiple float64) judge.Status {
		if multiple <= capacity {
			return judge.Passed
		}
		return beyond
	}
}

func TestTheHeadroomBracketsTheCapacity(t *testing.T) {
	for _, c := range []struct {
		capacity, headroom float64
		runs               int
	}{
		{0.1, 0, 2}, {0.3, 0.25, 3}, {0.9, 0.5, 3}, {1.5, 1, 2}, {3, 2, 2}, {100, 4, 2},
	} {
		for _, beyond := range []judge.Status{judge.TargetMissed, judge.TargetNotJudged} {
			s, chosen := simulate(6, upTo(c.capacity, beyond))
			if headroomOf(s) != c.headroom || len(chosen) != c.runs {
				t.Errorf("capacity %v: headroom %v after %d runs, want %v after %d", c.capacity, headroomOf(s), len(chosen), c.headroom, c.runs)
			}
			if best := s.Best(); best >= 0 && len(s.Steps[best].Runs) < ramp.ConfirmingRuns {
				t.Errorf("capacity %v: the headroom rests on one run", c.capacity)
			}
			single, _ := simulate(1, upTo(c.capacity, beyond))
			if headroomOf(single) != c.headroom {
				t.Errorf("capacity %v: a single run gives the headroom %v, want %v", c.capacity, headroomOf(single), c.headroom)
			}
		}
	}
}

func TestRepeatsGoWhereTheyCanChangeTheAnswer(t *testing.T) {
	twice := []judge.Status{judge.Passed, judge.Passed}
	missed := []judge.Status{judge.TargetMissed}
	unjudged := []judge.Status{judge.TargetNotJudged, judge.TargetNotJudged}
	for name, c := range map[string]struct {
		steps     [3]HeadroomStep // at 0.5, 1 and 2
		needed    bool
		multiples []float64
	}{
		"a clear pass":            {[3]HeadroomStep{{}, {Runs: twice}, {Runs: twice}}, false, nil},
		"a close pass":            {[3]HeadroomStep{{}, {Runs: twice, Close: true}, {Runs: missed}}, true, []float64{0.5}},
		"a borderline load":       {[3]HeadroomStep{{Runs: twice[:1]}, {Runs: []judge.Status{judge.Passed, judge.TargetMissed}, Overloaded: true}, {}}, false, nil},
		"a close headroom":        {[3]HeadroomStep{{}, {Runs: twice}, {Runs: twice, Close: true}}, true, []float64{2}},
		"a miss above":            {[3]HeadroomStep{{}, {Runs: twice[:1]}, {Runs: missed, Close: true}}, true, nil},
		"too few samples":         {[3]HeadroomStep{{}, {Runs: unjudged}, {}}, false, nil},
		"the machine's limit":     {[3]HeadroomStep{{}, {Runs: unjudged, Overloaded: true}, {}}, true, []float64{0.5}},
		"a crash below this load": {[3]HeadroomStep{{Runs: missed, Fatal: true}, {}, {}}, true, nil},
	} {
		t.Run(name, func(t *testing.T) {
			s := Headroom{Steps: c.steps[:], RunsLeft: 2}
			for i, multiple := range []float64{0.5, 1, 2} {
				s.Steps[i].Multiple = multiple
			}
			choice, needed := s.Next()
			if needed != c.needed || !slices.Equal(choice.Multiples, c.multiples) {
				t.Errorf("got %v and %v, want %v and %v", needed, choice.Multiples, c.needed, c.multiples)
			}
		})
	}
}

// Whatever the runs show, the headroom was measured and never missed, and a worse run cannot raise it.
func TestLawsOfTheHeadroom(t *testing.T) {
	random := rand.New(rand.NewPCG(69, 1))
	statuses := []judge.Status{judge.Passed, judge.Passed, judge.Passed, judge.TargetMissed, judge.TargetNotJudged}
	for range 2000 {
		s, _ := simulate(1+random.IntN(6), func(float64) judge.Status { return statuses[random.IntN(len(statuses))] })
		best := s.Best()
		if best >= 0 && !s.Steps[best].passed() {
			t.Fatalf("%+v: the headroom %v did not pass", s, headroomOf(s))
		}
		if headroomOf(s) >= ramp.Stated != s.Steps[s.stated()].passed() {
			t.Fatalf("%+v: the headroom %v contradicts the stated load", s, headroomOf(s))
		}
		for i, step := range s.Steps {
			worse := Headroom{Steps: slices.Clone(s.Steps)}
			worse.Steps[i].Runs = append(slices.Clone(step.Runs), judge.TargetMissed)
			if headroomOf(worse) > headroomOf(s) {
				t.Fatalf("%+v: a miss at %v raises the headroom to %v", s, step.Multiple, headroomOf(worse))
			}
		}
	}
}

func TestOneCandidateIsEnough(t *testing.T) {
	for _, c := range []struct {
		candidates []judge.Status
		want       judge.Status
	}{
		{nil, judge.TargetNotJudged},
		{[]judge.Status{judge.TargetMissed, judge.TargetMissed}, judge.TargetMissed},
		{[]judge.Status{judge.TargetMissed, judge.TargetNotJudged}, judge.TargetNotJudged},
		{[]judge.Status{judge.TargetMissed, judge.TargetNotJudged, judge.Passed}, judge.Passed},
	} {
		if got := DecideHeadroom(c.candidates); got != c.want {
			t.Errorf("Decide(%v) = %v, want %v", c.candidates, got, c.want)
		}
	}
}
