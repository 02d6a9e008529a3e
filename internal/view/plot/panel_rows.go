package plot

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// setupRows arranges a workload's series as rows of bars, with a row for each setup and a bar for each store.
type setupRows struct {
	stores []chart.Series
	names  []string
	series [][]*comparison.Series // by store and row; nil if the store lacks the setup
}

func setupRowsOf(l *conclusion.Workload) (rows setupRows) {
	var runs []*comparison.Run
	seriesOf := map[*comparison.Run]*comparison.Series{}
	for _, s := range l.Series {
		runs = append(runs, s.Rows[0].Run)
		seriesOf[s.Rows[0].Run] = s
	}
	stores := lines{keys: []string{"store"}, variants: variantsOf(l, l.Keys)}
	var keys []string
	for _, key := range l.Keys {
		switch {
		case key == "store" || !selection.Varies(runs, key):
		case stores.variants.determine(key), !variesInAStore(runs, key):
			stores.keys = append(stores.keys, key)
		default:
			keys = append(keys, key)
		}
	}
	stores.group(runs)
	rows.stores = stores.legend()
	if len(rows.stores) > 1 && !selection.Varies(runs, "store") { // the subtitle names it
		for _, variant := range rows.stores {
			variant.Words[0] = ""
		}
	}
	setups := selection.GroupBy(runs, keys...)
	slices.SortStableFunc(setups, func(a, b selection.Group[*comparison.Run]) int { return l.Order(keys, a.Values, b.Values) })
	rowOf := map[*comparison.Run]int{}
	for i, setup := range setups {
		rows.names = append(rows.names, nameRow(l.Names, keys, setup.Values))
		for _, r := range setup.Rows {
			rowOf[r] = i
		}
	}
	for _, store := range stores.series {
		own := make([]*comparison.Series, len(setups))
		for _, r := range store.Rows {
			own[rowOf[r]] = seriesOf[r]
		}
		rows.series = append(rows.series, own)
	}
	return rows
}

// startingWith moves the rows of some series to the top.
func (rows setupRows) startingWith(series []*comparison.Series) setupRows {
	first, others := rows.divide(func(s *comparison.Series) bool { return slices.Contains(series, s) })
	for i := range first.series {
		first.series[i] = append(first.series[i], others.series[i]...)
	}
	first.names = append(first.names, others.names...)
	return first
}

// divide returns the rows in which any series has a property, and the others.
func (rows setupRows) divide(has func(*comparison.Series) bool) (with, without setupRows) {
	with = setupRows{stores: rows.stores, series: make([][]*comparison.Series, len(rows.series))}
	without = setupRows{stores: rows.stores, series: slices.Clone(with.series)}
	for row, name := range rows.names {
		part := &without
		if slices.ContainsFunc(rows.at(row), func(s *comparison.Series) bool { return s != nil && has(s) }) {
			part = &with
		}
		part.names = append(part.names, name)
		for i, s := range rows.at(row) {
			part.series[i] = append(part.series[i], s)
		}
	}
	return with, without
}

// at returns each store's series in a row.
func (rows setupRows) at(row int) (series []*comparison.Series) {
	for _, own := range rows.series {
		series = append(series, own[row])
	}
	return series
}

// nameRow names a setup. Among few keys, separate connections are named too, so that all names have the same parts.
func nameRow(stores storename.Names, keys, values []string) string {
	names := words(stores, keys, values)
	for i, key := range keys {
		if values[i] == "" {
			names[i] = selection.Name([]string{key}, []string{dimension.Unset(key, "")})
		}
	}
	i := slices.Index(keys, dimension.SharingKey)
	if i >= 0 && values[i] == dimension.NoSharing && len(keys) <= 2 {
		names[i] = "separate connections"
	}
	return joinWords(names...)
}

// inRows calls a function for every series, and arranges the results by store and then by row.
func inRows[T any](rows setupRows, of func(*comparison.Series) T) [][]T {
	placed := make([][]T, len(rows.series))
	for i, own := range rows.series {
		placed[i] = make([]T, len(own))
		for j, s := range own {
			if s != nil {
				placed[i][j] = of(s)
			}
		}
	}
	return placed
}

// setupOfRow returns the setup that a row shows. It is empty if the row's series belong to no setup, or to several.
func (b *briefing) setupOfRow(rows setupRows, row int) (setup finding.Setup) {
	for _, own := range rows.series {
		if own[row] == nil {
			continue
		}
		if setup.Series != nil && !slices.Contains(setup.Series, own[row].Name) {
			return finding.Setup{}
		}
		setup = b.setupOf(own[row])
	}
	return setup
}

// addRow appends a bar for each store. If `ranked` has the row's results in the drawn metric, it adds their lead.
func (b *briefing) addRow(bars *chart.Bars, rows setupRows, row int, values panelValues, ranked []finding.SetupResult, better string) {
	setup := b.setupOfRow(rows, row)
	result, _ := resultWith(ranked, values.parts[0])
	drawn := map[int]stats.Estimate{} // by the index of a store in the setup
	for i, own := range rows.series {
		s := own[row]
		var value stats.Estimate
		if s != nil {
			value = values.of(s)
			drawn[slices.Index(setup.Series, s.Name)] = value
		}
		store := slices.Index(b.Stores, rows.stores[i].Store)
		remark := ""
		switch {
		case s == nil && store >= 0 && setup.Unplanned != nil && setup.Unplanned[store]:
			remark = "not supported"
		case s == nil:
			remark = "no result"
		case values.isSparse(s):
			remark = tooFewSamples
		case store >= 0 && result.SetsApart(store):
			remark = comparison.Unlike.String()
		}
		addBar(bars, i, value, joinWords(values.remark(s), remark, nameSubstitute(b.l, s, values.parts)), values.marks(s))
	}
	bars.Leads = append(bars.Leads, b.lead(ranked, values, drawn, better))
}

// addBars adds a panel for each operation, with a row for each setup.
func (b *briefing) addBars(f *chart.Figure, rows setupRows, of workload.Figure) {
	f.Series = rows.stores
	for _, values := range b.split(of) {
		var bars chart.Bars
		var combined []int
		before := len(b.leads)
		for row := range rows.names {
			var ranked []finding.SetupResult
			results := b.setupOfRow(rows, row).Results
			result, _ := resultWith(results, values.parts[0])
			if of == b.primary || isThroughput(of) && of == b.about && len(result.Operations) == 1 {
				ranked = results
			}
			b.addRow(&bars, rows, row, values, ranked, b.Metric.Better)
			if result.Combined && bars.Leads[row] != "" {
				combined = append(combined, row)
			}
		}
		b.nameLeads(&bars, b.leads[before:])
		for _, row := range combined {
			bars.Leads[row] += overAllPhases
		}
		panel := b.panel(of, values, bars)
		panel.Groups = rows.names
		f.Panels = append(f.Panels, panel)
	}
}

// nameLeads names the leader in the heading of its leads, and no longer beside each, if it is the same in all rows.
func (b *briefing) nameLeads(bars *chart.Bars, leads []finding.Case) {
	decided := slices.DeleteFunc(slices.Clone(leads), func(c finding.Case) bool { return c.Outcome() != finding.Differs })
	other := func(c finding.Case) bool { return c.Leader != decided[0].Leader || c.Incomparable }
	if b.o.Brief || len(b.Stores) != 2 || len(decided) == 0 || slices.ContainsFunc(decided, other) {
		return
	}
	bars.LeadsTitle = b.Names[decided[0].Leader] + "'s lead"
	for row, text := range bars.Leads {
		if text == "" {
			continue
		}
		ratio := leads[0].Rivals[0].Ratio
		if leads[0].Outcome() == finding.Differs && ratio.Known() {
			bars.Leads[row] = ratio.Factor() + ratio.ShortInterval()
		}
		leads = leads[1:]
	}
}

// lead returns the text beside a group of bars. Phases that agree have one lead, which follows the last.
func (b *briefing) lead(results []finding.SetupResult, values panelValues, drawn map[int]stats.Estimate, better string) string {
	r, _ := resultWith(results, values.parts[0])
	if !b.mayClaim() || r.Case == nil || r.Combined && values.parts[0].Phase != r.Operations[len(r.Operations)-1].Phase {
		return ""
	}
	b.leads = append(b.leads, *r.Case)
	next := r.Case.Rivals[0]
	if !r.Combined && next.Ratio.Behind() && !next.Ratio.Follows(drawn[r.Case.Leader].Value, drawn[next.Side].Value, better) {
		b.notes = appendOnce(b.notes, unlikeBars)
	}
	return b.FormatLead(r)
}

const overAllPhases = " over all phases"

var unlikeBars = asSentence(finding.UnlikeValues)

// ratiosOfRuns explains a clear lead between whiskers that overlap.
const (
	leadsCompareRuns = "Leads compare paired runs"
	ratiosOfRuns     = leadsCompareRuns + "."
)
