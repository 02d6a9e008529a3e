package difference

import (
	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judge"
)

// LevelOf returns the significance level of a cell in a gate with the given level.
func (t ThresholdTest) LevelOf(c Compared, level float64) float64 {
	if weight, has := t.weights[c.ratios]; has {
		return min(weight*level, comparison.Significance)
	}
	if t.Shares(c) {
		return level
	}
	return comparison.Significance
}

// GateLevel returns the significance level of the two-sided intervals of a gate.
func GateLevel(tests []ThresholdTest) float64 {
	count := 0
	for _, t := range tests {
		count += t.unneeded
		for _, c := range t.Cells {
			if t.Shares(c) {
				count++
			}
		}
	}
	return judge.Level(count)
}
