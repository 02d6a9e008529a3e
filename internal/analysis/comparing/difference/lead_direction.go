package difference

import (
	"math"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
)

// followValues lets only a verdict point against the values of its sides. The effect comes from single
// runs, so one disturbed run can reverse it. The ratio of the values then takes its place, and the interval grows to
// contain it. The cells must have been judged, and none may have a threshold.
func followValues(cells []Compared) {
	for _, c := range cells {
		d := c.Difference
		before, after := c.Row.Cells[c.Versus].Estimate.Value, c.Row.Cells[c.Side].Estimate.Value
		measured := (after - before) / math.Abs(before)
		opposed := measured != 0 && measured*d.Effect <= 0
		if !opposed || c.differs() || c.Absolute != nil { // a difference of fractions is that of their medians already
			continue
		}
		if c.Outcome == finding.Equivalent && math.Abs(measured) > c.Of.Margin { // the test has ruled out such a change
			continue
		}
		d.Effect = measured
		d.Low, d.High = min(d.Low, measured), max(d.High, measured)
		if c.NoLead == "" && c.Outcome != finding.NotTested { // the side that is now ahead may have a flaw
			c.withholdLead()
		}
	}
}
