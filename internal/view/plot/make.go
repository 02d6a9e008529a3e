package plot

import (
	"cmp"
	"errors"
	"iter"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Make builds the figure for a workload. If the runs belong to several experiments, it draws the first
// comparison among them that allows the chart. It fills in the provenance except for Program and
// Selection.
func (k Kind) Make(l *conclusion.Workload, o Options) (chart.Figure, error) {
	k = k.formFor(l)
	if k.needsRunData() {
		return k.makeOf(l, k.charted(l), o)
	}
	var f chart.Figure
	var err error
	for part := range k.candidates(l, o) {
		f, err = k.makeOf(l, part, o)
		if err == nil && hasValues(f) {
			break
		}
		if errors.Is(err, ErrManySwept) && part.Compared == l.Basis().Compared {
			break // the user must choose an axis, and does not want a smaller experiment
		}
	}
	return f, err
}

func hasValues(f chart.Figure) bool { return len(f.Panels) > 0 && len(f.Series) > 0 }

// needsRunData reports whether Read reads data of each run, which it does for one candidate only.
func (k Kind) needsRunData() bool {
	return slices.ContainsFunc(k.Needs, func(i Input) bool {
		return !slices.Contains([]Input{Latency, Costs, Alike, Alone}, i)
	})
}

// charted returns the first candidate that the kind accepts, or else the last.
func (k Kind) charted(l *conclusion.Workload) (part *conclusion.Workload) {
	for part = range k.candidates(l, Options{}) {
		if k.fits == nil || k.fits(part) == nil {
			break
		}
	}
	return part
}

// candidates yields the parts of a workload that a chart may show, in order of preference.
func (k Kind) candidates(l *conclusion.Workload, o Options) iter.Seq[*conclusion.Workload] {
	return func(yield func(*conclusion.Workload) bool) {
		if k.ofSizing {
			yield(l.ShownSizing())
			return
		}
		if k.Name == "history" || k.Name == "timeline" {
			yield(l.Selected())
			return
		}
		if l.Basis() != l && k.spansComparisons(l) && !yield(l.Current()) {
			return
		}
		l.Alternatives(k.axes(l, o), o.Versus)(yield)
	}
}

// spansComparisons reports whether the chart prefers all current runs to one comparison. A grid may
// be built from several commands, and published results are imported to be drawn with measured ones.
func (k Kind) spansComparisons(l *conclusion.Workload) bool {
	switch k.Name {
	case "grid":
		return !slices.ContainsFunc(l.Keys, runchoice.IsCondition) && !slices.Contains(l.Current().Keys, versionKey)
	case "throughput", "answers":
		published := 0
		for _, r := range l.Runs {
			if r.Value(selection.Origin) == "published" {
				published++
			}
		}
		return published > 0 && l.Current().Compared == l.Basis().Compared+published
	}
	return false
}

// axes returns the keys that a chart compares by, or nil if any comparison will do.
func (k Kind) axes(l *conclusion.Workload, o Options) (keys []string) {
	switch {
	case o.By != "":
		return strings.Split(o.By, ",")
	case k.Name == "threads":
		keys = []string{"threads"}
	case k.Name == "replication":
		keys = []string{"nodes"}
	case o.Over != "":
		for name := range strings.SplitSeq(o.Over, ",") {
			if key, err := swept(l.Runs, name); err == nil {
				keys = append(keys, key)
			}
		}
	}
	return slices.DeleteFunc(keys, func(key string) bool { return !selection.Varies(l.Runs, key) })
}

// noteBasis says which of the selected runs a figure omits, and warns of sides that were not
// measured together. It returns the first of these texts.
func noteBasis(f *chart.Figure, l *conclusion.Workload, o Options) string {
	s := l.Summarize()
	text := cmp.Or(o.Basis, s.Basis)
	if s.Differences == nil || !selection.Varies(l.Runs, "experiment") {
		return text
	}
	for _, c := range s.Differences.Caveats {
		if c.Code == warning.NotInterleaved.Code {
			addCaveats(f, l, describesValues, []comparison.Caveat{c})
		}
	}
	return text
}

// makeOf builds the figure of `l`, which is a part of the selected runs. Only a search's own charts state
// its verdict. Any other chart of its steps says what it shows, and draws no conclusion.
func (k Kind) makeOf(whole, l *conclusion.Workload, o Options) (chart.Figure, error) {
	if l.Details.Environments == nil && whole.Details.Environments != nil { // Read describes the testbed of all selected runs
		narrowed := l.Copy()
		narrowed.Details.Environments = whole.Details.Environments
		narrowed.Details.GivenOptions = whole.Details.GivenOptions
		narrowed.Details.Undated = whole.Details.Undated
		l = narrowed
	}
	if searches := searchesOf(l, o.axis()); k.Name == "sweep" && o.Metric == "" && len(searches) > 0 {
		if o.inDeck {
			return chart.Figure{}, usererr.Errorf(ErrBrief, "the steps of a search have no brief chart")
		}
		f := capacitySweep(l, searches)
		f.Provenance = provenance(k.Name, l, o, l)
		f.Provenance.Basis = cmp.Or(o.Basis, l.Summarize().Basis)
		return f, nil
	}
	if k.ofSizing || k.Name == "timeline" { // a timeline only counts the operations of one run
		f, err := k.build(l, o)
		warnOfViolations(&f, l)
		return f, err
	}
	return buildOrdinary(whole, l, func(l *conclusion.Workload) (chart.Figure, error) { return k.build(l, o) })
}

// build builds the figure of all runs of a workload.
func (k Kind) build(l *conclusion.Workload, o Options) (f chart.Figure, err error) {
	k.noOutages = k.noOutages && o.Metric == "" && !workload.Figure(l.Primary().Name).OfFaults()
	k.noOutages = k.noOutages || k.Name == "failover" && !outageIsTimeout(l) // it marks the waits of threads itself
	if k.Name == "throughput" && o.Metric == "" {
		o.Metric = string(defaultThroughput(l, o)) // the provenance records the choice
	}
	requested, _ := requestedMetrics(l, o.Metric) // the chart itself reports an error
	if k.Name == "cost" && slices.ContainsFunc(requested, func(of workload.Figure) bool { return groupOf(of) != metric.Resources }) {
		k.form = answersForm
	}
	if k.form != nil {
		f, err = k.drawForm(summarized(l), o)
	} else {
		f, err = k.drawOwn(l, o)
	}
	if err != nil {
		return f, err
	}
	basis := f.Provenance.Basis
	f.Title = cmp.Or(f.Title, k.question)
	f.Provenance = provenance(k.Name, l, o, l)
	f.Provenance.Basis = basis
	return f, nil
}

// drawOwn builds the figure of a kind that makes its panels itself.
func (k Kind) drawOwn(l *conclusion.Workload, o Options) (f chart.Figure, err error) {
	selected := l
	if o.Brief && !k.ofSizing && k.Name != "history" && k.Name != "target" { // those choose their setups themselves
		l = withMainSetup(l, k.sweptKeys(l, o)...)
	}
	if k.ofAnswers {
		l, err = withMetrics(l, o.Metric)
		if err != nil {
			return f, err
		}
	}
	judged := l
	if k.Name == "verdict" || k.Name == "grid" { // their tests allow for all setups, however few they draw
		judged = selected
		o.drawn = l
	}
	f, err = k.make(judged, o)
	if err != nil {
		return f, err
	}
	if k.ofSizing {
		f.Provenance.Basis = cmp.Or(o.Basis, l.OmittedFromSizing())
	}
	if f.Provenance.Basis != "" {
		f.Notes = append(f.Notes, asSentence(f.Provenance.Basis))
	}
	if k.described {
		return f, nil
	}
	all := f.Series
	if slices.ContainsFunc(l.Series, func(s *comparison.Series) bool { return !anySucceeded(s) }) {
		all = legend(l) // a figure's series may stand for several setups
	}
	f, empty := f.WithoutEmpty()
	if len(f.Series) > 0 { // otherwise f.Missing already covers all series
		f.Missing = append(f.Missing, emptySeriesNotes(l, all, empty)...)
	}
	if k.unmarked {
		noteMarks(&f, l)
	}
	stateTargets(&f, l, k.Name != "target")
	f.Title = slide.Title(f.Title, k.question)
	f.Subtitle = joinSentences(describeVariants(f, l), f.Subtitle)
	k.finish(&f, l, o, claimOf(f))
	return f, nil
}

// finish adds the warnings and the conditions to a figure that has its panels and its title.
func (k Kind) finish(f *chart.Figure, l *conclusion.Workload, o Options, title claim, facts ...string) {
	drawn := cmp.Or(title.drawn, l)
	f.Provenance.Basis = noteBasis(f, l, o)
	k.footerOf(f, l, title)
	describeConditions(f, drawn, facts, cmp.Or(asSentence(k.says), k.describeAverages(*f, drawn)))
}

// provenance describes a chart of the workload l that was computed from the runs of some workloads.
func provenance(kind string, l *conclusion.Workload, o Options, from ...*conclusion.Workload) chart.Provenance {
	p := chart.Provenance{Kind: kind, Options: storename.SidesOf(l.Runs).Record(o.given()), Workload: l.Ref(), SHA256: l.SHA256}
	if given := l.GivenTargets(); given != nil {
		p.Options["require"] = strings.Join(given, " ")
	}
	for _, load := range from {
		for _, run := range slices.Concat(load.Runs, load.Unpooled().Runs(), targetcheck.Uncompared(load.Workload)) {
			if run.UID != "" { // every archived run has a UID
				p.Runs = append(p.Runs, run.UID)
			}
		}
	}
	return p
}
