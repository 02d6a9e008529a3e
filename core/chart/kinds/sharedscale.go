package kinds

import (
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/workload"
)

// level gives a common y range to the panels of each metric, treating all latencies as one
// metric. `of[i]` is the metric of `panels[i]`.
func level(panels []chart.Panel, of []workload.Figure) {
	alike := map[workload.Figure][]int{}
	for i, f := range of {
		if f.OfLatency() {
			f = workload.FigureP99
		}
		alike[f] = append(alike[f], i)
	}
	for _, at := range alike {
		same := make([]chart.Panel, len(at))
		for i, j := range at {
			same[i] = panels[j]
		}
		chart.Match(same)
		for i, j := range at {
			panels[j] = same[i]
		}
	}
}
