package difference

import (
	"math"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// Foresight is a power analysis for planned repeats, based on the spread of similar earlier
// runs.
type Foresight struct {
	Runs   int
	Share  float64 // the minimum detectable throughput difference at 80 % power, for the median spread
	Worst  float64 // like the Share field, but for the operation with the largest spread
	Of     string  // the name of that operation
	Double float64 // the Share field, recomputed for twice as many repeats
}

// Foresee estimates the minimum detectable effect for the planned number of repeats. It
// uses the series whose runs satisfy the predicate `like`, and reports whether there is
// enough data for an estimate.
func Foresee(c *comparison.Comparison, like func(*comparison.ComparedRun) bool, repeats int) (Foresight, bool) {
	var f Foresight
	var spreads []float64
	worst := 0.0
	for _, w := range c.Workloads {
		for _, s := range w.Series {
			if !like(s.Rows[0].ComparedRun) {
				continue
			}
			f.Runs += s.Runs
			for _, part := range w.Executed() {
				o := s.Operation(part)
				if o == nil {
					continue
				}
				values := make([]float64, len(o.Rows))
				for i, r := range o.Rows {
					values[i] = r.Throughput
				}
				spread := stats.Spread(values)
				if math.IsNaN(spread) {
					continue
				}
				spreads = append(spreads, spread)
				if spread > worst {
					worst, f.Of = spread, part.Name+" of "+s.Name
				}
			}
		}
	}
	if len(spreads) == 0 {
		return f, false
	}
	middle := stats.Summarize(spreads).Value
	f.Share, f.Double = stats.DetectableIn(middle, repeats), stats.DetectableIn(middle, 2*repeats)
	f.Worst = stats.DetectableIn(worst, repeats)
	return f, !math.IsNaN(f.Share)
}
