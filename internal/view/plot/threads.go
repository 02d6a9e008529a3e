package plot

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/summary"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// threads draws the primary metric against the thread count. The slide has the main setup's cluster size.
func threads(b *briefing, f *chart.Figure) error {
	s, err := b.along(f, finding.Threads)
	if err != nil {
		return err
	}
	b.claimThreads(s)
	figures := b.metrics(b.primary)
	if !b.comparesSetups() {
		figures = b.metrics(workload.FigureThroughput)
	}
	over := b.linesOver(f, "threads")
	for _, of := range figures {
		b.addLines(f, over, of, b.split(of))
	}
	b.explain(f, figures, b.l.Answering())
	b.noteSharedCores(f)
	if len(over.values) == 1 {
		b.notes = append(b.notes, "Only one thread count was measured, so scaling is unknown.")
	}
	return nil
}

// claimThreads states who leads with each thread count, once the drawn series are chosen.
func (b *briefing) claimThreads(s finding.Scaling) {
	if len(s.Setups) < 2 {
		b.claims = []string{b.stateGrowth()}
		return
	}
	line := b.withDoubts(setupsAlong(b.Setups, finding.Threads))
	if len(b.Stores) > 1 {
		drawn := b.drawnSetups()
		b.claimsOfAll = []string{b.LeaderOverThreads(s, drawn), titleOfSweep(b.Titles, b.shown, drawn, "threads")}
		b.claims = []string{b.LeaderOverThreads(s, line), titleOfSweep(b.Titles, b.slide, line, "threads")}
		b.ranksStores = cmp.Or(b.claims...) != ""
	}
	title := b.OfThreads(s, line)
	if !b.ranksStores || b.Sharing == nil { // it does not name the connections
		b.claims = append(b.claims, title)
	}
	if title != "" && len(b.Stores) == 1 {
		b.gains = s.Pairs
	}
	b.notes = append(b.notes, format.If(b.mayClaim() && len(b.Rising) > 0, b.StateRising()+"."))
}

// stateGrowth returns the claim of a sweep of one store, if the most threads are clearly the fastest in every case.
func (b *briefing) stateGrowth() string {
	counts := selection.ValuesOf(b.slide.Runs, "threads")
	if difference.Contrast(b.l.Workload) != "threads" || b.primary != workload.FigureThroughput ||
		len(counts) != len(b.l.Series) || decidedHeadline(b.l.Summary) == "" {
		return ""
	}
	for _, part := range partsOf(b.l, b.primary) {
		slower := func(x, y *comparison.Series) int {
			return cmp.Compare(x.Answer(b.primary, part).Value, y.Answer(b.primary, part).Value)
		}
		if !slices.IsSortedFunc(b.l.Series, slower) {
			return ""
		}
	}
	return finding.StateGrowth(counts[0], counts[len(counts)-1])
}

// along gives the slide the setups that differ from the main setup only in one count.
func (b *briefing) along(f *chart.Figure, dim finding.Dimension) (finding.Scaling, error) {
	key := finding.MatrixKeys[dim]
	s := finding.Scaling{Dimension: dim}
	main := withMainSetup(b.l, key)
	if b.comparesSetups() {
		s.Setups = setupsAlong(b.Setups, dim)
		main = b.withSetups(s.Setups...)
	}
	if b.o.inDeck && (len(s.Setups) == 1 || !selection.Differs(main.Runs, key)) {
		return s, usererr.Errorf(ErrBrief, "this slide needs setups that differ from the main setup only in %s", keyPhrase(key))
	}
	for _, found := range b.Scalings {
		if found.Dimension == dim {
			s = found
		}
	}
	b.source.use(s.Setups)
	b.chooseLines(f, main, underLowest(b.l), key)
	return s, nil
}

// chooseLines is like choose, for a chart over a key. It names the setups that the full chart omits.
func (b *briefing) chooseLines(f *chart.Figure, slide, full *conclusion.Workload, key string) {
	if key == "threads" || key == "nodes" {
		full = withoutLonePoints(full, key)
	}
	b.choose(slide, full)
	if b.o.Brief || len(full.Series) == len(b.l.Series) {
		return
	}
	var omitted []string
	for _, k := range b.l.Keys {
		drawn := selection.ValuesOf(full.Runs, k)
		for _, value := range selection.ValuesOf(b.l.Runs, k) {
			if !slices.Contains(drawn, value) {
				omitted = append(omitted, nameRow(b.l.Names, []string{k}, []string{value}))
			}
		}
	}
	f.Missing = append(f.Missing, "not drawn: "+cmp.Or(joinWords(omitted...), "setups with only one value of "+keyPhrase(key)))
}

// withoutLonePoints omits the setups that were measured at a single value of a key, because they would be
// unconnected dots. It omits nothing if the main setup is among them, or if a store would have no line.
func withoutLonePoints(l *conclusion.Workload, key string) *conclusion.Workload {
	lone := map[*comparison.Run]bool{}
	for _, line := range linesOver(l, key).series {
		for _, r := range line.Rows {
			lone[r] = !selection.Varies(line.Rows, key)
		}
	}
	isLone := func(s *comparison.Series) bool { return lone[s.Rows[0].Run] }
	connected := withSeries(l, func(s *comparison.Series) bool { return !isLone(s) })
	stores := l.Summarize().Findings.BySetup.Stores
	if len(stores) == 0 || slices.ContainsFunc(mainSeries(l), isLone) || len(selection.ValuesOf(connected.Runs, "store")) < len(stores) {
		return l
	}
	return connected
}

// withDoubts marks the leads that a disturbance of their own setup could erase, so that no title claims them.
func (b *briefing) withDoubts(setups []finding.Setup) []finding.Setup {
	for i, setup := range setups {
		own := b.withSetups(setup)
		setups[i].Results = slices.Clone(setup.Results)
		for j, r := range setup.Results {
			erases := func(c comparison.Caveat) bool {
				return r.Case != nil && warning.Threatens(c.Warning, leadOfCases([]finding.Case{*r.Case})) && !warning.Threatens(c.Warning, math.Inf(1))
			}
			at := slices.IndexFunc(own.Caveats, erases)
			if at >= 0 {
				setups[i].Results[j].Doubt = stateDoubt(own, own.Caveats[at])
			}
		}
	}
	return setups
}

// stateDoubt returns the message of a caveat about one setup, with the stores that it concerns.
func stateDoubt(setup *conclusion.Workload, c comparison.Caveat) string {
	message := cmp.Or(c.Message, c.Text)
	affected := affectedSeries(setup, c)
	switch {
	case warning.KindOf(c.Warning).Predicate:
		return withSubject(setup, affected, message)
	case c.Runs > 0 && len(affected) > 0 && len(affected) < len(setup.Series):
		return "for " + nameSeries(setup, affected) + ", " + message
	}
	return message
}

// isMatrix reports whether a workload is a matrix in which the thread count varies, and whose
// primary metric can be summarized over the selected operations.
func isMatrix(l *conclusion.Workload) bool {
	if !selection.Differs(l.Runs, "threads") {
		return false
	}
	if underLowest(l) != l {
		return true
	}
	m := l.Summarize().Matrix
	return m != nil && slices.ContainsFunc(m.Cells, func(c summary.MatrixCell) bool { return c.Estimate.N > 0 })
}

// onePerCell reports whether store, nodes and threads identify each series.
func onePerCell(series []*comparison.Series) bool {
	var runs []*comparison.Run
	for _, s := range series {
		runs = append(runs, s.Rows[0].Run)
	}
	return len(selection.GroupBy(runs, "store", "nodes", "threads")) == len(series)
}

const threadsQuestion = "What do more threads change?"
