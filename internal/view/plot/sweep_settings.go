package plot

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// overSettings is the value of [Options.Over] that turns a brief sweep into the slide of the varied settings.
const overSettings = "settings"

func (o Options) ofSettings() bool { return o.Brief && o.Over == overSettings }

// axis returns the name of a sweep's key, or "" if the chart chooses it.
func (o Options) axis() string { return format.If(!o.ofSettings(), o.Over) }

// needsSettingsSlide reports whether a workload has slides, and varies a setting that the hardware's slide does not show.
func needsSettingsSlide(l *conclusion.Workload) bool {
	summary := l.Summarize()
	v := summary.Findings.Variation
	claim := summary.Findings.BySetup
	if v == nil || len(claim.All) == 0 && !OfComparisonSuite(l) && !isPlainSweep(l) {
		return false
	}
	return !v.Emulated || claim.Hardware == nil || len(claim.Hardware.Conditions) < len(v.Variants)
}

// withVariants narrows the workload to the values of the varied settings, and takes their results.
func (b *briefing) withVariants(v *finding.Variation) *conclusion.Workload {
	if slices.Contains(v.Keys, selection.OptionPrefix+"tls") {
		b.labelled = warning.MixedTLS.Code
	}
	b.source.use(v.Variants)
	return b.withSetups(v.Variants...)
}

// drawSettings draws a bar for each store and each value of the varied settings, which need not have a scale.
func (b *briefing) drawSettings(f *chart.Figure, v *finding.Variation) {
	b.choose(b.withVariants(v), b.l)
	b.question = askOfSettings(v.Keys)
	rows := setupRows{names: []string{""}}
	for _, store := range b.l.Names.Sorted(v.Stores) {
		var own []*comparison.Series
		for _, variant := range v.Variants {
			for _, s := range b.shown.Series {
				if s.Store == store && slices.Contains(variant.Series, s.Name) {
					own = append(own, s)
				}
			}
		}
		typed := func(x, y *comparison.Series) int { return compareTyped(v.Keys, x.Rows[0].Run, y.Rows[0].Run) }
		for _, s := range slices.SortedStableFunc(slices.Values(own), typed) {
			name := format.JoinNames(b.l.Names.Name(store), v.Labels[s.Name])
			rows.series = append(rows.series, []*comparison.Series{s})
			rows.stores = append(rows.stores, chart.Series{Words: []string{name}, Store: store, Shade: shadeAt(slices.Index(own, s), len(own))})
		}
		b.align(own, "values")
	}
	for _, of := range b.metrics(b.primary) {
		b.addBars(f, rows, of)
	}
	f.Subtitle = format.If(len(b.requested) == 0 && b.Metric.Better == metric.Lower, "Shorter is better.")
}

// drawOptions draws a bar for each value of some options. It needs no comparison of them, which runs with faults lack.
func (b *briefing) drawOptions(f *chart.Figure, keys []string) {
	b.choose(withMainSetup(b.l, keys...), b.l)
	b.question = askOfSettings(keys)
	figures := b.metrics(b.leadingMetric())
	for _, of := range figures {
		b.addBars(f, setupRowsOf(b.shown), of)
		noteWorstRun(f, b.shown, of, partsOf(b.l, of))
	}
	b.explain(f, figures, b.l.Answering())
}

func askOfSettings(keys []string) string {
	const general = "What do the settings change?"
	if len(keys) == 1 {
		return slide.Title("What does "+keyPhrase(keys[0])+" change?", general)
	}
	return slide.Title("What do the settings "+finding.List(document.Map(keys, selection.Short))+" change?", general)
}
