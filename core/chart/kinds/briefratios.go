package kinds

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// This file lets a reader check a title's ratios. They are usually those of the drawn values. With many
// rounds or a missing run they are not, and the slide then shows them and says why.

const ratiosOfRuns = "Ratios come from the individual runs, so they differ from those of these averages"

func appendOnce(texts []string, text string) []string {
	if slices.Contains(texts, text) {
		return texts
	}
	return append(texts, text)
}

// leadOf returns how many times better one value of the primary metric is than another.
func (b *briefing) leadOf(ahead, behind stats.Estimate) float64 {
	if b.l.Primary().Better == metric.Higher {
		return ahead.Value / behind.Value
	}
	return behind.Value / ahead.Value
}

// noteStoreRatios gives the confidence intervals of the ratios between two stores. If the bars do not
// give the stated ratios, it puts those below the bars, in place of any other captions.
func (b *briefing) noteStoreRatios(f *chart.Figure, main finding.Setup) {
	if slices.ContainsFunc(main.Results, b.departsFromBars) {
		b.ratiosDepart = true
		for i, values := range b.source.split(b.seriesOf([]finding.Setup{main}), b.primary) {
			result, _ := resultWith(main.Results, values.parts[0])
			b.caption(&f.Panels[i], func(store string, place int) string { return phrase.If(place == 0, b.describeGap(result, store)) })
		}
	}
	var intervals []string
	confidence := 1.0
	for _, r := range main.Results {
		if len(r.Pairs) == 1 && r.Pairs[0].Ratio.Bounded() && !r.Pairs[0].Ratio.TooWide() {
			intervals = append(intervals, r.Pairs[0].Ratio.Interval()+phrase.If(r.Name != "", " for "+r.Name))
			confidence = min(confidence, r.Pairs[0].Ratio.Confidence)
		}
	}
	if len(intervals) > 0 {
		f.Notes = append(f.Notes, format.Confidence(confidence)+" CI of the ratio: "+strings.Join(intervals, ", "))
	}
}

// departsFromBars reports whether a ratio to the leader rounds differently from that of the estimates.
func (b *briefing) departsFromBars(r finding.SetupResult) bool {
	return r.Case != nil && slices.ContainsFunc(r.Case.Rivals, func(rival finding.Rival) bool {
		drawn := rival.Ratio
		drawn.Value = b.leadOf(r.Estimates[r.Case.Leader], r.Estimates[rival.Side])
		return rival.Ratio.Known() && drawn.Factor() != rival.Ratio.Factor()
	})
}

// describeGap says how far a store is behind the leader, as in "1.8× slower", or returns "".
func (b *briefing) describeGap(r finding.SetupResult, store string) (text string) {
	if r.Case == nil {
		return ""
	}
	for _, rival := range r.Case.Rivals {
		if b.stores[rival.Side] == store {
			text, _ = finding.StateGap(finding.Of(b.l.Summarize()).Metric, rival.Ratio)
		}
	}
	return text
}
