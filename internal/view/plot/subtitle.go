package plot

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

var loadInSubtitle = []condition.Kind{condition.Connections, condition.Coordination, condition.Mix, condition.Values, condition.Emulated}

// describe finishes a figure that has its warnings. It begins the subtitle with the conditions that all drawn runs
// share. The `method` precedes the figure's notes.
func describe(f *chart.Figure, drawn *concluded.Workload, method ...string) {
	f.Subtitle = joinSentences(describeVariants(*f, drawn), f.Subtitle)
	describeConditions(f, drawn, nil, method...)
}

// describeConditions is like describe, for a subtitle that already says how the variants differ. It states further `facts`.
func describeConditions(f *chart.Figure, drawn *concluded.Workload, facts []string, method ...string) {
	stated := condition.Of(drawn)
	var size []string
	for _, kind := range []condition.Kind{condition.Nodes, condition.Threads} {
		if !selection.Varies(drawn.Runs, string(kind)) {
			size = append(size, stated.Phrase(kind))
		}
	}
	facts = slices.Concat(size, facts, stated.Texts(loadInSubtitle...), sharedLabels(drawn))
	f.Subtitle = joinSentences(format.JoinNames(facts...), f.Subtitle)
	if f.Provenance.Basis != "" && !slices.Contains(f.Notes, f.Provenance.Basis) {
		ids := selection.ValuesOf(drawn.Runs, "experiment")
		only := "This is only experiment "
		if len(ids) > 1 {
			only = "These are only experiments "
		}
		method = slices.Insert(method, 0, only+finding.List(ids)+".")
	}
	f.Notes = slices.Concat(method, f.Notes)
	if slices.Contains(selection.ValuesOf(drawn.Runs, "store"), "raftembed") { // the one store that a reader cannot look up
		f.SlideFooter = append(f.SlideFooter, "raftembed is a minimal store on hashicorp/raft.")
	}
	f.SlideFooter = append(f.SlideFooter, asSentence(stated.Phrase(condition.Time)))
	writeFooter(f, drawn, loadInSubtitle...)
}

// sharedLabels returns the labels and faults that are part of the name of every series. No condition states them.
func sharedLabels(w *concluded.Workload) (texts []string) {
	for i, key := range w.Keys {
		if len(w.Series) > 0 && (key == selection.Fault || strings.HasPrefix(key, selection.LabelPrefix)) && !selection.Varies(w.Runs, key) {
			texts = append(texts, words(w.Names, w.Keys, w.Series[0].Values)[i])
		}
	}
	return texts
}

// describeSharedFault names the fault that all runs had, which changes the meaning of all their values. The faults
// of a sizing are omitted, because they concern only its failovers.
func describeSharedFault(w *concluded.Workload) string {
	faults := selection.ValuesOf(w.Runs, selection.Fault)
	isSizing := slices.ContainsFunc(w.Runs, (*comparison.ComparedRun).OfSizing)
	if len(faults) != 1 || faults[0] == "" || isSizing || slices.Contains(w.Keys, selection.Fault) {
		return ""
	}
	return "with " + finding.List(strings.Fields(faults[0])) + " injected"
}

// prependMark begins a figure's subtitle with a sentence that stays with the drawing if other words replace the subtitle.
func prependMark(f *chart.Figure, clause string) {
	f.Subtitle = joinSentences(clause, f.Subtitle)
	f.SubtitleMarks = append(f.SubtitleMarks, asSentence(clause))
}

// appendMark is like prependMark, but ends the subtitle with the sentence.
func appendMark(f *chart.Figure, clause string) {
	f.Subtitle = joinSentences(f.Subtitle, clause)
	f.SubtitleMarks = append(f.SubtitleMarks, asSentence(clause))
}

func joinSentences(texts ...string) (joined string) {
	for _, text := range texts {
		joined = strings.TrimSpace(joined + " " + asSentence(text))
	}
	return joined
}

// stateThrottled names the stores whose CPU quota limited them, or returns "".
func stateThrottled(w *concluded.Workload) string {
	var stores []string
	for _, s := range w.Series {
		if w.Summary.Limits[s.Name] == string(hardware.Quota) {
			stores = appendOnce(stores, w.Names.Name(s.Store))
		}
	}
	if stores == nil {
		return ""
	}
	return "The CPU quota limited " + finding.List(stores)
}

// describeSetup returns the facts that all drawn runs share, and that their conditions do not state.
func (b *builder) describeSetup(k Kind) []string {
	shares := (*comparison.ComparedRun).SharesConnections
	faults := condition.Of(b.shown).Phrase(condition.Faults)
	if faults == "" && !k.drawsFaults() {
		faults = describeSharedFault(b.shown)
	}
	return []string{
		b.unstatedSettings(),
		format.If(slices.ContainsFunc(b.workload.Runs, shares) && !slices.ContainsFunc(b.shown.Runs, shares), "no shared connections"),
		faults,
	}
}

// unstatedSettings names the drawn runs' values of the settings that vary in other runs, unless the conditions state them.
func (b *builder) unstatedSettings() string {
	drawn := b.shown
	stated := slices.Concat(finding.MatrixKeys[:], targetcheck.LatencyKeys, []string{dimension.SharingKey, selection.Fault})
	var keys, emulated []string
	for _, key := range b.workload.Keys {
		isShared := !selection.Varies(drawn.Runs, key) && variesInAStore(b.workload.Runs, key)
		if isShared && !slices.Contains(stated, key) && !strings.HasPrefix(key, selection.LabelPrefix) && !b.statesParam(key) {
			keys = append(keys, key)
		}
		if isShared && slices.Contains(targetcheck.LatencyKeys, key) {
			emulated = append(emulated, key)
		}
	}
	run := drawn.Runs[0]
	var settings string
	if keys != nil {
		settings = "with " + cmp.Or(run.Label(b.workload.Names, keys), "the default settings")
	}
	if emulated == nil {
		return settings
	}
	return format.JoinNames(settings, targetcheck.AxesOf(emulated, run).Name(run.Latencies()))
}

// statesParam reports whether a key is a parameter that the conditions in the subtitle state. A parameter may have any
// name, so only a series with another value shows whether it changes them.
func (b *builder) statesParam(key string) bool {
	conditionsOf := func(own *comparison.Series) condition.Statement {
		return condition.Of(withSeries(b.workload, func(s *comparison.Series) bool { return s == own })).Only(loadInSubtitle...)
	}
	drawn := b.shown.Series[0]
	others := moreslices.Filter(b.workload.Keys, func(other string) bool { return other != key })
	changesThem := func(s *comparison.Series) bool {
		differsOnlyInKey := s != drawn && slices.Equal(valuesOf(b.workload, s, others), valuesOf(b.workload, drawn, others))
		return differsOnlyInKey && len(conditionsOf(drawn).Without(conditionsOf(s))) > 0
	}
	return strings.HasPrefix(key, selection.ParamPrefix) && slices.ContainsFunc(b.workload.Series, changesThem)
}

// explainMetrics adds the definitions that the headings of the drawn metrics need, and what limits their meaning.
func (b *builder) explainMetrics() {
	figures, parts := b.drawn()
	b.f.Subtitle = joinSentences(b.f.Subtitle, legendOf(figures))
	appendMark(&b.f, stateTimeout(b.shown, figures, parts))
	if slices.Contains(figures, workload.FigureRecovery) {
		b.note(finding.RecoveryLegend)
	}
	if slices.Contains(figures, workload.FigureOutage) && b.workload.LostNoWrite() {
		b.f.Subtitle = joinSentences(b.f.Subtitle, finding.NoLostWrite)
	}
	from := measuredFrom(b.workload, parts)
	if from != fromRequest && from != "" && !condition.HasImports(b.shown.Runs) {
		b.note("latency is measured " + from)
	}
	if b.axis != "" && b.metrics[0] != metric.NodeCPU && b.workload.Summary.Findings.SharedCores > 0 && selection.Differs(b.shown.Runs, "nodes") {
		appendMark(&b.f, "all cluster sizes had the same cores")
	}
}

func asSentence(text string) string {
	if text == "" {
		return ""
	}
	return format.Capitalize(strings.Trim(text, ",. ")) + "."
}
