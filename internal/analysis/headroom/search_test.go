package headroom

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/values/sizing"
)

var quickMultiples = []float64{0.25, 0.5, 1, 2, 4}

// simulate executes a search to its end, and returns it with the choice of each run.
func simulate(runs int, judge func(multiple float64) gate.Status) (s Search, chosen []sizing.Choice) {
	s = Search{RunsLeft: runs, FailoversLeft: FailoversLeft(0)}
	for _, multiple := range quickMultiples {
		s.Steps = append(s.Steps, Step{Multiple: multiple})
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
			if step.Multiple == sizing.Stated || slices.Contains(choice.Multiples, step.Multiple) {
				status := judge(step.Multiple)
				s.Steps[i].Runs = append(s.Steps[i].Runs, status)
				s.Steps[i].Overloaded = step.Overloaded || status != gate.Passed
			}
		}
	}
}

func headroomOf(s Search) float64 {
	if s.Best() < 0 {
		return 0
	}
	return s.Steps[s.Best()].Multiple
}

func upTo(capacity float64, beyond gate.Status) func(float64) gate.Status {
	return func(multiple float64) gate.Status {
		if multiple <= capacity {
			return gate.Passed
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
		for _, beyond := range []gate.Status{gate.TargetMissed, gate.TargetNotJudged} {
			s, chosen := simulate(6, upTo(c.capacity, beyond))
			if headroomOf(s) != c.headroom || len(chosen) != c.runs {
				t.Errorf("capacity %v: headroom %v after %d runs, want %v after %d", c.capacity, headroomOf(s), len(chosen), c.headroom, c.runs)
			}
			if best := s.Best(); best >= 0 && len(s.Steps[best].Runs) < sizing.ConfirmingRuns {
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
	twice := []gate.Status{gate.Passed, gate.Passed}
	missed := []gate.Status{gate.TargetMissed}
	unjudged := []gate.Status{gate.TargetNotJudged, gate.TargetNotJudged}
	for name, c := range map[string]struct {
		steps     [3]Step // at 0.5, 1 and 2
		needed    bool
		multiples []float64
	}{
		"a clear pass":            {[3]Step{{}, {Runs: twice}, {Runs: twice}}, false, nil},
		"a close pass":            {[3]Step{{}, {Runs: twice, Close: true}, {Runs: missed}}, true, []float64{0.5}},
		"a borderline load":       {[3]Step{{Runs: twice[:1]}, {Runs: []gate.Status{gate.Passed, gate.TargetMissed}, Overloaded: true}, {}}, false, nil},
		"a close headroom":        {[3]Step{{}, {Runs: twice}, {Runs: twice, Close: true}}, true, []float64{2}},
		"a miss above":            {[3]Step{{}, {Runs: twice[:1]}, {Runs: missed, Close: true}}, true, nil},
		"too few samples":         {[3]Step{{}, {Runs: unjudged}, {}}, false, nil},
		"the machine's limit":     {[3]Step{{}, {Runs: unjudged, Overloaded: true}, {}}, true, []float64{0.5}},
		"a crash below this load": {[3]Step{{Runs: missed, Fatal: true}, {}, {}}, true, nil},
	} {
		t.Run(name, func(t *testing.T) {
			s := Search{Steps: c.steps[:], RunsLeft: 2}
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
	statuses := []gate.Status{gate.Passed, gate.Passed, gate.Passed, gate.TargetMissed, gate.TargetNotJudged}
	for range 2000 {
		s, _ := simulate(1+random.IntN(6), func(float64) gate.Status { return statuses[random.IntN(len(statuses))] })
		best := s.Best()
		if best >= 0 && !s.Steps[best].passed() {
			t.Fatalf("%+v: the headroom %v did not pass", s, headroomOf(s))
		}
		if headroomOf(s) >= sizing.Stated != s.Steps[s.stated()].passed() {
			t.Fatalf("%+v: the headroom %v contradicts the stated load", s, headroomOf(s))
		}
		for i, step := range s.Steps {
			worse := Search{Steps: slices.Clone(s.Steps)}
			worse.Steps[i].Runs = append(slices.Clone(step.Runs), gate.TargetMissed)
			if headroomOf(worse) > headroomOf(s) {
				t.Fatalf("%+v: a miss at %v raises the headroom to %v", s, step.Multiple, headroomOf(worse))
			}
		}
	}
}

func TestOneCandidateIsEnough(t *testing.T) {
	for _, c := range []struct {
		candidates []gate.Status
		want       gate.Status
	}{
		{nil, gate.TargetNotJudged},
		{[]gate.Status{gate.TargetMissed, gate.TargetMissed}, gate.TargetMissed},
		{[]gate.Status{gate.TargetMissed, gate.TargetNotJudged}, gate.TargetNotJudged},
		{[]gate.Status{gate.TargetMissed, gate.TargetNotJudged, gate.Passed}, gate.Passed},
	} {
		if got := Decide(c.candidates); got != c.want {
			t.Errorf("Decide(%v) = %v, want %v", c.candidates, got, c.want)
		}
	}
}
