package experiment

import (
	"math/rand/v2"
	"slices"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// repeated returns the runs of the combinations in the order of execution, without positions.
func (p *Plan) repeated(combinations []PlannedRun) (runs []PlannedRun) {
	order := rand.New(rand.NewPCG(p.Seed, 0))
	for repeat := 0; ; repeat++ {
		block := moreslices.Filter(combinations, func(run PlannedRun) bool { return run.inRepeat(repeat) })
		if len(block) == 0 {
			return runs
		}
		order.Shuffle(len(block), func(i, j int) { block[i], block[j] = block[j], block[i] })
		for _, run := range p.groupPairedSides(block) {
			run.Repeat = repeat
			run.Seed = p.Seed + uint64(repeat)
			runs = append(runs, run)
		}
	}
}

// addRuns fills a new plan with the repeats of its combinations.
func (p *Plan) addRuns(combinations []PlannedRun) {
	for i := range combinations {
		combinations[i].listed = i
	}
	p.Runs = p.repeated(combinations)
	for position := range p.Runs {
		p.Runs[position].Position = position
	}
}

// unshuffledPositions returns the value of design.Plan.Unshuffled.
func (p *Plan) unshuffledPositions() []int {
	if !slices.ContainsFunc(p.Runs, func(r PlannedRun) bool { return r.listed > 0 }) {
		return p.unshuffled
	}
	first := p.firstRepeat()
	slices.SortFunc(first, func(a, b PlannedRun) int { return a.listed - b.listed })
	return positionsOfRuns(first)
}

func (p *Plan) firstRepeat() []PlannedRun {
	return moreslices.Filter(p.Runs, func(r PlannedRun) bool { return r.Repeat <= 0 })
}

func positionsOfRuns(runs []PlannedRun) []int {
	return moreslices.Map(runs, func(run PlannedRun) int { return run.Position })
}
