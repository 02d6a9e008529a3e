package plot

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// lines groups runs into series for a line chart. One key is on the x axis, and the other
// keys distinguish the series.
type lines struct {
	key    string
	values []string // the key's values, in ascending order
	keys   []string // the keys that distinguish the series
	series []selection.Group[*comparison.Run]

	variants variants
	deciding []int // the position of the only value that decides, if the others merely show a trend
}

func linesOver(l *conclusion.Workload, key string) lines {
	// An imported run without a value for the key has no x position.
	runs := slices.DeleteFunc(slices.Clone(l.Runs), func(r *comparison.Run) bool { return r.Origin != nil && r.Value(key) == "" })
	keys := slices.DeleteFunc(slices.Clone(l.Keys), func(k string) bool { return k == key })
	values := selection.ValuesOf(runs, key)
	slices.SortStableFunc(values, func(a, b string) int { return l.Order([]string{key}, []string{a}, []string{b}) })
	ls := lines{key: key, values: values, keys: keys, variants: variantsOf(l, keys)}
	ls.group(runs)
	return ls
}

// group divides some runs into the series. Those of a store's variants follow the order of the variants.
func (ls *lines) group(runs []*comparison.Run) {
	ls.series = selection.GroupBy(runs, ls.keys...)
	slices.SortStableFunc(ls.series, func(a, b runGroup) int {
		return cmp.Or(ls.variants.index(a.Rows[0])-ls.variants.index(b.Rows[0]), compareTyped(ls.keys, a.Rows[0], b.Rows[0]))
	})
}

// legend returns the legend entries for the series.
func (ls lines) legend() []chart.Series {
	names := make([]chart.Series, len(ls.series))
	for i, s := range ls.series {
		names[i] = ls.variants.series(s.Rows[0], ls.keys, s.Values)
	}
	return names
}

// each calls the function `of` for every series of the workload, and arranges the results
// by line and then by x position.
func each[T any](ls lines, l *conclusion.Workload, of func(*comparison.Series) T) [][]T {
	placed := make([][]T, len(ls.series))
	for i := range placed {
		placed[i] = make([]T, len(ls.values))
	}
	lineOf, placeOf := map[string]int{}, map[string]int{}
	for i, g := range ls.series {
		lineOf[idOf(g.Values)] = i
	}
	for i, value := range ls.values {
		placeOf[value] = i
	}
	for _, s := range l.Series {
		i, hasLine := lineOf[idOf(valuesOf(l, s, ls.keys))]
		if place, hasPlace := placeOf[valueOf(l, s, ls.key)]; hasLine && hasPlace {
			placed[i][place] = of(s)
		}
	}
	return placed
}

// placed returns the series of a workload by line and then by x position. A missing one is nil.
func (ls lines) placed(l *conclusion.Workload) [][]*comparison.Series {
	return each(ls, l, func(s *comparison.Series) *comparison.Series { return s })
}

// valueOf returns a series' value of a key. With client groups, the thread count may not
// be one of the workload's keys, but it is still the same in all runs of a series.
func valueOf(l *conclusion.Workload, s *comparison.Series, key string) string {
	if i := slices.Index(l.Keys, key); i >= 0 {
		return s.Values[i]
	}
	return s.Rows[0].Value(key)
}

func valuesOf(l *conclusion.Workload, s *comparison.Series, keys []string) []string {
	return document.Map(keys, func(key string) string { return valueOf(l, s, key) })
}

// idOf makes a map key of a list of values.
func idOf(values []string) string { return fmt.Sprintf("%q", values) }

// groupLines groups the drawn series into lines, those of the slide first.
func (b *briefing) groupLines(f *chart.Figure, key string) lines {
	varied := b.shown.Copy()
	varied.Keys = slices.DeleteFunc(slices.Clone(varied.Keys), func(k string) bool {
		return k != "store" && k != key && !variesApartFrom(varied.Runs, k, key)
	})
	over := linesOver(varied, key)
	rank := func(line selection.Group[*comparison.Run]) int {
		if slices.ContainsFunc(b.slide.Series, func(s *comparison.Series) bool { return slices.Contains(line.Rows, s.Rows[0].Run) }) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(over.series, func(x, y selection.Group[*comparison.Run]) int { return rank(x) - rank(y) })
	f.Series = over.legend()
	return over
}

// linesOver is like groupLines, and narrows each line to the rounds that measured all of its points.
func (b *briefing) linesOver(f *chart.Figure, key string) lines {
	over := b.groupLines(f, key)
	compared := "values"
	if key == "threads" || key == "nodes" {
		compared = strings.TrimSuffix(key, "s") + " counts"
	}
	for _, line := range over.placed(b.shown) {
		b.align(line, compared)
	}
	deciding := slices.DeleteFunc(slices.Clone(b.shown.Runs), func(r *comparison.Run) bool { return r.ShowsTrend })
	values := selection.ValuesOf(deciding, key)
	if len(values) == 1 && len(over.values) > 1 && slices.Contains(over.values, values[0]) {
		over.deciding = []int{slices.Index(over.values, values[0])}
		b.claimMainSetup()
	}
	return over
}

// claimMainSetup adds the order of the stores in the main setup, for a chart that has no claim about all its setups.
func (b *briefing) claimMainSetup() {
	if len(b.Stores) < 2 {
		return
	}
	scope := describeScope(b.shown, b.withSetups(b.MainSetup()), b.Sharing != nil)
	b.claimsOfAll = append(b.claimsOfAll, limitTitles(b.Titles, scope, b.OfStores())...)
	b.claimed = b.MainSetup().Cases()
	b.ranksStores = true
}

// variesApartFrom reports whether a key must tell lines apart. A setting that merely follows the cluster size, such as
// the hosts, need not.
func variesApartFrom(runs []*comparison.Run, key, axis string) bool {
	if axis == "nodes" && key != "threads" && key != versionKey && !strings.HasPrefix(key, selection.ParamPrefix) {
		return len(selection.GroupBy(runs, "store", axis, key)) > len(selection.GroupBy(runs, "store", axis))
	}
	return selection.Varies(runs, key)
}

// align narrows some series to the rounds that measured all of them, and says so.
func (b *briefing) align(series []*comparison.Series, compared string) {
	narrowed, disjoint := b.source.align(series)
	if disjoint {
		b.notes = appendOnce(b.notes, "Some "+compared+" were measured in different rounds, and cannot be compared.")
	}
	if narrowed {
		b.notes = appendOnce(b.notes, asSentence(finding.SameRounds(compared)))
	}
}

// addLines adds panels with a line for each series.
func (b *briefing) addLines(f *chart.Figure, over lines, of workload.Figure, panels []panelValues) {
	f.XLabel = keyLabel(b.l, over.key)
	names := make([]string, len(over.values))
	for i, value := range over.values {
		names[i] = cmp.Or(value, dimension.Unset(over.key, ""))
	}
	for _, values := range panels {
		mark := chart.Lines{Estimates: each(over, b.shown, values.of), Alerts: each(over, b.shown, values.alert), Labelled: over.deciding}
		panel := b.linePanel(of, values, mark)
		panel.Groups = names
		panel.X = axisOf(onScale(b.l, over.key, over.values), unitOf(b.l, over.key))
		f.Panels = append(f.Panels, panel)
	}
}

// linePanel returns a panel with a scale of its own.
func (b *briefing) linePanel(of workload.Figure, values panelValues, mark chart.Lines) chart.Panel {
	mark.Ranges = true
	return withOwnScale(b.panel(of, values, mark))
}
