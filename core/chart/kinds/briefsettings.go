package kinds

import (
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/warning"
	"github.com/benchctl/benchctl/internal/views/slide"
)

// needsSettingsSlide reports whether a workload has slides, and varies a setting that the hardware's slide does not show.
func needsSettingsSlide(l *comparison.Workload) bool {
	summary := l.Summarize()
	v := finding.Of(summary).Variation
	claim := setupsOf(summary)
	if v == nil || len(claim.All) == 0 && !ofComparisonSuite(l) {
		return false
	}
	return !v.Emulated || claim.Hardware == nil || len(claim.Hardware.Conditions) < len(v.Variants)
}

// briefSettings draws a bar for each store and each value of the varied settings.
func briefSettings(b *briefing) (chart.Figure, error) {
	v := finding.Of(b.l.Summarize()).Variation
	if v == nil {
		return chart.Figure{}, errkind.Errorf(ErrBrief, "this chart needs a store with several values of a setting or parameter, and no faults or client groups")
	}
	b.use(finding.Setups{Stores: v.Stores, All: v.Variants, Sharing: b.Sharing})
	b.drawn = v.Variants
	b.noteSameRounds("values")
	if slices.Contains(v.Keys, selection.OptionPrefix+"tls") {
		b.labelled = warning.MixedTLS.Code
	}
	f := b.figure(askOfSettings(v.Keys))
	f.Subtitle = phrase.If(b.Metric.Better == metric.Lower, "Shorter is better.")
	f.Series = nil
	bars := make([]chart.Bars, len(v.Variants[0].Results))
	for _, store := range b.sortedStores() {
		at := slices.Index(b.Stores, store)
		for _, variant := range v.Variants {
			name := variant.Series[at]
			if name == "" {
				continue
			}
			f.Series = append(f.Series, chart.Series{Words: []string{phrase.JoinNames(b.Names[at], v.Labels[name])}, Store: store})
			for i, result := range variant.Results {
				bars[i].Estimates = append(bars[i].Estimates, []stats.Estimate{result.Estimates[at]})
				bars[i].Flags = append(bars[i].Flags, []bool{b.saturates(name)})
			}
		}
	}
	for i, result := range v.Variants[0].Results {
		panel := b.panel(panelValues{parts: partsOfResult(result)})
		panel.Groups = []string{""}
		panel.Marks = append(panel.Marks, bars[i])
		f.Panels = append(f.Panels, panel)
	}
	return f, nil
}

func askOfSettings(keys []string) string {
	const general = "What do the settings change?"
	if len(keys) == 1 {
		return slide.Title("What does "+keyPhrase(keys[0])+" change?", general)
	}
	var names []string
	for _, key := range keys {
		names = append(names, selection.Short(key))
	}
	return slide.Title("What do the settings "+finding.List(names)+" change?", general)
}
