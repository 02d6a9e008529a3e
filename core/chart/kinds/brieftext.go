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

// describe begins the subtitle with the conditions, and writes the footer. `drawn` has the series that the slide shows.
func (b *briefing) describe(f *chart.Figure, drawn *comparison.Workload) {
	stated := condition.Of(drawn)
	var facts []string
	for _, kind := range []condition.Kind{condition.Nodes, condition.Threads} {
		if !selection.Varies(drawn.Runs, string(kind)) {
			facts = append(facts, stated.Phrase(kind))
		}
	}
	otherSettings := func(s finding.Setup) bool { return s.Connections == 0 && s.Settings != b.MainSetup().Settings }
	if b.drawn != nil && !slices.ContainsFunc(b.drawn, otherSettings) {
		facts = append(facts, b.MainSetup().Settings)
	}
	if b.Sharing != nil && !slices.ContainsFunc(b.drawn, func(s finding.Setup) bool { return s.Connections > 0 }) {
		facts = append(facts, "no shared connections")
	}
	facts = append(facts, stated.Texts(condition.Connections, condition.Mix, condition.Values, condition.Emulated)...)
	f.Subtitle = strings.TrimSpace(asSentence(phrase.JoinNames(facts...)) + " " + f.Subtitle)

	combination := b.source.combination()
	f.Subtitle += phrase.If(combination != "", " A value is "+combination+".")
	method := append([]string{b.describeAverages(*f, drawn)}, b.notes...)
	if f.Provenance.Basis != "" {
		method = slices.Insert(method, 0, "This is only experiment "+strings.Join(selection.ValuesOf(drawn.Runs, "experiment"), ", ")+".")
	}
	method = append(method, b.closing)
	if slices.Contains(b.Stores, "raftembed") { // the one store that a reader cannot look up
		method = append(method, "raftembed is a minimal store on hashicorp/raft.")
	}
	useBriefFooter(f, drawn, append(method, asSentence(stated.Phrase(condition.Time)))...)
}

// useBriefFooter makes a finished figure a slide. The conditions that change the meaning of its values precede the method.
func useBriefFooter(f *chart.Figure, drawn *comparison.Workload, method ...string) {
	f.Brief = cmp.Or(f.Brief, &chart.Brief{})
	f.Findings = nil
	f.Finding = nil
	f.Conditions = condition.Of(drawn).Footer(f.Subtitle)
	var caveats []string
	for _, short := range caveatsOf(*f) {
		caveats = append(caveats, short.sentence)
	}
	for _, text := range f.Missing {
		caveats = append(caveats, strings.TrimSuffix(asSentence(text), ".")+".")
	}
	closing := "The runs are from " + describeDates(drawn) + "."
	f.SlideFooter = slices.DeleteFunc(slices.Concat(caveats, method, []string{closing}), func(text string) bool { return text == "" })
}

func asSentence(text string) string {
	return phrase.If(text != "", capital(strings.TrimPrefix(text, ", "))+".")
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
