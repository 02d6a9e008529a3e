package history_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// effect multiplies one store's throughput of writes, that of reads, and the p99 of reads.
type effect struct {
	version            string // empty if it is not upgraded
	writes, reads, p99 float64
}

func upgradedBy(factor float64) effect { return effect{"new", factor, factor, 1} }
func movedBy(factor float64) effect    { return effect{"", factor, factor, 1} }

func (e effect) factors(op string) []float64 {
	if op == "writes" {
		return []float64{e.writes, 1}
	}
	return []float64{e.reads, e.p99}
}

// plant applies an effect to each store of some results.
func plant(results []result, effects ...effect) {
	for _, r := range results {
		for _, c := range r.Cases {
			for i, e := range effects {
				v := &c.Values[i]
				factors := e.factors(c.Name)
				v.Version += e.version
				v.Conditions[history.VersionKey] = v.Version
				v.Estimate.Value *= factors[0]
				v.P99.Value *= factors[1]
			}
		}
	}
}

// plantedStep has the effects on alpha, beta, gamma and delta, the sides that moved, and those that did not follow the others.
type plantedStep struct {
	effects       []effect
	moved, behind string
}

var plantedSteps = map[string]plantedStep{
	"the control falls":              {[]effect{upgradedBy(1), movedBy(0.6)}, "beta", ""},
	"the control rises":              {[]effect{upgradedBy(1), movedBy(1.6)}, "beta", ""},
	"one of two controls falls":      {[]effect{upgradedBy(1), movedBy(0.6), movedBy(1)}, "beta", ""},
	"two of three fall":              {[]effect{movedBy(1), movedBy(0.6), movedBy(0.4)}, "beta gamma", ""},
	"one of two controls rises":      {[]effect{upgradedBy(1), movedBy(1.4), movedBy(1)}, "beta", ""},
	"the controls part":              {[]effect{upgradedBy(1), movedBy(0.6), movedBy(1.4)}, "beta gamma", ""},
	"two of three upgrades gain":     {[]effect{upgradedBy(1), upgradedBy(2), upgradedBy(1.4)}, "beta gamma", ""},
	"the only control of two":        {[]effect{upgradedBy(1), upgradedBy(1), movedBy(1.4)}, "gamma", ""},
	"a control falls as well":        {[]effect{upgradedBy(0.4), movedBy(0.6), movedBy(1)}, "alpha beta", ""},
	"two upgrades lose":              {[]effect{upgradedBy(0.5), upgradedBy(0.4)}, "alpha beta", ""},
	"two upgrades and a control":     {[]effect{upgradedBy(0.5), upgradedBy(0.4), movedBy(1)}, "alpha beta", ""},
	"one of two upgrades loses":      {[]effect{upgradedBy(1), upgradedBy(0.5)}, "beta", ""},
	"one gains and one loses":        {[]effect{upgradedBy(3), upgradedBy(0.7)}, "alpha beta", ""},
	"two harmless upgrades":          {[]effect{upgradedBy(1), upgradedBy(1)}, "", ""},
	"an upgrade on a slow day":       {[]effect{upgradedBy(0.6), movedBy(0.6)}, "", ""},
	"a loss and a better p99":        {[]effect{{"new", 0.67, 1, 0.3}, movedBy(1)}, "alpha", ""},
	"a gain and a worse p99":         {[]effect{{"new", 3, 3, 1.6}, movedBy(1)}, "alpha", ""},
	"two upgrades halve":             {[]effect{upgradedBy(0.5), upgradedBy(0.5)}, "alpha beta", ""},
	"two of three halve":             {[]effect{movedBy(0.5), movedBy(0.5), movedBy(1)}, "alpha beta", ""},
	"an upgrade and a control halve": {[]effect{upgradedBy(0.5), movedBy(0.5), movedBy(1)}, "alpha beta", ""},
	"each moves in other rows":       {[]effect{{"new", 1, 2, 1}, {"", 0.6, 1, 1}}, "alpha beta", ""},
}

// machineSteps happen while the machine's speed changes, which two unchanged stores reveal.
var machineSteps = map[string]struct {
	machine effect
	plantedStep
}{
	"an upgrade follows":        {movedBy(1.4), plantedStep{[]effect{upgradedBy(1), movedBy(1), movedBy(1)}, "", ""}},
	"an upgrade gains nothing":  {movedBy(1.4), plantedStep{[]effect{upgradedBy(1 / 1.4), movedBy(1), movedBy(1)}, "alpha", "alpha"}},
	"an upgrade gains less":     {movedBy(2), plantedStep{[]effect{movedBy(1), upgradedBy(0.7), movedBy(1)}, "beta", "beta"}},
	"an upgrade gains more":     {movedBy(1.4), plantedStep{[]effect{upgradedBy(1.4), movedBy(1), movedBy(1)}, "alpha", ""}},
	"an upgrade loses nothing":  {movedBy(0.6), plantedStep{[]effect{upgradedBy(1 / 0.6), movedBy(1), movedBy(1)}, "alpha", "alpha"}},
	"only its reads follow":     {movedBy(1.4), plantedStep{[]effect{{"new", 1 / 1.4, 1, 1}, movedBy(1), movedBy(1)}, "alpha", "alpha"}},
	"its p99 does not follow":   {effect{"", 1, 1, 0.5}, plantedStep{[]effect{{"new", 3, 3, 2}, movedBy(1), movedBy(1)}, "alpha", "alpha"}},
	"one control falls further": {movedBy(0.6), plantedStep{[]effect{upgradedBy(1 / 0.6), movedBy(1), movedBy(0.4 / 0.6)}, "alpha gamma", "alpha"}},
	"one control rises further": {movedBy(1.4), plantedStep{[]effect{upgradedBy(1 / 1.4), movedBy(1), movedBy(1.4)}, "alpha gamma", "alpha"}},
	"two upgrades fall behind":  {movedBy(2), plantedStep{[]effect{upgradedBy(0.7), upgradedBy(0.5), movedBy(1), movedBy(1)}, "alpha beta", "alpha beta"}},
}

// forEachStep visits the steps on a steady machine, and those on a machine that changes.
func forEachStep(visit func(name string, step plantedStep, machine effect)) {
	for name, step := range plantedSteps {
		visit(name, step, movedBy(1))
	}
	for name, step := range machineSteps {
		visit(name, step.plantedStep, step.machine)
	}
}

func (p plantedStep) history(random *rand.Rand, n noise, machine effect, before, after int) *history.History {
	results := shape{n, len(p.effects), 2, 4}.unchanged(random, before+after)
	plant(results[before:], p.effects...)
	plant(results[before:], slices.Repeat([]effect{machine}, len(p.effects))...)
	return historyOf(results)
}

// check returns an error unless the test against controls found the sides that moved, and only in lines that moved.
func (p plantedStep) check(h *history.History) error {
	shifts := controlledShifts(h)
	for _, s := range shifts {
		factors := p.effects[slices.Index(storeNames, s.Line.Series.Side)].factors(s.Line.Part.Phase)
		if factors[slices.Index([]string{"throughput", "p99"}, s.Line.Metric.Name)] == 1 {
			return fmt.Errorf("%s's %s did not move by %s", s.Line.Series.Side, s.Line.Noun(), s.Signed())
		}
	}
	moved := strings.Join(history.SidesOf(shifts), " ")
	if moved != p.moved {
		return fmt.Errorf("want shifts of %q, got %q: %s", p.moved, moved, h.Headline)
	}
	return nil
}

func TestAStoreThatDoesNotFollowTheOthersIsListed(t *testing.T) {
	forEachStep(func(name string, step plantedStep, machine effect) {
		h := step.history(rand.New(rand.NewPCG(7, 2)), noise{run: 0.015}, machine, 1, 1)
		behind := moreslices.Filter(controlledShifts(h), func(s *history.Shift) bool { return s.LeftOthers() })
		if strings.Join(history.SidesOf(behind), " ") != step.behind {
			t.Errorf("%s: want %q to have left the others: %s", name, step.behind, h.Headline)
		}
	})
}

func TestTheSideThatMovedIsListed(t *testing.T) {
	forEachStep(func(name string, step plantedStep, machine effect) {
		for _, length := range []int{1, 4} {
			err := step.check(step.history(rand.New(rand.NewPCG(7, 1)), noise{run: 0.015}, machine, length, length))
			if err != nil {
				t.Errorf("%s, with levels of %d: %v", name, length, err)
			}
		}
	})
}

func TestLawOnlyWhatMovedIsListed(t *testing.T) {
	testenv.Slow(t)
	const histories = 100
	forEachStep(func(name string, step plantedStep, machine effect) {
		random := rand.New(rand.NewPCG(7, 4))
		var faults []error
		for i := range histories {
			err := step.check(step.history(random, noise{store: 0.014, run: 0.02}, machine, 1+i%10, 1+i/10))
			if err != nil {
				faults = append(faults, err)
			}
		}
		t.Logf("%s: %d of %d histories are wrong", name, len(faults), histories)
		if len(faults) > histories/20 {
			t.Errorf("%s: want at most 5 %% wrong, got %v", name, faults)
		}
	})
}

// The machine varies by 10 % from night to night, so the two nights around the step often blame the control.
func TestLawLevelsShowWhatMovedOnAnUnsteadyMachine(t *testing.T) {
	testenv.Slow(t)
	const histories = 100
	for _, step := range []plantedStep{
		{[]effect{upgradedBy(0.75), movedBy(1)}, "alpha", ""},
		{[]effect{upgradedBy(1), movedBy(0.75)}, "beta", ""},
		{[]effect{upgradedBy(0.75), upgradedBy(1)}, "alpha", ""},
		{[]effect{upgradedBy(1), movedBy(1)}, "", ""},
		{[]effect{upgradedBy(1), upgradedBy(1)}, "", ""},
		{[]effect{upgradedBy(0.75), movedBy(1), movedBy(1)}, "alpha", ""},
		{[]effect{upgradedBy(1), movedBy(0.75), movedBy(1)}, "beta", ""},
		{[]effect{upgradedBy(1), movedBy(1), movedBy(1)}, "", ""},
	} {
		random := rand.New(rand.NewPCG(7, 5))
		var faults []error
		for range histories {
			results := shape{noise{run: 0.02}, len(step.effects), 2, 4}.unchanged(random, 16)
			plant(results[8:], step.effects...)
			for i := range results {
				machine := movedBy(math.Exp(0.1 * random.NormFloat64()))
				plant(results[i:i+1], slices.Repeat([]effect{machine}, len(step.effects))...)
			}
			err := step.check(historyOf(results))
			if err != nil {
				faults = append(faults, err)
			}
		}
		t.Logf("%+v: %d of %d histories are wrong", step, len(faults), histories)
		if len(faults) > histories/20 {
			t.Errorf("%+v: want at most 5 %% wrong, got %v", step, faults)
		}
	}
}

func TestLawNightlyBuildsOfAllSidesRarelyListAChange(t *testing.T) {
	testenv.Slow(t)
	const histories = 100
	random := rand.New(rand.NewPCG(7, 6))
	listing := 0
	for range histories {
		results := shape{noise{run: 0.02}, 2, 2, 4}.unchanged(random, 16)
		for i := range results {
			night := movedBy(math.Exp(0.1 * random.NormFloat64()))
			night.version = fmt.Sprint(i)
			plant(results[i:i+1], night, night)
		}
		if len(historyOf(results).Changes) > 0 {
			listing++
		}
	}
	t.Logf("%d of %d histories list a change", listing, histories)
	if listing > histories/20 {
		t.Error("want at most 5 %")
	}
}
