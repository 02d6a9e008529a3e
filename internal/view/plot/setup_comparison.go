package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// briefing builds a chart that compares setups. The full chart only adds other setups to those of the
// slide. Its title holds for all of them, or else names the slide's setup.
type briefing struct {
	finding.Titles
	l         *conclusion.Workload
	o         Options
	primary   workload.Figure
	requested []workload.Figure // see Options.Metric
	source    *setupValues
	question  string

	slide *conclusion.Workload // has the series of the slide
	shown *conclusion.Workload // has the series that are drawn

	claimsOfAll []string // about all drawn setups, the best first
	ranksStores bool     // the claims say who leads, and name the connections but not the metric

	claims  []string        // about the setups of the slide, the best first
	about   workload.Figure // the metric of the claims
	leads   []finding.Case  // those that the chart prints
	claimed []finding.Case  // those that a warning could overturn
	gains   []finding.Pair  // likewise, between two counts of nodes or threads
	notes   []string        // the footer's sentences on this chart in particular
	without missing
	differs string // replaces the sentence on the variants in the subtitle

	labelled string // the code of a warning that the labels of the bars replace
}

func newBriefing(l *conclusion.Workload, o Options) (*briefing, error) {
	requested, err := requestedMetrics(l, o.Metric)
	if err != nil {
		return nil, err
	}
	l = summarized(l)
	b := &briefing{l: l, o: o, requested: requested, source: newSetupValues(l)}
	b.primary = workload.Figure(l.Primary().Name)
	b.about = b.primary
	b.Metric = definitionOf(l, b.primary)
	b.Setups = l.Summary.Findings.BySetup
	b.Names = l.Names.Each(b.Stores)
	return b, nil
}

// buildComparison builds the figure of a kind that has a briefing.
func (k Kind) buildComparison(l *conclusion.Workload, o Options) (chart.Figure, error) {
	if k.Name == "throughput" && o.Metric == "" {
		o.Metric = string(defaultThroughput(l, o)) // the provenance records the choice
	}
	b, err := newBriefing(l, o)
	if err != nil {
		return chart.Figure{}, err
	}
	b.question = k.question
	ofSuite := OfComparisonSuite(l) && (k.Name == "answers" || k.Name == "sweep")
	if o.inDeck && !b.comparesSetups() && !ofSuite && !isPlainSweep(l) {
		return chart.Figure{}, usererr.Errorf(ErrBrief, "a slide needs a comparison of stores, or a sweep")
	}
	f := figure("", "", l)
	err = k.compare(b, &f)
	if err != nil {
		return chart.Figure{}, err
	}
	matchLogScales(f.Panels)
	shareScales(f.Panels)
	explainMarks(&f, b.shown)
	b.noteOverlap()
	b.noteMissing(&f)
	b.setTitle(&f)
	f.Provenance = provenance(k.Name, l, b.o, l)
	f.Provenance.Basis = noteBasis(&f, b.l, o)
	b.warn(&f, k)
	b.describe(&f, k)
	return f, nil
}

// comparesSetups is false with faults, with client groups, and for a sweep of one store.
func (b *briefing) comparesSetups() bool { return len(b.All) > 0 }

// choose sets the series of the slide, and those of the full chart.
func (b *briefing) choose(slide, full *conclusion.Workload) {
	b.slide = slide
	b.shown = full
	if b.o.Brief {
		b.shown = slide
	}
}

// withSetups narrows the workload to some setups.
func (b *briefing) withSetups(setups ...finding.Setup) *conclusion.Workload {
	names := seriesOfSetups(setups)
	return withSeries(b.l, func(s *comparison.Series) bool { return slices.Contains(names, s.Name) })
}

// metrics returns the requested metrics, or else the given ones.
func (b *briefing) metrics(usual ...workload.Figure) []workload.Figure {
	if len(b.requested) > 0 {
		return b.requested
	}
	return usual
}

// warn adds the caveats about the drawn series.
func (b *briefing) warn(f *chart.Figure, k Kind) {
	basis := b.slide
	title := claim{lead: leadOfCases(b.claimed), drawn: b.shown, ofFaults: k.drawsFaults()}
	if len(b.claimed)+len(b.gains) == 0 || slices.ContainsFunc(b.claimed, hasInterval) {
		title.included = b.l.Summary.Findings.OfOneRun
	}
	for _, p := range b.gains {
		title.lead = min(title.lead, p.Ratio.Low)
	}
	if !b.comparesSetups() && f.Title != b.question {
		title.lead = leadOfRankings(b.l.Summary)
	}
	if slices.ContainsFunc(f.Panels, hasTarget) { // a target must hold in every run, so any disturbance counts
		title.lead = 1
		basis = b.shown
	}
	for _, s := range basis.Series {
		title.series = append(title.series, s.Name)
	}
	addCaveats(f, b.l, title, slices.DeleteFunc(slices.Clone(b.shown.Caveats), func(c comparison.Caveat) bool {
		return isOfIntervals(b.l, c) || k.isUnshown(*f, c) || b.labelled != "" && c.Code == b.labelled
	}))
	if !mayConclude(b.l) && b.l.Verdict.Headline != "" {
		f.Warnings = slices.Insert(f.Warnings, 0, b.l.Verdict.Lines()[0])
	}
}

// noteMissing names the missing results. A chart with only the main setup's settings is silent on other settings.
func (b *briefing) noteMissing(f *chart.Figure) {
	f.Missing = append(f.Missing, b.without.lines()...)
	var failed []string
	for _, s := range b.shown.Series {
		if !anySucceeded(s) {
			failed = append(failed, s.Label)
		}
	}
	if len(failed) > 0 && len(failed) < len(b.shown.Series) { // if all series failed, the warnings already say so
		f.Missing = append(f.Missing, noSuccess+strings.Join(failed, "; "))
	}
	_, empty := f.WithoutEmpty()
	if len(failed) == 0 && len(f.Panels) > 0 {
		f.Missing = append(f.Missing, emptySeriesNotes(b.shown, empty, empty)...)
	}
	if !b.comparesSetups() {
		return
	}
	claim := b.Setups
	if b.l.Summary.Findings.Variation != nil && !b.showsAny(b.hasOtherSettings) {
		claim.All = slices.DeleteFunc(slices.Clone(claim.All), b.hasOtherSettings)
		claim.Main = slices.IndexFunc(claim.All, func(s finding.Setup) bool { return slices.Equal(s.Series, b.MainSetup().Series) })
	}
	noteOmissions(f, claim)
}

func (b *briefing) hasOtherSettings(s finding.Setup) bool {
	return s.Settings != b.MainSetup().Settings && (b.Sharing == nil || s.Settings != b.Sharing.Settings)
}

// showsAny reports whether a drawn setup has a property.
func (b *briefing) showsAny(has func(finding.Setup) bool) bool {
	return slices.ContainsFunc(b.shown.Series, func(s *comparison.Series) bool { return has(b.setupOf(s)) })
}

// setupOf returns the setup of a series, which is empty unless the summary compares setups.
func (b *briefing) setupOf(s *comparison.Series) finding.Setup {
	for _, setup := range b.All {
		if slices.Contains(setup.Series, s.Name) {
			return setup
		}
	}
	return finding.Setup{}
}

// split returns the values of a metric in the drawn series, for each panel that has any.
func (b *briefing) split(of workload.Figure) []panelValues {
	return b.known(of, b.source.separately(of, partsOf(b.l, of)))
}

// known omits the panels without a value, and notes the missing values.
func (b *briefing) known(of workload.Figure, all []panelValues) (panels []panelValues) {
	for _, values := range all {
		if slices.ContainsFunc(b.shown.Series, func(s *comparison.Series) bool { return values.of(s).N > 0 }) {
			b.without.addSparse(b.shown, of, values.parts[0])
			panels = append(panels, values)
		} else {
			b.without.add(b.shown, of, values.parts[0])
		}
	}
	return panels
}

// panel returns a panel with one mark, and with the targets on its metric.
func (b *briefing) panel(of workload.Figure, values panelValues, mark chart.Mark) chart.Panel {
	title, plural := b.nameOperations(of, values.parts)
	p := chart.Panel{Title: format.Capitalize(title), Set: string(of), Results: resultsOf(of, values.parts...), Marks: []chart.Mark{mark}}
	p.Y = LinearScale(definitionOf(b.l, of).Unit)
	heading := headingWithoutOperation(b.l, of, values.parts[0])
	switch {
	case heading != "":
		p.Title = heading
	case isThroughput(of):
		isOperation := slices.ContainsFunc(b.l.Parts, func(p comparison.Part) bool { return p.Name == title })
		ofClients := values.parts[0].Group != "" || title == values.parts[0].Phase && !isOperation
		unit := format.If(ofClients, ":") + " requests" // the name of a client group or a phase is no adjective
		p.Title += format.If(!plural, unit) + " per second" + format.If(of == workload.FigurePerThread, " and thread")
	default:
		p.YLabel = label(b.l, of)
	}
	values.addTargets(&p, b.l, of)
	return p
}

func hasInterval(c finding.Case) bool { return c.Rivals[0].Ratio.HasInterval() }

// setupsAlong returns the setups that differ from the main setup at most in one dimension.
func setupsAlong(compared finding.Setups, dim finding.Dimension) []finding.Setup {
	main := compared.MainSetup()
	line := main.Size.With(dim, "")
	differs := func(s finding.Setup) bool { return s.Settings != main.Settings || !line.Contains(s.Size) }
	return slices.DeleteFunc(slices.Clone(compared.All), differs)
}

// seriesOfSetups returns the names of the series that have results in some setups.
func seriesOfSetups(setups []finding.Setup) (names []string) {
	for _, s := range setups {
		names = append(names, s.Series...)
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

func appendOnce[T comparable](all []T, one T) []T {
	if slices.Contains(all, one) {
		return all
	}
	return append(all, one)
}
