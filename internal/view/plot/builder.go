package plot

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// form describes a kind's chart of one workload. The [builder] does the rest.
type form struct {
	axis string // the key along which the places lie, or "" for a row for each setup
	// brief and full have the series of the brief and the full chart. The default of the first is the main setup along the
	// axis, and that of the second is all series.
	brief, full *concluded.Workload
	rows        func(shown *concluded.Workload) setupRows // replaces the default arrangement

	metrics     []workload.MetricName                       // unless the user names others
	parts       func(workload.MetricName) []comparison.Part // the default is [partsOf]
	byOperation bool                                        // each operation has its own throughput, and not each phase
	whole       bool                                        // the metrics share their panels, so that none is omitted for lack of room
	// compared is the plural noun for the places, such as "thread counts". If it is set, each store's values come only
	// from the rounds that measured all places.
	compared string

	mark    func(*builder)       // draws the results
	compact func(*builder)       // replaces a mark that needs too many parts; may be nil
	extra   func(*builder) error // adds values from other sources; may be nil

	// ranks lists the metrics that may have leads and a claim. Only the first one that is drawn and ranked gets them.
	ranks     []workload.MetricName
	judged    *summary.Summary // supplies the judged cases; the default is the workload's
	questions []string         // the titles if there is no claim, the best first
	subtitle  string
	notes     []string
}

// builder turns a form and the judged table into a figure.
type builder struct {
	form
	f        chart.Figure
	o        Options
	workload *concluded.Workload // has all series, drawn or not
	shown    *concluded.Workload // has the series that are drawn, with the rounds that are drawn
	table    setupRows

	unpooled concluded.Unpooled

	results []panelValues // those that are drawn
	without missing

	about workload.MetricName // the metric of the cases
	cases []*shownCase
	leads map[leadPlace]*shownCase

	differs string // replaces the subtitle's sentence on the variants
}

// The limits of a chart whose metrics the user has not named.
const (
	maxParts       = 3
	minPanels      = 3 // of the first metric, which a full chart keeps however many parts they need
	maxPanelsTried = 12
)

// drawForm builds the figure of a kind that has a form. If it has too many parts, it loses its last metrics, and then
// the last panels of its first. It never loses a setup.
func (k Kind) drawForm(w *concluded.Workload, o Options) (chart.Figure, error) {
	if o.inDeck {
		if err := k.checkSlide(w); err != nil {
			return chart.Figure{}, err
		}
	}
	k.omits = func(wl *concluded.Workload, c comparison.Caveat) bool {
		labelled := c.Code == warning.MixedTLS.Code && k.Name == "sweep" && slices.Contains(sweptSettings(wl.Runs), selection.OptionPrefix+"tls")
		return labelled || isOfIntervals(wl, c)
	}
	described, err := k.form(w, o)
	if err != nil {
		return chart.Figure{}, err
	}
	draw := func(results int) (*builder, error) { return k.draw(w, o, described, results) }
	b, err := draw(math.MaxInt)
	if err != nil {
		return chart.Figure{}, err
	}
	limit := maxParts
	if o.Brief {
		limit = 1
	}
	if described.compact != nil && len(b.f.Pictures()) > limit {
		described.mark = described.compact
		b, err = draw(math.MaxInt)
		if err != nil {
			return chart.Figure{}, err
		}
	}
	counts := b.shorterCounts()
	if len(counts) == 0 || len(b.f.Pictures()) <= limit {
		return b.f, nil
	}
	shortest, err := draw(counts[len(counts)-1])
	if err != nil {
		return chart.Figure{}, err
	}
	limit = max(limit, len(shortest.f.Pictures()))
	for i := 0; i < len(counts) && len(b.f.Pictures()) > limit; i++ {
		b, err = draw(counts[i])
		if err != nil {
			return chart.Figure{}, err
		}
	}
	return b.f, nil
}

// shorterCounts returns the numbers of results to which the chart may be cut, the largest first. A cut drops either
// whole metrics, or panels of the first metric. Only a brief chart may drop a result that the user asked for.
func (b *builder) shorterCounts() (counts []int) {
	if b.whole || b.o.Metric != "" || b.o.Published {
		return nil
	}
	namesParts := slices.ContainsFunc(b.workload.NamedKeys(), func(name string) bool {
		key, _ := selection.Lookup(name)
		return key.Of == selection.Operations
	})
	for n := len(b.results) - 1; n > 0; n-- {
		omitted := b.results[n]
		ofFirst := omitted.figure == b.results[0].figure
		hasTarget := len(b.workload.TargetLimits(omitted.figure, omitted.part)) > 0
		needed := hasTarget
		if ofFirst {
			hasGivenTarget := hasTarget && b.workload.GivenTargets() != nil
			needed = namesParts || hasGivenTarget || n < minPanels
		}
		if needed && !b.o.Brief {
			break
		}
		beginsMetric := omitted.figure != b.results[n-1].figure
		if beginsMetric || (ofFirst && n <= maxPanelsTried) {
			counts = append(counts, n)
		}
	}
	return counts
}

// draw builds a figure with at most maxResults results.
func (k Kind) draw(w *concluded.Workload, o Options, described form, maxResults int) (*builder, error) {
	b := &builder{form: described, f: figure("", described.subtitle, w), o: o, workload: w, unpooled: w.Unpooled()}
	b.f.Notes = slices.Clone(described.notes)
	requested, err := requestedMetrics(w, o.Metric)
	if err != nil {
		return nil, err
	}
	if len(requested) > 0 {
		b.metrics = requested
	}
	b.chooseSeries()
	b.arrange()
	b.chooseResults(maxResults)
	b.findCases()

	b.f.Series = b.table.stores
	b.mark(b)
	if b.extra != nil {
		err = b.extra(b)
		if err != nil {
			return nil, err
		}
	}
	matchLogScales(b.f.Panels)
	shareScales(b.f.Panels)

	b.setTitle(k.question)
	b.explainMetrics()
	explainMarks(&b.f, b.shown)
	b.noteMissing()
	prependMark(&b.f, stateThrottled(b.shown))
	b.f.Subtitle = joinSentences(cmp.Or(b.differs, describeVariants(b.f, b.shown)), b.f.Subtitle)
	o.Basis = cmp.Or(o.Basis, b.describeUnpooled())
	b.note(b.describeUnpooled())
	k.finish(&b.f, w, o, b.claim(), b.describeSetup(k)...)
	if !mayConclude(w) && w.Verdict.Headline != "" {
		b.f.Warnings = slices.Insert(b.f.Warnings, 0, w.Verdict.Lines()[0])
	}
	if b.differs != "" {
		b.f.Conditions = condition.OfCommon(b.shown).Footer(loadInSubtitle...)
	}
	return b, nil
}

// chooseSeries sets the drawn series. A full chart names the setups that it cannot place.
func (b *builder) chooseSeries() {
	if b.brief == nil {
		b.brief = withMainSetup(b.workload, b.axis)
	}
	if b.o.Brief {
		b.shown = b.brief
		b.f.Brief = &chart.Brief{}
		return
	}
	b.shown = withoutLonePoints(cmp.Or(b.full, b.workload), b.axis)
	if len(b.shown.Series) == len(b.workload.Series) {
		return
	}
	var omitted []string
	for _, key := range b.workload.Keys {
		drawn := selection.ValuesOf(b.shown.Runs, key)
		for _, value := range selection.ValuesOf(b.workload.Runs, key) {
			if !slices.Contains(drawn, value) {
				omitted = append(omitted, nameRow(b.workload.Names, []string{key}, []string{value}))
			}
		}
	}
	b.f.Missing = append(b.f.Missing, "not drawn: "+cmp.Or(joinWords(omitted...), "setups that were measured at only one point"))
}

// arrange places the drawn series, and narrows them to the rounds in which they can be compared.
func (b *builder) arrange() {
	switch {
	case b.rows != nil:
		b.table = b.rows(b.shown)
	case b.axis != "":
		b.table = rowsAlong(b.shown, b.axis, b.brief)
	default:
		b.table = setupRowsOf(b.shown)
	}
	comparesPlaces := b.axis != "" || b.compared != ""
	if !comparesPlaces || len(b.workload.Faults) > 0 || b.workload.Grouped() {
		return
	}
	lines := b.table.series
	if b.axis == "" {
		lines = selection.Partition(b.shown.Series, func(s *comparison.Series) string { return s.Store })
	}
	narrowed := map[*comparison.Series]*comparison.Series{}
	for _, line := range lines {
		aligned := difference.InSameRounds(b.workload.Workload, line)
		switch {
		case slices.Equal(aligned, line):
		case b.compared == "":
			b.note("some rounds lack a point, so compare only the stores")
		case !slices.EqualFunc(aligned, line, func(s, other *comparison.Series) bool { return (s == nil) == (other == nil) }):
			b.note("some " + b.compared + " were measured in different rounds, and cannot be compared")
		default:
			b.note(finding.SameRounds(b.compared))
			for i, s := range line {
				narrowed[s] = aligned[i]
			}
		}
	}
	if len(narrowed) == 0 {
		return
	}
	replace := func(s *comparison.Series) *comparison.Series { return cmp.Or(narrowed[s], s) }
	b.table.series = inRows(b.table, replace)
	b.shown = b.shown.Copy()
	b.shown.Series = moreslices.Map(b.shown.Series, replace)
	b.shown.Runs = runsOfSeries(b.shown.Runs, b.shown.Series)
}

// chooseResults takes the first `limit` results that have a value, in the workload's own phases. It names the others in Figure.Missing.
func (b *builder) chooseResults(limit int) {
	var steps, metrics []string
	panels := 0
	for _, of := range b.metrics {
		parts, added := b.ownParts(of)
		steps = append(steps, added...)
		isFull := len(b.results) == limit
		for _, part := range parts {
			values := b.valuesOf(of, part)
			known := slices.ContainsFunc(b.shown.Series, func(s *comparison.Series) bool { return values.of(s).N > 0 })
			switch {
			case isFull && known:
				metrics = appendOnce(metrics, string(of))
			case isFull:
			case !known:
				b.without.add(b.shown, of, part)
			case len(b.results) == limit:
				panels++
			default:
				b.without.addSparse(b.shown, of, part)
				b.results = append(b.results, values)
			}
		}
	}
	var omitted []string
	if panels > 0 {
		omitted = append(omitted, format.Count(panels, "further panel")+" (choose the metric "+string(b.results[0].figure)+")")
	}
	if metrics != nil && !b.o.Brief {
		omitted = append(omitted, finding.List(metrics)+" (choose them as metrics)")
	}
	if steps != nil {
		omitted = append(omitted, "the search's other steps (select one, such as phase:"+steps[0]+")")
	}
	if omitted != nil {
		b.f.Missing = append(b.f.Missing, "not drawn: "+strings.Join(omitted, "; "))
	}
}

// ownParts returns the parts that a metric applies to, and the phases that it omits because a sizing has added them.
// It omits nothing that the user has asked for.
func (b *builder) ownParts(of workload.MetricName) (own []comparison.Part, added []string) {
	all := partsOf(b.workload, of)
	if b.parts != nil {
		all = b.parts(of)
	}
	if slices.Contains(b.workload.NamedKeys(), "phase") || !slices.ContainsFunc(b.workload.Runs, (*comparison.ComparedRun).OfSizing) {
		return all, nil
	}
	for _, part := range all {
		if target.OriginOf(part.Phase) == "" {
			own = append(own, part)
		} else {
			added = append(added, part.Phase)
		}
	}
	if own == nil && (b.o.Metric != "" || len(b.results) == 0) {
		return all, nil
	}
	return own, added
}

// pooledValuesOf returns the values of a metric in one part. Phases never share a value, because their average was not measured.
func (b *builder) pooledValuesOf(of workload.MetricName, part comparison.Part) panelValues {
	v := panelValues{figure: of, part: answered(of, part)[0]}
	v.of = func(s *comparison.Series) stats.Estimate { return answer(s, of, part) }
	if of != workload.FigureThroughput {
		return v
	}
	if b.byOperation {
		v.part = part
		v.of = func(s *comparison.Series) stats.Estimate {
			return cmp.Or(s.Operation(part), &comparison.Operation{}).Throughput
		}
		return v
	}
	grid := setupsOf(b.workload)
	if grid == nil || b.workload.Primary().Name != string(of) {
		return v
	}
	for _, unit := range grid.Units { // as in the judged table, without the operations that are only background load
		if unit[0].Phase == part.Phase {
			v.of = func(s *comparison.Series) stats.Estimate { return comparison.MetricOf(of).Estimate(unit.RowsIn(s)) }
		}
	}
	return v
}

// drawn returns the metrics of the results, and the parts of the latencies among them.
func (b *builder) drawn() (figures []workload.MetricName, parts []comparison.Part) {
	for _, v := range b.results {
		figures = appendOnce(figures, v.figure)
		if v.figure.OfLatency() {
			parts = appendOnce(parts, v.part)
		}
	}
	return figures, parts
}

// note adds a sentence to the figure's notes, unless they have it.
func (b *builder) note(clause string) {
	if clause != "" {
		b.f.Notes = appendOnce(b.f.Notes, asSentence(clause))
	}
}

// noteMissing names the missing results. It is silent on the settings that are not drawn.
func (b *builder) noteMissing() {
	f := &b.f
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
	if len(failed) == 0 && len(f.Panels) > 0 {
		_, empty := f.WithoutEmpty()
		f.Missing = append(f.Missing, emptySeriesNotes(b.shown, empty, empty)...)
	}
	setups := b.workload.Summary.Findings.BySetup
	settings := map[string]bool{}
	for _, s := range b.shown.Series {
		settings[setupOf(b.workload, s).Settings] = true
	}
	setups.All = moreslices.Filter(setups.All, func(s finding.NamedSetup) bool { return !b.o.Brief || settings[s.Settings] })
	if text := setups.Omissions(); text != "" {
		f.Missing = append(f.Missing, text)
	}
}

func appendOnce[T comparable](all []T, one T) []T {
	if slices.Contains(all, one) {
		return all
	}
	return append(all, one)
}
