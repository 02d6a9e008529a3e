package scrape

import (
	"context"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// costSamples is the number of scrapes that measure the cost of one.
const costSamples = 8

// scrapeCosts returns the part of each counter's increase in a phase that scrapes caused. It
// measures the cost of one scrape with back-to-back scrapes, so the load must be paused. It
// returns nothing if one of them fails, or if the node restarts.
//
// An idle server does too little other work to tell it from the noise of a scrape within a short
// pause.
func (t *target) scrapeCosts(ctx context.Context, scrapes int, rows []record.ServerPhase) (costs []record.ServerPhase) {
	counters := moreslices.Filter(t.catalog.records(), metric.CountsScrapes)
	if len(counters) == 0 {
		return nil
	}
	now, totals := t.catalog.curate(t.totals), map[string][]float64{}
	for _, m := range counters {
		totals[m.Name] = []float64{now[m.Name].value}
	}
	for range costSamples {
		p, err := t.read(ctx, false)
		if err != nil {
			return nil
		}
		maps.Copy(now, t.catalog.curate(p))
		for name, earlier := range totals {
			if now[name].value < earlier[len(earlier)-1] {
				return nil
			}
			totals[name] = append(earlier, now[name].value)
		}
	}
	for _, row := range rows {
		if own := totals[row.Metric]; own != nil {
			row.Value = min(row.Value, float64(scrapes)*slope(own))
			row.Metric += metric.ScrapeSuffix
			costs = append(costs, row)
		}
	}
	return costs
}

// slope returns the increase from one total to the next, as the median slope between all pairs
// (Theil-Sen). Single differences are too noisy: a server reads its counters at some point while
// it builds its response, Go's allocation counters lag, and CPU time advances in ticks.
func slope(totals []float64) float64 {
	var slopes []float64
	for i, from := range totals {
		for distance, to := range totals[i+1:] {
			slopes = append(slopes, (to-from)/float64(distance+1))
		}
	}
	slices.Sort(slopes)
	return slopes[len(slopes)/2]
}
