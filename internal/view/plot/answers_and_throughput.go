package plot

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/summary"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// answers draws bars of a workload's primary metrics. The slide has the main setup, also with shared connections.
func answers(b *briefing, f *chart.Figure) error {
	if b.o.inDeck && !selection.Varies(b.l.Runs, "store") && (b.comparesSetups() || !OfComparisonSuite(b.l)) {
		return usererr.Errorf(ErrBrief, "all compared runs are of %s, but this slide needs several stores", b.l.Runs[0].Store)
	}
	b.question = askOfStores(b.l)
	change, err := b.findChange()
	if err != nil {
		return err
	}
	if change != nil {
		change.draw(f)
		return nil
	}
	figures := b.metrics(b.primaryMetrics()...)
	if b.primary == workload.FigureThroughput && figures[0] == workload.FigurePerThread {
		b.about = figures[0] // the stores of a row have the same number of threads
	}
	switch {
	case len(b.Stores) > 1:
		b.claimStores(f, slices.Contains(figures, b.about))
	case OfComparisonSuite(b.l) && !b.comparesSetups():
		b.choose(b.l, b.l)
	default:
		b.choose(withMainSetup(b.l), b.l)
	}
	b.question = cmp.Or(format.If(slices.Contains(figures, b.about), b.l.Answers.Question), askOfStores(b.shown))
	if !b.comparesSetups() && len(b.slide.Series) == len(b.l.Series) {
		b.claims = []string{decidedHeadline(b.l.Summary)}
		differs := func(c difference.Compared) bool { return c.Table.Name == string(b.primary) && differsFromBars(c) }
		if b.claims[0] != "" && slices.ContainsFunc(b.l.Summary.Differences.Compared(), differs) {
			b.notes = append(b.notes, unlikeBars)
		}
	}
	rows := setupRowsOf(b.shown)
	const barsOnPage = 15
	if len(b.claims) > 0 && len(rows.names)*len(rows.stores) > barsOnPage { // the first part must have the title's evidence
		rows = rows.startingWith(b.slide.Series)
	}
	if b.o.Brief && b.Sharing != nil && len(rows.names) == 2 {
		rows.names[0] = cmp.Or(format.If(b.Sharing.OnePerThread, "A connection for each thread"), format.Capitalize(rows.names[0]))
	}
	for _, of := range figures {
		b.addBars(f, rows, of)
		noteWorstRun(f, b.shown, of, partsOf(b.l, of))
	}
	if b.o.Brief && len(b.requested) == 0 && !slices.ContainsFunc(f.Estimates(), isFinite) { // every run has a throughput
		b.addBars(f, rows, workload.FigureThroughput)
	}
	b.explain(f, figures, withAllOperations(b.l).Answering())
	if b.o.Published {
		return b.addPublished(f, rows)
	}
	return nil
}

// askOfStores returns the title of bars that claim nothing, and answer no question of the workload. It names the stores and the workload, as far as they fit.
func askOfStores(l *conclusion.Workload) string {
	stores := l.Names.Each(l.Names.Sorted(selection.ValuesOf(l.Runs, "store")))
	named := "How do " + finding.List(stores) + " compare"
	counted := "How do " + format.Count(len(stores), "store") + " compare"
	if len(stores) == 1 {
		named = "How does " + stores[0] + " perform"
		counted = "How does the store perform"
	}
	return slide.Title(named+" in the "+l.Name+" workload?", named+" in "+l.Name+"?", counted+" in "+l.Name+"?", named+"?", counted+"?")
}

// primaryMetrics returns the metric that ranks the stores, and the workload's other `answers`.
func (b *briefing) primaryMetrics() []workload.Figure {
	if b.o.Brief {
		return b.briefMetrics()
	}
	figures := []workload.Figure{b.leadingMetric()}
	for _, of := range answersOf(b.l) {
		configured := groupOf(of) == metric.Arrivals
		if of != figures[0] && !configured {
			figures = append(figures, of)
		}
	}
	return figures
}

// claimStores chooses the main setup. If the chart has the `ranked` metric, it also states the order of the stores.
func (b *briefing) claimStores(f *chart.Figure, ranked bool) {
	setups := mainSetups(b.Setups)
	if len(setups) > 1 {
		f.Notes = append(f.Notes, format.If(b.o.Brief, b.Sharing.StateLibraries()))
	}
	b.choose(b.withSetups(setups...), b.l)
	b.claimed = b.MainSetup().Cases()
	if !ranked || !b.mayClaim() {
		return
	}
	found := b.l.Summary.Findings
	b.ranksStores = true
	b.claims = b.OfStores()
	if len(b.shown.Series) > len(b.slide.Series) {
		b.claimsOfAll = titlesOfAll(b.Titles, b.shown, b.drawnSetups())
	}
	if b.o.Brief || targetcheck.Findings(b.l.Workload) == nil { // otherwise the title is about the targets
		f.Subtitle = found.StateConcerns()
	}
	b.notes = append(b.notes, asSentence(found.StateDependence()))
	b.notes = append(b.notes, found.Qualifiers()...)
	main := b.MainSetup().Results[0]
	if b.about != b.primary && main.Combined && main.Case != nil && main.Case.Outcome() == finding.Differs { // no panel has this lead
		lead := b.Limit(describeScope(b.shown, b.slide, false), "Over all operations, the lead is "+b.FormatLead(main))
		f.Subtitle = joinSentences(f.Subtitle, lead)
	}
}

// decidedHeadline returns a summary's headline if it names a clear leader, and otherwise "".
func decidedHeadline(s *summary.Summary) string {
	found := s.Findings
	if len(s.Ranking) == 0 || found.Undecided() || leadOfRankings(s) <= 1 {
		return ""
	}
	return found.Title()
}

// noteWorstRun names the worst run that a bar of zero hides, if the metric's worst run counts.
func noteWorstRun(f *chart.Figure, l *conclusion.Workload, of workload.Figure, parts []comparison.Part) {
	definition := metric.Of(of)
	m, known := comparison.FindMetric(definition.Name)
	if !known || definition.Aggregation != metric.Worst {
		return
	}
	worst, where := 0.0, ""
	for _, s := range l.Series {
		for _, p := range parts {
			values := m.Values(s.InPhase(p.Phase))
			if len(values) > 0 && slices.Max(values) > worst && answer(s, of, p).Value == 0 {
				worst, where = slices.Max(values), s.Label+", phase "+p.Phase
			}
		}
	}
	if worst > 0 {
		note := fmt.Sprintf("A median of zero hides a run with %s %s (%s)", definition.Unit.Format(worst), definition.Label, where)
		f.Subtitle = joinSentences(f.Subtitle, note)
	}
}

// defaultThroughput returns the total, unless the workload itself lists the throughput per
// thread. Published results are per thread.
func defaultThroughput(l *conclusion.Workload, o Options) workload.Figure {
	asked := l.Answers.Declared && l.Answers.Has(workload.FigurePerThread)
	known := !slices.Contains(selection.ValuesOf(l.Runs, "threads"), "") // an import may lack the thread count
	if known && (asked || o.Published) {
		return workload.FigurePerThread
	}
	return workload.FigureThroughput
}
