package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// withMainSetup narrows a workload to the series that differ from the main setup only in the store and in some keys.
func withMainSetup(l *conclusion.Workload, free ...string) *conclusion.Workload {
	if len(l.Series) < 2 {
		return l
	}
	l = summarized(l)
	main := mainSeries(l)
	fixed := slices.DeleteFunc(slices.Clone(l.Keys), func(key string) bool { return slices.Contains(free, key) })
	return withSeries(l, func(s *comparison.Series) bool {
		own := valuesOf(l, s, fixed)
		return slices.ContainsFunc(main, func(m *comparison.Series) bool { return slices.Equal(own, valuesOf(l, m, fixed)) })
	})
}

// mainSeries returns the series of the main setup. If the summary compares no setups, these are all series of the main size.
func mainSeries(l *conclusion.Workload) []*comparison.Series {
	compared := l.Summarize().Findings.BySetup
	if len(compared.All) > 0 {
		return slices.DeleteFunc(slices.Clone(l.Series), func(s *comparison.Series) bool { return !slices.Contains(compared.MainSetup().Series, s.Name) })
	}
	main := mainSize(l.Runs)
	return slices.DeleteFunc(slices.Clone(l.Series), func(s *comparison.Series) bool {
		return s.Rows[0].Nodes != main.Nodes || s.Rows[0].Threads != main.Threads && !l.Grouped()
	})
}

func mainSize(runs []*comparison.Run) design.Size {
	var sizes []design.Size
	for _, g := range selection.GroupBy(runs, "nodes", "threads") {
		stores := len(selection.ValuesOf(g.Rows, "store"))
		sizes = append(sizes, design.Size{Nodes: g.Rows[0].Nodes, Threads: g.Rows[0].Threads, Stores: stores, Once: g.Rows[0].Once})
	}
	return slices.MinFunc(sizes, design.MainFirst)
}

// ofMainSize narrows the brief form of a sizing's chart to the clusters of the main size.
func ofMainSize(build maker) maker {
	return func(l *conclusion.Workload, o Options) (chart.Figure, error) {
		if !o.Brief || len(l.Runs) == 0 {
			return build(l, o)
		}
		nodes := mainSize(l.Runs).Nodes
		sizing := *l.Verdict.Sizing
		sizing.Candidates = nil
		var omitted []string
		for _, c := range l.Verdict.Sizing.Candidates {
			if c.Nodes == nodes {
				sizing.Candidates = append(sizing.Candidates, c)
			} else {
				omitted = append(omitted, c.Label())
			}
		}
		if omitted == nil || sizing.Candidates == nil {
			return build(l, o)
		}
		verdict := *l.Verdict
		verdict.Sizing = &sizing
		narrowed := l.Copy()
		narrowed.Verdict = &verdict
		f, err := build(narrowed, o)
		f.Subtitle = joinSentences(f.Subtitle, "only clusters of "+format.Count(nodes, "node"))
		leftOut := "left out: " + strings.Join(omitted, "; ")
		f.Missing = append(f.Missing, leftOut)
		setWording(&f, leftOut, "") // a slide names the size that it shows
		return f, err
	}
}

// withSeries returns a workload with only some series, their runs and their caveats. It keeps the summary of all series,
// and must not be judged again.
func withSeries(l *conclusion.Workload, keep func(*comparison.Series) bool) *conclusion.Workload {
	series := slices.DeleteFunc(slices.Clone(l.Series), func(s *comparison.Series) bool { return !keep(s) })
	if len(series) == len(l.Series) || len(series) == 0 {
		return l
	}
	kept := map[*comparison.Run]bool{}
	for _, s := range series {
		for _, row := range s.Rows {
			kept[row.Run] = true
		}
	}
	narrowed := summarized(l).Copy()
	narrowed.Series = series
	narrowed.Runs = slices.DeleteFunc(slices.Clone(l.Runs), func(r *comparison.Run) bool { return !kept[r] })
	narrowed.Rows = slices.DeleteFunc(slices.Clone(l.Rows), func(r *comparison.Row) bool { return !kept[r.Run] })
	narrowed.Compared = len(narrowed.Runs)
	narrowed.Caveats = caveatsOfSeries(l, narrowed)
	return narrowed
}

// sweptKeys returns the keys that a chart needs to vary, even if it is narrowed to the main setup.
func (k Kind) sweptKeys(l *conclusion.Workload, o Options) []string {
	if k.Name == "grid" {
		x, y, _ := gridAxes(l.Runs, o.Over) // the chart itself reports an error
		return []string{x, y}
	}
	keys := k.axes(l, o)
	if len(keys) == 0 && k.Name == "verdict" {
		return []string{difference.Contrast(l.Workload)}
	}
	return keys
}

// cellsOfSeries keeps the differences whose baseline is among some series.
func cellsOfSeries(d *difference.Differences, groups [][]difference.Compared, series []*comparison.Series) (kept [][]difference.Compared) {
	for _, cells := range groups {
		cells = slices.DeleteFunc(cells, func(c difference.Compared) bool {
			names := d.SeriesOf(c.Row, 0)
			return !slices.ContainsFunc(series, func(s *comparison.Series) bool { return slices.Contains(names, s.Name) })
		})
		if len(cells) > 0 {
			kept = append(kept, cells)
		}
	}
	return kept
}

// mainSetups returns the main setup, and the same with shared connections if that compares stores.
func mainSetups(all finding.Setups) []finding.Setup {
	if all.Sharing == nil || len(all.Sharing.Cases()) == 0 {
		return []finding.Setup{all.MainSetup()}
	}
	return []finding.Setup{all.MainSetup(), all.Sharing.Setup}
}
