package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/average"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/views/document"
)

// setupLayout is one arrangement of the table that shows every setup.
type setupLayout struct {
	*setupValues
	stacked     bool // each store has a row, instead of columns
	compact     bool // nodes and threads share a column, and latencies are in milliseconds
	noIntervals bool
	titled      bool // the other settings are titles between the rows, instead of a column
}

const inParentheses = ". Parentheses hold confidence intervals"

// mostSideBySide is the largest number of stores that get columns of their own.
const mostSideBySide = 4

// stacks reports whether the stores have rows even where there is space for columns.
func (v *setupValues) stacks() bool {
	return len(v.All) == 1 || len(v.stores) == 1 || len(v.stores) > mostSideBySide
}

// named returns the table for a page.
func (v *setupValues) named() Named {
	y := setupLayout{setupValues: v, stacked: v.stacks()}
	name := y.caption()
	leads := y.leadsShown()
	if leads.intervals && !leads.overRunnerUp && slices.ContainsFunc(v.lines, setupLine.hasStricterLevel) {
		name += ". Confidence levels above 95 % allow for multiple tests"
	}
	return Named{Name: name, Table: y.table().flat(), Folds: true}
}

// block returns the table with its caption. A terminal gets the widest layout that fits.
func (v *setupValues) block() document.Block {
	y := setupLayout{setupValues: v, titled: v.varies(func(l setupLine) string { return l.setup.Size.String() }) || v.Sharing != nil}
	var layouts document.Layouts
	for _, y.stacked = range slices.Compact([]bool{v.stacks(), true}) {
		for narrowing := range 3 {
			y.compact = narrowing > 0
			y.noIntervals = narrowing > 1
			layouts = append(layouts, document.Compact{y.text(), document.Paragraph(y.caption() + ".")})
		}
	}
	return document.Alternative{Text: layouts, Markdown: tablesDocument([]Named{v.named()})}
}

func (v *setupValues) varies(property func(setupLine) string) bool {
	return slices.ContainsFunc(v.lines, func(l setupLine) bool { return property(l) != property(v.lines[0]) })
}

// keyColumn is a column that names the rows.
type keyColumn struct {
	Column
	of func(setupLine) string
}

func (y setupLayout) keyColumns() []keyColumn {
	settings := func(l setupLine) string { return phrase.If(!y.titled, strings.TrimPrefix(l.setup.Settings, "with ")) }
	nodes := func(l setupLine) string { return cmp.Or(l.setup.Size[finding.Nodes], "?") }
	threads := func(l setupLine) string { return cmp.Or(l.setup.Size[finding.Threads], "?") }
	size := []keyColumn{{Column{"nodes", true}, nodes}, {Column{"threads", true}, threads}}
	if y.compact && y.varies(nodes) && y.varies(threads) {
		size = []keyColumn{{Column{"nodes ×\nthreads", false}, func(l setupLine) string { return nodes(l) + " × " + threads(l) }}}
	}
	all := append([]keyColumn{{Column{Name: "settings"}, settings}}, size...)
	all = append(all, keyColumn{Column{Name: "op"}, func(l setupLine) string { return l.name }})
	return slices.DeleteFunc(all, func(c keyColumn) bool { return !y.varies(c.of) })
}

func (y setupLayout) shownFigures() []workload.Figure {
	if y.stacked && !y.compact {
		return y.figures
	}
	// A workload that asks for the throughput per thread keeps its stores side by side, at the cost of the latency.
	spare := func(f workload.Figure) bool {
		return y.PerThread && y.compact && !y.stacked && f.OfLatency() && f != y.primary()
	}
	return slices.DeleteFunc(y.mainFigures(), spare)
}

// setupRow is a line of the table. In a stacked table, it has one store.
type setupRow struct {
	setupLine
	store int
}

func (y setupLayout) rows() (rows []setupRow) {
	for _, line := range y.lines {
		stores := y.stores[:1]
		if y.stacked {
			stores = y.byRank(line.ranking())
		}
		for _, store := range stores {
			rows = append(rows, setupRow{line, store})
		}
	}
	return rows
}

func (y setupLayout) table() *measuredTable[setupRow] {
	t := tableOf(y.rows())
	for _, c := range y.keyColumns() {
		t.add(c.Column, func(r setupRow) string { return c.of(r.setupLine) })
	}
	if y.stacked {
		t.add(Column{Name: "store"}, func(r setupRow) string { return y.heading(r.store) })
		y.addFigures(t, func(r setupRow) int { return r.store })
		t.add(Column{Name: "against the first"}, y.lead)
		return t
	}
	for _, store := range y.stores {
		t.addSide(y.heading(store), func() { y.addFigures(t, func(setupRow) int { return store }) })
	}
	t.add(Column{Name: "lead in " + figureHeading(y.primary())}, y.lead)
	return t
}

// addFigures adds the numbers of one store in each row. The marks of footnotes follow the last.
func (y setupLayout) addFigures(t *measuredTable[setupRow], storeOf func(setupRow) int) {
	for _, f := range y.shownFigures() {
		t.add(Column{figureHeading(f), true}, func(r setupRow) string { return y.cell(r.setupLine, storeOf(r), f) })
	}
	t.add(intervalColumn, func(r setupRow) string {
		series := r.setup.Series[storeOf(r)]
		return phrase.If(series != "", y.notes.marksOf(y.summary.Differences.Workload, r.parts, series))
	})
}

func (y setupLayout) lead(r setupRow) string {
	switch {
	case len(y.stores) == 1:
		return ""
	case y.stacked:
		return y.gap(r.ranking(), r.store)
	}
	return r.ranking().FormatLead(y.StoreNames.Each(y.Stores), y.noIntervals)
}

func figureHeading(f workload.Figure) string {
	if f == workload.FigureThroughput {
		return "ops/s"
	}
	if f == workload.FigurePerThread {
		return "per thread"
	}
	return cmp.Or(metric.Of(f).Heading, string(f))
}

// hasStricterLevel reports whether the line has an interval at more than the usual confidence level.
func (l setupLine) hasStricterLevel() bool {
	const rounding = 1e-6
	return l.result != nil && slices.ContainsFunc(l.result.Pairs, func(p finding.Pair) bool { return p.Ratio.Confidence > stats.Confidence+rounding })
}

func (l setupLine) ranking() *finding.Case {
	if l.result == nil {
		return nil
	}
	return l.result.Case
}

// byRank returns all stores, those of a ranking first. The ranking may be nil.
func (v *setupValues) byRank(c *finding.Case) []int {
	if c == nil {
		return v.stores
	}
	ranked := []int{c.Leader}
	for _, r := range slices.Concat(c.Rivals, c.Outsiders) {
		ranked = append(ranked, r.Side)
	}
	return append(ranked, slices.DeleteFunc(slices.Clone(v.stores), func(store int) bool { return slices.Contains(ranked, store) })...)
}

func (y setupLayout) cell(line setupLine, store int, f workload.Figure) string {
	e, applies := y.estimate(line, store, f)
	unit := metric.Of(f).Unit
	switch {
	case e.N == 0:
		return phrase.If(applies, "–")
	case y.compact && unit == metric.Nanoseconds:
		return milliseconds(e.Value)
	}
	return estimateCells(comparison.Unit(unit), e)[0]
}

func milliseconds(ns float64) string {
	ms := ns / float64(time.Millisecond)
	if ms >= 0.1 && ms < 1 {
		return strconv.FormatFloat(ms, 'f', 2, 64)
	}
	return format.Number(ms)
}

// gap compares a store with the first of a ranking.
func (y setupLayout) gap(c *finding.Case, store int) string {
	if c == nil {
		return ""
	}
	is := func(r finding.Rival) bool { return r.Side == store }
	i := slices.IndexFunc(c.Rivals, is)
	if i < 0 {
		return phrase.If(slices.ContainsFunc(c.Outsiders, is), "not comparable")
	}
	text, r := finding.StateRatio(finding.Of(y.summary).Metric, c.Rivals[i].Ratio, y.StoreNames.Name(y.Stores[store]), y.StoreNames.Name(y.Stores[c.Leader]))
	interval := phrase.If(!y.noIntervals, r.ShortInterval())
	switch {
	case r.Outcome == finding.Equivalent:
		return "tied"
	case r.Outcome == finding.Differs:
		return text + interval
	case !r.Bounded():
		return "too few runs"
	}
	return "no clear difference" + interval
}

// text returns the table for a terminal, with the titles between its rows.
func (y setupLayout) text() document.Table {
	keys := len(y.keyColumns())
	if y.stacked {
		keys++
	}
	return y.table().titled(keys, func(r setupRow) string { return phrase.If(y.titled, r.setup.Settings) })
}

// heading returns the name of a store. Clusters of one driver show their versions, which may explain a lead.
func (y setupLayout) heading(store int) string {
	names := y.StoreNames
	name := y.Stores[store]
	if shareADriver(y.Stores) {
		return names.Versioned(name, strings.Join(names.Versions(name), " or "))
	}
	return names.Side(name, "")
}

// caption explains the table. It mentions only what the table has.
func (y setupLayout) caption() string {
	l := y.summary.Differences.Workload
	var kinds average.Kinds
	for _, e := range y.measured(y.lines, y.shownFigures()...) {
		kinds.Add(e)
	}
	text := phrase.Capitalize(kinds.Plural()) + " of " + finding.CountRange(y.runs) + " runs"
	if slices.Max(y.runs) == 1 {
		text = "Results of one run"
	}
	text += phrase.If(hasImports(l), " with imported data")
	latency := slices.ContainsFunc(y.shownFigures(), workload.Figure.OfLatency)
	text += phrase.If(y.compact && latency, ", latency in ms")
	combined := slices.ContainsFunc(y.lines, func(l setupLine) bool { return l.result != nil && l.result.Combined })
	byName := y.varies(func(l setupLine) string { return l.name })
	switch {
	case combined:
		text += `; a "` + meanLine + `" stands for operations that agree`
	case !byName && y.lines[0].name != "all":
		text += " (operation: " + y.lines[0].name + ")"
	}
	text += phrase.If(measurementsOf(l, nil).lacksLatency(y.shownFigures()), ". A latency of – had too few samples")
	libraries := y.Sharing.StateLibraries()
	return text + y.explainLeads() + phrase.If(libraries != "", ". "+libraries) + phrase.If(y.showsWatches(), ". "+sentence(watchDelay))
}

// shownLeads describes the leads of a table, for its caption.
type shownLeads struct {
	intervals    bool
	overRunnerUp bool
	unlike       bool
	unranked     []string // the names of the stores that a ranking omits
}

func (y setupLayout) leadsShown() (shown shownLeads) {
	differs := false
	for _, row := range y.rows() {
		c := row.ranking()
		if c == nil {
			continue
		}
		differs = differs || c.Outcome() == finding.Differs
		shown.unlike = shown.unlike || c.Incomparable
		shown.intervals = shown.intervals || strings.HasSuffix(y.lead(row), ")")
		for _, r := range c.Outsiders {
			shown.unranked = append(shown.unranked, y.StoreNames.Name(y.Stores[r.Side]))
		}
	}
	shown.overRunnerUp = differs && !y.stacked && len(y.stores) > 2
	slices.Sort(shown.unranked)
	shown.unranked = slices.Compact(shown.unranked)
	return shown
}

func (y setupLayout) explainLeads() (text string) {
	leads := y.leadsShown()
	switch {
	case leads.overRunnerUp:
		text = ". Leads are over the runner-up" + phrase.If(leads.intervals, ", with confidence intervals")
	case leads.intervals:
		text = inParentheses
	}
	if len(leads.unranked) > 0 && !y.stacked {
		text += ". The ranking omits " + finding.List(leads.unranked) + " where it is not like for like"
	}
	return text + phrase.If(leads.unlike, ". The stores are not like for like")
}

func (v *setupValues) showsWatches() bool {
	return slices.ContainsFunc(v.MainSetup().Results, func(r finding.SetupResult) bool { return r.Operations[0].Op == sample.OpWatch.String() })
}

func hasImports(l *comparison.Workload) bool {
	return slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return r.Origin != nil })
}
