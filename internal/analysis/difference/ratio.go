package difference

import (
	"math"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
)

// RatioOf converts a judged cell to the ratio of its side to its baseline.
func RatioOf(c *Cell, m comparison.Metric) finding.Ratio {
	d := c.Difference
	r := finding.Ratio{
		Value:      max(0, 1+d.Effect),
		Low:        max(0, 1+d.Low),
		High:       max(0, 1+d.High),
		Confidence: c.Confidence,
		Outcome:    c.Outcome,
		Repeats:    c.RepeatsNeeded,
		AtCeiling:  c.AtCeiling,
		Flaw:       finding.Flaw(c.NoLead),
	}
	if r.Flaw != "" {
		r.Low, r.High = 0, math.Inf(1)
	}
	if m.Better == metric.Higher {
		return r.Inverse()
	}
	return r
}
