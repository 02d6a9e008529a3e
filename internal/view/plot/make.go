package plot

import (
	"cmp"
	"errors"
	"iter"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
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
func (k Kind) Make(w *concluded.Workload, o Options) (chart.Figure, error) {
	k = k.formFor(w)
	if k.needsRunData() {
		return k.makeOf(w, k.charted(w), o)
	}
	var f chart.Figure
	var err error
	for part := range k.candidates(w, o) {
		f, err = k.makeOf(w, part, o)
		if err == nil && hasValues(f) {
			break
		}
		if errors.Is(err, ErrManySwept) && part.Compared == w.Basis().Compared {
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
func (k Kind) charted(w *concluded.Workload) (part *concluded.Workload) {
	for part = range k.candidates(w, Options{}) {
		if k.fits == nil || k.fits(part) == nil {
			break
		}
	}
	return part
}

// candidates yields the parts of a workload that a chart may show, in order of preference.
func (k Kind) candidates(w *concluded.Workload, o Options) iter.Seq[*concluded.Workload] {
	return func(yield func(*concluded.Workload) bool) {
		if k.ofSizing {
			yield(w.ShownSizing())
			return
		}
		if k.Name == "history" || k.Name == "timeline" {
			yield(w.Selected())
			return
		}
		if w.Basis() != w && k.spansComparisons(w) && !yield(w.Current()) {
			return
		}
		w.Alternatives(k.axes(w, o), o.Versus)(yield)
	}
}

// spansComparisons reports whether the chart prefers all current runs to one comparison. A grid may
// be built from several commands, and published results are imported to be drawn with measured ones.
func (k Kind) spansComparisons(w *concluded.Workload) bool {
	switch k.Name {
	case "grid":
		return !slices.ContainsFunc(w.Keys, runchoice.IsCondition) && !slices.Contains(w.Current().Keys, versionKey)
	case "throughput", "answers":
		published := 0
		for _, r := range w.Runs {
			if r.Value(selection.Origin) == "published" {
				published++
			}
		}
		return published > 0 && w.Current().Compared == w.Basis().Compared+published
	}
	return false
}

// axes returns the keys that a chart compares by, or nil if any comparison will do.
func (k Kind) axes(w *concluded.Workload, o Options) (keys []string) {
	switch {
	case o.By != "":
		return strings.Split(o.By, ",")
	case k.Name == "threads":
		keys = []string{"threads"}
	case k.Name == "replication":
		keys = []string{"nodes"}
	case o.Over != "":
		for name := range strings.SplitSeq(o.Over, ",") {
			if key, err := swept(w.Runs, name); err == nil {
				keys = append(keys, key)
			}
		}
	}
	return slices.DeleteFunc(keys, func(key string) bool { return !selection.Varies(w.Runs, key) })
}

// noteBasis returns the sentence on the selected runs that a figure omits. It also adds a warning to the figure if the
// sides were not measured together.
func noteBasis(f *chart.Figure, w *concluded.Workload, o Options) string {
	s := w.Summarize()
	text := cmp.Or(o.Basis, s.Basis)
	if s.Differences == nil || !selection.Varies(w.Runs, "experiment") {
		return text
	}
	for _, c := range s.Differences.Caveats {
		if c.Code == warning.NotInterleaved.Code {
			addCaveats(f, w, describesValues, []comparison.Caveat{c})
		}
	}
	return text
}

// makeOf builds the figure of `w`, which is a part of the selected runs. Only a search's own charts state
// its verdict. Any other chart of its steps says what it shows, and draws no conclusion.
func (k Kind) makeOf(whole, w *concluded.Workload, o Options) (chart.Figure, error) {
	if w.Details.Environments == nil && whole.Details.Environments != nil { // Read describes the testbed of all selected runs
		narrowed := w.Copy()
		narrowed.Details.Environments = whole.Details.Environments
		narrowed.Details.GivenOptions = whole.Details.GivenOptions
		narrowed.Details.Undated = whole.Details.Undated
		w = narrowed
	}
	searches := searchesOf(w, o.axis())
	if k.Name == "sweep" && o.Metric == "" && len(searches) > 0 {
		if o.inDeck {
			return chart.Figure{}, usererr.Errorf(ErrBrief, "the steps of a search have no brief chart")
		}
		f := capacitySweep(w, searches)
		f.Provenance = provenance(k.Name, w, o, w)
		f.Provenance.Basis = cmp.Or(o.Basis, w.Summarize().Basis)
		return f, nil
	}
	if k.ofSizing || k.Name == "timeline" { // a timeline only counts the operations of one run
		f, err := k.build(w, o)
		warnOfViolations(&f, w)
		return f, err
	}
	return buildOrdinary(whole, w, func(wl *concluded.Workload) (chart.Figure, error) { return k.build(wl, o) })
}

// build builds the figure of all runs of a workload.
func (k Kind) build(w *concluded.Workload, o Options) (f chart.Figure, err error) {
	k.noOutages = k.noOutages && o.Metric == "" && !workload.MetricName(w.Primary().Name).OfFaults()
	k.noOutages = k.noOutages || k.Name == "failover" && !outageIsTimeout(w) // it marks the waits of threads itself
	if k.Name == "throughput" && o.Metric == "" {
		o.Metric = string(defaultThroughput(w, o)) // the provenance records the choice
	}
	requested, _ := requestedMetrics(w, o.Metric) // the chart itself reports an error
	if k.Name == "cost" && slices.ContainsFunc(requested, func(of workload.MetricName) bool { return groupOf(of) != metric.Resources }) {
		k.form = answersForm
	}
	if k.form != nil {
		f, err = k.drawForm(summarized(w), o)
	} else {
		f, err = k.drawOwn(w, o)
	}
	if err != nil {
		return f, err
	}
	basis := f.Provenance.Basis
	f.Title = cmp.Or(f.Title, k.question)
	f.Provenance = provenance(k.Name, w, o, w)
	f.Provenance.Basis = basis
	return f, nil
}

// drawOwn builds the figure of a kind that makes its panels itself.
func (k Kind) drawOwn(w *concluded.Workload, o Options) (f chart.Figure, err error) {
	selected := w
	if o.Brief && !k.ofSizing && k.Name != "history" && k.Name != "target" { // those choose their setups themselves
		w = withMainSetup(w, k.sweptKeys(w, o)...)
	}
	if k.ofAnswers {
		w, err = withMetrics(w, o.Metric)
		if err != nil {
			return f, err
		}
	}
	judged := w
	if k.Name == "verdict" || k.Name == "grid" { // their tests allow for all setups, however few they draw
		judged = selected
		o.drawn = w
	}
	f, err = k.make(judged, o)
	if err != nil {
		return f, err
	}
	if k.ofSizing {
		f.Provenance.Basis = cmp.Or(o.Basis, w.OmittedFromSizing())
	}
	if f.Provenance.Basis != "" {
		f.Notes = append(f.Notes, asSentence(f.Provenance.Basis))
	}
	if k.described {
		return f, nil
	}
	all := f.Series
	if slices.ContainsFunc(w.Series, func(s *comparison.Series) bool { return !anySucceeded(s) }) {
		all = legend(w) // a figure's series may stand for several setups
	}
	f, empty := f.WithoutEmpty()
	if len(f.Series) > 0 { // otherwise f.Missing already covers all series
		f.Missing = append(f.Missing, emptySeriesNotes(w, all, empty)...)
	}
	if k.unmarked {
		noteMarks(&f, w)
	}
	stateTargets(&f, w, k.Name != "target")
	f.Title = slide.Title(f.Title, k.question)
	f.Subtitle = joinSentences(describeVariants(f, w), f.Subtitle)
	k.finish(&f, w, o, claimOf(f))
	return f, nil
}

// finish adds the warnings and the conditions to a figure that has its panels and its title.
func (k Kind) finish(f *chart.Figure, w *concluded.Workload, o Options, title claim, facts ...string) {
	drawn := cmp.Or(title.drawn, w)
	f.Provenance.Basis = noteBasis(f, w, o)
	k.footerOf(f, w, title)
	describeConditions(f, drawn, facts, cmp.Or(asSentence(k.says), k.describeAverages(*f, drawn)))
}

// provenance describes a chart of the workload w that was computed from the runs of some workloads.
func provenance(kind string, w *concluded.Workload, o Options, from ...*concluded.Workload) chart.Provenance {
	p := chart.Provenance{Kind: kind, Options: storename.SidesOf(w.Runs).Record(o.given()), Workload: w.Ref(), SHA256: w.SHA256}
	if given := w.GivenTargets(); given != nil {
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
