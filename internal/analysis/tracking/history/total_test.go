package history_test

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// scaled returns steady results of two stores, in which alpha's throughput is multiplied by a factor.
func scaled(random *rand.Rand, n noise, length, setups int, factor func(result, setup int) float64) []result {
	results := shape{n, 2, setups, 4}.unchanged(random, length)
	for i, r := range results {
		for k, c := range r.Cases {
			c.Values[0].Estimate.Value *= factor(i, k/2)
		}
	}
	return results
}

func withLevels(length int, levels ...float64) []result {
	level := func(i, _ int) float64 { return levels[i/length] }
	return scaled(rand.New(rand.NewPCG(8, 1)), noise{run: 0.002}, length*len(levels), 1, level)
}

var statedSize = regexp.MustCompile(`by (\d+(?:\.\d)?) %(?: to (\d+(?:\.\d)?) %)?`)

// sizeIn returns the first range of percentages in a sentence, or zeros.
func sizeIn(sentence string) (low, high float64) {
	match := statedSize.FindStringSubmatch(sentence)
	if match == nil {
		return 0, 0
	}
	low, _ = strconv.ParseFloat(match[1], 64)
	high, _ = strconv.ParseFloat(match[2], 64)
	return low, max(low, high)
}

func TestLawTheHeadlinesSizeCoversItsSetups(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 8))
		steps := 1 + random.IntN(2)
		var factors []float64
		for range 2 + random.IntN(3) {
			factors = append(factors, 0.3+0.58*random.Float64())
		}
		h, _ := analyze(scaled(random, noise{run: 0.004}, 5*(steps+1), len(factors), func(i, setup int) float64 {
			return math.Pow(factors[setup], float64(i/5))
		}))
		list := h.List(nil)
		minimum := 100 * (1 - math.Pow(slices.Max(factors), float64(steps)))
		maximum := 100 * (1 - math.Pow(slices.Min(factors), float64(steps)))
		for _, text := range []string{h.Headline, list.Title} {
			low, high := sizeIn(text)
			if len(list.Lead.Shifts) != len(factors) || math.Abs(low-minimum) > 1 || math.Abs(high-maximum) > 1 {
				t.Errorf("seed %d: %d setups lost %.0f to %.0f %%: %s", seed, len(factors), minimum, maximum, text)
			}
		}
	}
}

func TestTheHeadlineHasTheTotalOfOneDirection(t *testing.T) {
	for name, c := range map[string]struct {
		results []result
		want    float64
	}{
		"five weekly losses":          {withLevels(1, 1, 0.9, 0.81, 0.729, 0.656, 0.59), 41},
		"two steps":                   {withLevels(5, 1, 0.8, 0.6), 40},
		"one step":                    {withLevels(2, 1, 0.6), 40},
		"a second loss that is over":  {withLevels(5, 1, 0.7, 0.35, 0.7), 30},
		"two losses around a recover": {withLevels(5, 1, 0.8, 1, 0.7), 30},
	} {
		h, _ := analyze(c.results)
		size, _ := sizeIn(h.Headline)
		if math.Abs(size-c.want) > 1 {
			t.Errorf("%s: want %v %%: %s", name, c.want, h.Headline)
		}
	}
}

// Two upgrades each slow down some of three setups.
func TestLawATotalCoversEverySetupAndUpgradeOfItsSteps(t *testing.T) {
	const length = 6
	for plan := range 64 {
		losses := []int{plan & 7, plan >> 3} // a bit for each setup
		if losses[0]&losses[1] == 0 {
			continue
		}
		results := scaled(rand.New(rand.NewPCG(8, 3)), noise{run: 0.002}, 3*length, 3, func(i, setup int) float64 {
			factor := 1.0
			for _, setups := range losses[:i/length] {
				factor *= math.Pow(0.7, float64(setups>>setup&1))
			}
			return factor
		})
		for i, r := range results {
			for _, c := range r.Cases {
				c.Values[0].Version = "1." + strconv.Itoa(i/length)
				c.Values[0].Conditions = map[string]string{"store-version": c.Values[0].Version}
			}
		}
		h, _ := analyze(results)
		setups := bits.OnesCount(uint(losses[0] | losses[1]))
		if len(h.List(nil).Lead.Shifts) != setups || !strings.Contains(h.Headline, "from 1.0 to 1.2") {
			t.Errorf("losses in %03b: want %d setups and both upgrades: %s", losses, setups, h.Headline)
		}
	}
}

func TestARelapseIsNoReturnOfItsRecovery(t *testing.T) {
	h, _ := analyze(withLevels(8, 1, 0.7, 1, 0.7))
	var notes []string
	for _, c := range h.Changes {
		notes = append(notes, c.Notes...)
	}
	if len(h.Changes) != 3 || len(notes) != 1 || !strings.HasPrefix(notes[0], "fixed") {
		t.Errorf("%d changes have the notes %q, want 3 and only that the first loss was fixed", len(h.Changes), notes)
	}
}

func TestOnlyAReturnIsARecovery(t *testing.T) {
	for _, c := range []struct {
		dip, last float64
		recovers  bool
	}{{0.88, 1, true}, {0.5, 1.04, true}, {0.88, 2, false}, {0.4, 1.5, false}, {0.5, 0.75, false}} {
		h, _ := analyze(withLevels(8, 1, c.dip, c.last))
		recovers := slices.ContainsFunc(h.Changes, func(c *history.Change) bool { return c.Effects[0].Typical.Recovers != nil })
		if len(h.Changes) != 2 || recovers != c.recovers || strings.Contains(h.Headline, "recovered") != c.recovers {
			t.Errorf("%+v: %d changes: %s", c, len(h.Changes), h.Headline)
		}
	}
}

func TestAStepInAGapHasBothDates(t *testing.T) {
	for _, missing := range []int{0, 3} {
		results := slices.Delete(withLevels(8, 1, 0.6), 8, 8+missing)
		h, _ := analyze(results)
		if !strings.Contains(h.Headline, h.Date(results[8].Started)) || strings.Contains(h.Headline, h.Date(results[7].Started)) != (missing > 0) {
			t.Errorf("without %d results: %s", missing, h.Headline)
		}
	}
}

func TestTheOnlyChangedSetupIsNamed(t *testing.T) {
	h, _ := analyze(scaled(rand.New(rand.NewPCG(8, 2)), noise{run: 0.002}, 10, 3, func(i, setup int) float64 { return slowerIf(i >= 5 && setup == 2) }))
	if !strings.Contains(h.Headline, "4 threads") {
		t.Error(h.Headline)
	}
}

// In each experiment, all runs of a store are 5 % faster or slower by chance.
func TestLawNoiseOfDeploymentsIsNoChange(t *testing.T) {
	testenv.Slow(t)
	const histories = 200
	for _, length := range []int{2, 3, 4, 6, 8, 12, 20, 52} {
		listing := map[float64]int{}
		for _, factor := range []float64{1, 0.6} {
			random := rand.New(rand.NewPCG(8, uint64(length)))
			for range histories {
				h, _ := analyze(scaled(random, noise{store: 0.05, run: 0.02}, length, 2, func(i, _ int) float64 {
					return math.Pow(factor, float64(2*i/length))
				}))
				listing[factor] += min(len(h.Changes), 1)
			}
		}
		t.Logf("%d results: of %d histories, %d list noise, and %d a loss of 40 %%", length, histories, listing[1], listing[0.6])
		if listing[1] > histories/20 || listing[0.6] < histories*9/10 {
			t.Errorf("%d results: want at most 5 %% and at least 90 %%", length)
		}
	}
}

// Each of two losses comes with an upgrade of alpha or without, and hits beta too or not.
func TestLawATotalNamesOnlyTheCauseOfAllItsSteps(t *testing.T) {
	const length = 6
	for plan := range 16 {
		upgrades := []bool{plan&1 > 0, plan&2 > 0}
		shared := []bool{plan&4 > 0, plan&8 > 0}
		results := withLevels(length, 1, 0.6, 0.45)
		for step, factor := range []float64{0.6, 0.75} {
			for _, r := range results[(step+1)*length:] {
				for _, c := range r.Cases {
					if upgrades[step] {
						c.Values[0].Version += ".1"
						c.Values[0].Conditions = map[string]string{"store-version": c.Values[0].Version}
					}
					if shared[step] {
						c.Values[1].Estimate.Value *= factor
					}
				}
			}
		}
		h, _ := analyze(results)
		lead := h.List(nil).Lead
		if lead.Shifts[0].Line.Series.Side != "alpha" {
			continue // beta's step comes first, and is no total
		}
		namesUpgrade := strings.Contains(h.Headline, "went from")
		namesMachine := strings.Contains(h.Headline, "machine")
		if namesUpgrade != (upgrades[0] && upgrades[1]) || namesMachine != (shared[0] && shared[1]) {
			t.Errorf("upgrades %v, shared %v: %s", upgrades, shared, h.Headline)
		}
		if command := h.CommandFor(lead); !strings.Contains(command, "experiment:1..6' ") || !strings.HasSuffix(command, "experiment:13..18'") ||
			strings.Contains(command, "beta") {
			t.Errorf("upgrades %v, shared %v: %s", upgrades, shared, command)
		}
	}
}
