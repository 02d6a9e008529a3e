package comparison

import "github.com/benchctl/benchctl/internal/analysis/gate"

// levelOf returns the significance level of a cell in a gate with the given level.
func (t thresholdTest) levelOf(c Compared, level float64) float64 {
	if weight, has := t.weights[c.ratios]; has {
		return min(weight*level, Significance)
	}
	if t.shares(c) {
		return level
	}
	return Significance
}

// gateLevel returns the significance level of the two-sided intervals of a gate.
func gateLevel(tests []thresholdTest) float64 {
	count := 0
	for _, t := range tests {
		count += t.unneeded
		for _, c := range t.cells {
			if t.shares(c) {
				count++
			}
		}
	}
	return gate.Level(count)
}
