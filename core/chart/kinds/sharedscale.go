package kinds

import (
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/workload"
)

// level gives the panels of each figure one range, and all those of latencies, so that
// heights compare. It is told of which figure each panel is.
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
