package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// summarized returns a copy of a workload that keeps its summary, which is slow to compute.
func summarized(w *concluded.Workload) *concluded.Workload {
	own := w.Copy()
	own.Summary = w.Summarize()
	return own
}

// setupsOf returns the judged setups of a workload. There are none with faults, with client groups, and for a sweep of one store.
func setupsOf(w *concluded.Workload) *difference.SetupGrid {
	s := w.Summarize()
	if s.Findings.BySetup.All == nil {
		return nil
	}
	return s.Differences.BySetup
}

// setupOf returns the setup of a series, which is empty unless the summary compares setups.
func setupOf(w *concluded.Workload, s *comparison.Series) finding.NamedSetup {
	for _, setup := range w.Summary.Findings.BySetup.All {
		if slices.Contains(setup.Series, s.Name) {
			return setup
		}
	}
	return finding.NamedSetup{}
}

// withMainSetup narrows a workload to the series that differ from the main setup only in the store and in the `free` keys.
func withMainSetup(w *concluded.Workload, free ...string) *concluded.Workload {
	if len(w.Series) < 2 {
		return w
	}
	w = summarized(w)
	if grid := setupsOf(w); grid != nil {
		return withSetups(w, grid.Alongside(grid.Main, free...))
	}
	fixed := moreslices.Filter(w.Keys, func(key string) bool { return !slices.Contains(free, key) })
	main := map[string]bool{}
	for _, s := range mainSeries(w) {
		main[idOf(valuesOf(w, s, fixed))] = true
	}
	return withSeries(w, func(s *comparison.Series) bool { return main[idOf(valuesOf(w, s, fixed))] })
}

func withSetups(w *concluded.Workload, setups []*difference.Setup) *concluded.Workload {
	names := map[string]bool{}
	for _, setup := range setups {
		for _, s := range setup.Series {
			if s != nil {
				names[s.Name] = true
			}
		}
	}
	return withSeries(w, func(s *comparison.Series) bool { return names[s.Name] })
}

// withVariants narrows a workload to one series for each store and each value of the varied settings.
func withVariants(w *concluded.Workload, v *finding.Variation) *concluded.Workload {
	return withSeries(w, func(s *comparison.Series) bool {
		return slices.ContainsFunc(v.Variants, func(variant finding.NamedSetup) bool { return slices.Contains(variant.Series, s.Name) })
	})
}

// mainSeries returns the series of the main setup. If the summary compares no setups, these are all series of the main size.
func mainSeries(w *concluded.Workload) []*comparison.Series {
	compared := w.Summarize().Findings.BySetup
	if len(compared.All) > 0 {
		return moreslices.Filter(w.Series, func(s *comparison.Series) bool { return slices.Contains(compared.MainSetup().Series, s.Name) })
	}
	main := mainSize(w.Runs)
	return moreslices.Filter(w.Series, func(s *comparison.Series) bool {
		return s.Rows[0].Nodes == main.Nodes && (s.Rows[0].Threads == main.Threads || w.Grouped())
	})
}

func mainSize(runs []*comparison.ComparedRun) design.Size {
	var sizes []design.Size
	for _, g := range selection.GroupBy(runs, "nodes", "threads") {
		stores := len(selection.ValuesOf(g.Rows, "store"))
		sizes = append(sizes, design.Size{Nodes: g.Rows[0].Nodes, Threads: g.Rows[0].Threads, Stores: stores, Once: g.Rows[0].Once})
	}
	return slices.MinFunc(sizes, design.MainFirst)
}

// ofMainSize narrows the brief form of a sizing's chart to the clusters of the main size.
func ofMainSize(build maker) maker {
	return func(w *concluded.Workload, o Options) (chart.Figure, error) {
		if !o.Brief || len(w.Runs) == 0 {
			return build(w, o)
		}
		nodes := mainSize(w.Runs).Nodes
		sizing := *w.Verdict.Sizing
		sizing.Candidates = nil
		var omitted []string
		for _, c := range w.Verdict.Sizing.Candidates {
			if c.Nodes == nodes {
				sizing.Candidates = append(sizing.Candidates, c)
			} else {
				omitted = append(omitted, c.Label())
			}
		}
		if omitted == nil || sizing.Candidates == nil {
			return build(w, o)
		}
		verdict := *w.Verdict
		verdict.Sizing = &sizing
		narrowed := w.Copy()
		narrowed.Verdict = &verdict
		f, err := build(narrowed, o)
		appendMark(&f, "only clusters of "+format.Count(nodes, "node"))
		leftOut := "left out: " + strings.Join(omitted, "; ")
		f.Missing = append(f.Missing, leftOut)
		setWording(&f, leftOut, "") // a slide names the size that it shows
		return f, err
	}
}

// withSeries returns a workload with only some series, their runs and their caveats. It keeps the summary of all series,
// and must not be judged again.
func withSeries(w *concluded.Workload, keep func(*comparison.Series) bool) *concluded.Workload {
	series := moreslices.Filter(w.Series, keep)
	if len(series) == len(w.Series) || len(series) == 0 {
		return w
	}
	narrowed := summarized(w).Copy()
	narrowed.Series = series
	narrowed.Runs = runsOfSeries(w.Runs, series)
	kept := map[*comparison.ComparedRun]bool{}
	for _, r := range narrowed.Runs {
		kept[r] = true
	}
	narrowed.Rows = moreslices.Filter(w.Rows, func(r *comparison.Row) bool { return kept[r.ComparedRun] })
	narrowed.Compared = len(narrowed.Runs)
	narrowed.Caveats = caveatsOfSeries(w, narrowed)
	return narrowed
}

// sweptKeys returns the keys that a chart needs to vary, even if it is narrowed to the main setup.
func (k Kind) sweptKeys(w *concluded.Workload, o Options) []string {
	if k.Name == "grid" {
		x, y, _ := gridAxes(w.Runs, o.Over) // the chart itself reports an error
		return []string{x, y}
	}
	keys := k.axes(w, o)
	if len(keys) == 0 && k.Name == "verdict" {
		return []string{difference.Contrast(w.Workload), dimension.SharingKey}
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

// runsOfSeries returns those runs that some series have.
func runsOfSeries(runs []*comparison.ComparedRun, series []*comparison.Series) []*comparison.ComparedRun {
	kept := map[*comparison.ComparedRun]bool{}
	for _, s := range series {
		for _, row := range s.Rows {
			kept[row.ComparedRun] = true
		}
	}
	return moreslices.Filter(runs, func(r *comparison.ComparedRun) bool { return kept[r] })
}

// withoutLonePoints omits the setups that were measured at a single count of threads or nodes, because they would be
// unconnected dots. It omits nothing if the main setup is among them, or if a store would have no line.
func withoutLonePoints(w *concluded.Workload, key string) *concluded.Workload {
	if key != "threads" && key != "nodes" {
		return w
	}
	lone := map[*comparison.ComparedRun]bool{}
	for _, line := range linesOver(w, key).series {
		for _, r := range line.Rows {
			lone[r] = !selection.Varies(line.Rows, key)
		}
	}
	isLone := func(s *comparison.Series) bool { return lone[s.Rows[0].ComparedRun] }
	connected := withSeries(w, func(s *comparison.Series) bool { return !isLone(s) })
	stores := w.Summarize().Findings.BySetup.Stores
	if len(stores) == 0 || slices.ContainsFunc(mainSeries(w), isLone) || len(selection.ValuesOf(connected.Runs, "store")) < len(stores) {
		return w
	}
	return connected
}

// isMatrix reports whether a workload is a matrix in which the thread count varies, and whose
// primary metric can be summarized over the selected operations.
func isMatrix(w *concluded.Workload) bool {
	if !selection.Differs(w.Runs, "threads") {
		return false
	}
	if underLowest(w) != w {
		return true
	}
	m := w.Summarize().Matrix
	return m != nil && slices.ContainsFunc(m.Cells, func(c summary.MatrixCell) bool { return c.Estimate.N > 0 })
}
