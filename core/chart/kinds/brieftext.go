package kinds

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/average"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// describe finishes a figure that has its warnings. It begins the subtitle with the conditions that all drawn runs
// share and any further `facts`. The footer has the method and the figure's notes.
func describe(f *chart.Figure, drawn *comparison.Workload, facts []string, method ...string) {
	stated := condition.Of(drawn)
	var size []string
	for _, kind := range []condition.Kind{condition.Nodes, condition.Threads} {
		if !selection.Varies(drawn.Runs, string(kind)) {
			size = append(size, stated.Phrase(kind))
		}
	}
	facts = slices.Concat(size, facts, stated.Texts(condition.Connections, condition.Mix, condition.Values, condition.Emulated))
	f.Subtitle = joinSentences(slices.Concat([]string{phrase.JoinNames(facts...), f.Subtitle}, f.Findings)...)
	if f.Provenance.Basis != "" {
		method = slices.Insert(method, 0, "This is only experiment "+strings.Join(selection.ValuesOf(drawn.Runs, "experiment"), ", ")+".")
	}
	for _, note := range f.Notes {
		method = append(method, asSentence(note))
	}
	if slices.Contains(selection.ValuesOf(drawn.Runs, "store"), "raftembed") { // the one store that a reader cannot look up
		method = append(method, "raftembed is a minimal store on hashicorp/raft.")
	}
	f.Findings = nil
	writeFooter(f, drawn, append(method, asSentence(stated.Phrase(condition.Time)))...)
}

func joinSentences(texts ...string) (joined string) {
	for _, text := range texts {
		joined = strings.TrimSpace(joined + " " + asSentence(text))
	}
	return joined
}

// describeAverages says how the runs were combined.
func (k Kind) describeAverages(f chart.Figure, drawn *comparison.Workload) string {
	if f.Single() || len(drawn.Runs) == len(drawn.Series) {
		return "Each value is from one run."
	}
	return asSentence(k.averagesIn(f, drawn).Plural() + " of " + runsPerSeries(drawn))
}

func (b *briefing) describe(f *chart.Figure, drawn *comparison.Workload) {
	var facts []string
	otherSettings := func(s finding.Setup) bool { return s.Connections == 0 && s.Settings != b.MainSetup().Settings }
	if b.drawn != nil && !slices.ContainsFunc(b.drawn, otherSettings) {
		facts = append(facts, b.MainSetup().Settings)
	}
	if b.Sharing != nil && !slices.ContainsFunc(b.drawn, func(s finding.Setup) bool { return s.Connections > 0 }) {
		facts = append(facts, "no shared connections")
	}
	combination := b.source.combination()
	f.Subtitle += phrase.If(combination != "", " A value is "+combination+".")
	describe(f, drawn, facts, slices.Concat([]string{b.describeAverages(*f, drawn)}, b.notes, []string{b.closing})...)
}

// useBriefFooter makes a finished figure a slide.
func useBriefFooter(f *chart.Figure, drawn *comparison.Workload, method ...string) {
	f.Brief = cmp.Or(f.Brief, &chart.Brief{})
	f.Findings = nil
	f.Finding = nil
	writeFooter(f, drawn, method...)
}

// writeFooter states the test bed and the method. The conditions that change the meaning of the values come first.
func writeFooter(f *chart.Figure, drawn *comparison.Workload, method ...string) {
	f.Conditions = condition.Of(drawn).Footer(f.Subtitle)
	var caveats []string
	for _, short := range caveatsOf(*f) {
		caveats = append(caveats, short.sentence)
	}
	for _, text := range f.Missing {
		caveats = append(caveats, asSentence(text))
	}
	closing := "The runs are from " + describeDates(drawn) + "."
	f.SlideFooter = slices.DeleteFunc(slices.Concat(caveats, method, []string{closing}), func(text string) bool { return text == "" })
}

func asSentence(text string) string {
	return phrase.If(text != "", capital(strings.Trim(text, ",. "))+".")
}

// describeAverages says how the runs were combined.
func (b *briefing) describeAverages(f chart.Figure, drawn *comparison.Workload) string {
	if f.Single() {
		return "Each value is from one run."
	}
	text := "The values are " + average.KindsOf(f.Estimates()...).Plural() + " of " + runsPerSeries(drawn)
	i := slices.IndexFunc(b.leads, func(c finding.Case) bool { return hasInterval(c) && c.Outcome() == finding.Differs })
	if i < 0 {
		return text + "."
	}
	return text + ", and the ratios have " + format.Confidence(b.leads[i].Rivals[0].Ratio.Confidence) + " confidence intervals."
}

// nameOperations names the operations of a panel, as in "Writes" or "Local reads". It names them one by one
// if other panels have writes or reads too. A part without an operation stands for its phase.
func (b *briefing) nameOperations(parts []comparison.Part) (title string, plural bool) {
	var names []string
	for _, p := range b.l.Answering() {
		covers := func(own comparison.Part) bool {
			return own.Phase == p.Phase && (own.Op == p.Op || own.Op == "" && p.Op != sample.OpWatch.String())
		}
		access := accessOf(p.Op)
		alike := func(other comparison.Part) bool { return other != p && accessOf(other.Op) == access }
		switch {
		case !slices.ContainsFunc(parts, covers):
		case access == "" || slices.ContainsFunc(b.l.Answering(), alike):
			names = append(names, p.Name)
			plural = false
		default:
			names = append(names, phrase.If(access == finding.Reads, b.readMode())+access)
			plural = true
		}
	}
	return capital(finding.List(names)), plural
}

// accessOf returns "writes" or "reads" for an operation that does only that, and otherwise "".
func accessOf(operation string) string {
	op, err := sample.ParseOp(operation)
	switch {
	case err != nil || op.Recipe() || op == sample.OpWatch || op == sample.OpExpire:
		return ""
	case op.DependsOn() == sample.OnReads:
		return finding.Reads
	}
	return phrase.If(op.Writes() && !op.Reads(), finding.Writes)
}

func (b *briefing) readMode() string {
	return condition.ReadMode(b.narrowedTo(b.drawn).Runs)
}
