package design

import "math/rand/v2"

// Unshuffle returns the positions of a first repeat in their order before shuffling, for a plan that lacks
// [Plan.Unshuffled]. It is exact unless the sides of comparisons were grouped after the shuffle.
func Unshuffle(positions []int, seed uint64) []int {
	order := make([]int, len(positions))
	for i, before := range rand.New(rand.NewPCG(seed, 0)).Perm(len(positions)) {
		order[before] = positions[i]
	}
	return order
}

// ListedRanks returns, for each position, the rank of its combination in the order of the spec's lists.
// A combination that the first repeat lacks ranks last.
func (p *Plan) ListedRanks() []int {
	combinations := map[int]string{}
	var firstRepeat []int
	for position, run := range p.Runs {
		combinations[position] = p.SeriesKey(position)
		if run.Repeat == 0 {
			firstRepeat = append(firstRepeat, position)
		}
	}
	order := p.Unshuffled
	if order == nil {
		order = Unshuffle(firstRepeat, p.Seed)
	}
	listed := map[string]int{}
	for rank, position := range order {
		listed[combinations[position]] = rank
	}
	ranks := make([]int, len(p.Runs))
	for position := range ranks {
		rank, found := listed[combinations[position]]
		if !found {
			rank = len(order)
		}
		ranks[position] = rank
	}
	return ranks
}
