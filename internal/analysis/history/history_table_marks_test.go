package history_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/history"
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
func plant(results []*history.Result, effects ...effect) {
	for _, r := range results {
		for _, c := range r.Cases {
			for i, e := range effects {
				v := &c.Values[i]
				factors := e.factors(c.Name)
				v.Version += e.version
				v.Conditions[history.VersionKey] = v.Version
				v.Estimate.Value *= factors[0]
				v.P99.Value *= factors[1]
				for run := range v.Runs {
					v.Runs[run] *= factors[0]
					v.P99Runs[run] *= factors[1]
				}
			}
		}
	}
}

// plantedStep has the effects on alpha, beta, gamma and delta, the sides with a mark in their order, and a part of the main mark.
type plantedStep struct {
	effects      []effect
	marked, says string
}

var plantedSteps = map[string]plantedStep{
	"the control falls":          {[]effect{upgradedBy(1), movedBy(0.6)}, "beta", "fell"},
	"the control rises":          {[]effect{upgradedBy(1), movedBy(1.6)}, "beta", "rose"},
	"one of two controls falls":  {[]effect{upgradedBy(1), movedBy(0.6), movedBy(1)}, "beta", "[gamma]"},
	"two of three fall":          {[]effect{movedBy(1), movedBy(0.6), movedBy(0.4)}, "gamma beta", "fell"},
	"one of two controls rises":  {[]effect{upgradedBy(1), movedBy(1.4), movedBy(1)}, "beta", "rose by"},
	"the controls part":          {[]effect{upgradedBy(1), movedBy(0.6), movedBy(1.4)}, "beta gamma", "fell by"},
	"two of three upgrades gain": {[]effect{upgradedBy(1), upgradedBy(2), upgradedBy(1.4)}, "beta gamma", "rose by"},
	"the only control of two":    {[]effect{upgradedBy(1), upgradedBy(1), movedBy(1.4)}, "gamma", "rose by"},
	"a control falls as well":    {[]effect{upgradedBy(0.4), movedBy(0.6), movedBy(1)}, "alpha beta", "fell"},
	"two upgrades lose":          {[]effect{upgradedBy(0.5), upgradedBy(0.4)}, "beta alpha", "fell"},
	"two upgrades and a control": {[]effect{upgradedBy(0.5), upgradedBy(0.4), movedBy(1)}, "beta alpha", "[gamma]"},
	"one of two upgrades loses":  {[]effect{upgradedBy(1), upgradedBy(0.5)}, "beta", "fell"},
	"one gains and one loses":    {[]effect{upgradedBy(3), upgradedBy(0.7)}, "beta alpha", "fell"},
	"two harmless upgrades":      {[]effect{upgradedBy(1), upgradedBy(1)}, "", "no mark"},
	"an upgrade on a slow day":   {[]effect{upgradedBy(0.6), movedBy(0.6)}, "", "no mark"},
	"a loss and a better p99":    {[]effect{{"new", 0.67, 1, 0.3}, movedBy(1)}, "alpha", "writes fell"},
	"a gain and a worse p99":     {[]effect{{"new", 3, 3, 1.6}, movedBy(1)}, "alpha", "p99 of alpha's reads rose"},
	"each moves in other rows":   {[]effect{{"new", 1, 2, 1}, {"", 0.6, 1, 1}}, "beta alpha", "writes fell"},
}

// machineSteps happen while the machine's speed changes, which two unchanged stores reveal.
var machineSteps = map[string]struct {
	machine effect
	plantedStep
}{
	"an upgrade follows":        {movedBy(1.4), plantedStep{[]effect{upgradedBy(1), movedBy(1), movedBy(1)}, "", "no mark"}},
	"an upgrade gains nothing":  {movedBy(1.4), plantedStep{[]effect{upgradedBy(1 / 1.4), movedBy(1), movedBy(1)}, "alpha", "fell relative"}},
	"an upgrade gains less":     {movedBy(2), plantedStep{[]effect{movedBy(1), upgradedBy(0.7), movedBy(1)}, "beta", "fell relative"}},
	"an upgrade gains more":     {movedBy(1.4), plantedStep{[]effect{upgradedBy(1.4), movedBy(1), movedBy(1)}, "alpha", "rose by"}},
	"an upgrade loses nothing":  {movedBy(0.6), plantedStep{[]effect{upgradedBy(1 / 0.6), movedBy(1), movedBy(1)}, "alpha", "rose relative"}},
	"only its reads follow":     {movedBy(1.4), plantedStep{[]effect{{"new", 1 / 1.4, 1, 1}, movedBy(1), movedBy(1)}, "alpha", "writes fell relative"}},
	"its p99 does not follow":   {effect{"", 1, 1, 0.5}, plantedStep{[]effect{{"new", 3, 3, 2}, movedBy(1), movedBy(1)}, "alpha", "p99 of alpha's reads rose relative"}},
	"one control falls further": {movedBy(0.6), plantedStep{[]effect{upgradedBy(1 / 0.6), movedBy(1), movedBy(0.4 / 0.6)}, "gamma alpha", "[beta]"}},
	"one control rises further": {movedBy(1.4), plantedStep{[]effect{upgradedBy(1 / 1.4), movedBy(1), movedBy(1.4)}, "alpha gamma", "fell relative"}},
	"two upgrades fall behind":  {movedBy(2), plantedStep{[]effect{upgradedBy(0.7), upgradedBy(0.5), movedBy(1), movedBy(1)}, "beta alpha", "fell relative"}},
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

func (p plantedStep) table(random *rand.Rand, n noise, machine effect, before, after int) *history.Table {
	results := shape{n, len(p.effects), 2, 4}.unchanged(random, before+after)
	plant(results[before:], p.effects...)
	plant(results[before:], slices.Repeat([]effect{machine}, len(p.effects))...)
	return history.TablesOf(results)[0]
}

// check returns an error unless a table marks the sides that moved, and only in cells that moved.
func (p plantedStep) check(table *history.Table) error {
	var sides []string
	for _, o := range table.Comparisons() {
		if o.Marked() {
			sides = append(sides, o.Side)
		}
		planted := p.effects[slices.Index(storeNames, o.Side)]
		for _, line := range o.Lines {
			for m, cell := range line.Cells {
				if cell.Marked && planted.factors(line.Name)[m] == 1 {
					return fmt.Errorf("%s's %s have a mark at %s", o.Side, line.Name, history.FormatChange(*cell.Change))
				}
			}
		}
	}
	if strings.Join(sides, " ") != p.marked || !strings.Contains(table.MainMark(), p.says) {
		return fmt.Errorf("want marks for %q and the words %q: %q", p.marked, p.says, table.MainMark())
	}
	return nil
}

func TestTheSideThatMovedIsMarked(t *testing.T) {
	forEachStep(func(name string, step plantedStep, machine effect) {
		for _, length := range []int{1, 4} {
			err := step.check(step.table(rand.New(rand.NewPCG(7, 1)), noise{run: 0.015}, machine, length, length))
			if err != nil {
				t.Errorf("%s, with levels of %d: %v", name, length, err)
			}
		}
	})
}

func TestSidesThatHalveTogetherAreBothMarked(t *testing.T) {
	for _, c := range []struct {
		effects  []effect
		controls []string
	}{
		{[]effect{upgradedBy(0.5), upgradedBy(0.5)}, nil},
		{[]effect{movedBy(0.5), movedBy(0.5), movedBy(1)}, []string{"gamma"}},
		{[]effect{upgradedBy(0.5), movedBy(0.5), movedBy(1)}, []string{"gamma"}},
	} {
		table := plantedStep{effects: c.effects}.table(rand.New(rand.NewPCG(7, 2)), noise{run: 0.015}, movedBy(1), 1, 1)
		wrong := func(o *history.OldAndNew) bool { return !slices.Equal(o.Controls, c.controls) }
		if len(markedAt(table)) != 2 || slices.ContainsFunc(table.Comparisons(), wrong) {
			t.Errorf("%+v: %q", c, table.MainMark())
		}
	}
}

func TestCellsCompareTheLevels(t *testing.T) {
	results := shape{noise{}, 1, 1, 3}.unchanged(rand.New(rand.NewPCG(7, 3)), 6)
	for i, factor := range []float64{1.03, 1 / 1.03, 2 * 1.03, 2 / 1.03, 1, 1} {
		plant(results[i:i+1], movedBy(factor))
	}
	table := history.TablesOf(results)[0]
	var got []string
	for _, o := range table.Comparisons() {
		cell := o.Lines[0].Cells[0]
		got = append(got, fmt.Sprintf("%v %v %.0f %.0f %.2f", o.OldLevel, o.NewLevel, *cell.Before, *cell.After, *cell.Change))
	}
	want := []string{"[2 3] [4 5] 2000 1000 -0.50", "[0 1] [2 3] 1000 2000 1.00"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLawOnlyWhatMovedIsMarked(t *testing.T) {
	testenv.Slow(t)
	const histories = 100
	forEachStep(func(name string, step plantedStep, machine effect) {
		random := rand.New(rand.NewPCG(7, 4))
		var faults []error
		for i := range histories {
			err := step.check(step.table(random, noise{store: 0.014, run: 0.02}, machine, 1+i%10, 1+i/10))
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
		{[]effect{upgradedBy(0.75), movedBy(1)}, "alpha", "fell"},
		{[]effect{upgradedBy(1), movedBy(0.75)}, "beta", "fell"},
		{[]effect{upgradedBy(0.75), upgradedBy(1)}, "alpha", "fell"},
		{[]effect{upgradedBy(1), movedBy(1)}, "", "no mark"},
		{[]effect{upgradedBy(1), upgradedBy(1)}, "", "no mark"},
		{[]effect{upgradedBy(0.75), movedBy(1), movedBy(1)}, "alpha", "fell"},
		{[]effect{upgradedBy(1), movedBy(0.75), movedBy(1)}, "beta", "fell"},
		{[]effect{upgradedBy(1), movedBy(1), movedBy(1)}, "", "no mark"},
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
			err := step.check(history.TablesOf(results)[0])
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

func TestLawNightlyBuildsOfAllSidesRarelyHaveAMark(t *testing.T) {
	testenv.Slow(t)
	const histories = 100
	random := rand.New(rand.NewPCG(7, 6))
	marked := 0
	for range histories {
		results := shape{noise{run: 0.02}, 2, 2, 4}.unchanged(random, 16)
		for i := range results {
			night := movedBy(math.Exp(0.1 * random.NormFloat64()))
			night.version = fmt.Sprint(i)
			plant(results[i:i+1], night, night)
		}
		if history.TablesOf(results)[0].Marked() {
			marked++
		}
	}
	t.Logf("%d of %d histories have a mark", marked, histories)
	if marked > histories/20 {
		t.Error("want at most 5 %")
	}
}
