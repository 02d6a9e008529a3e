package timeseries

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// choose sets the entries and the groups.
func (t *Trends) choose(w *comparison.Workload, lines Group, f Filter) {
	changed := func(line *Line) bool {
		return slices.ContainsFunc(line.Listed, func(s *history.Shift) bool { return f.Change == 0 || s.Change == t.history.Changes[f.Change-1] })
	}
	requested := lines.Where(func(line *Line) bool { return slices.Contains(f.Metrics, line.Metric.Name) })
	if len(f.Metrics) > 0 && (f.Change == 0 || slices.ContainsFunc(requested, changed)) {
		lines = requested
	}
	for _, name := range f.Metrics {
		if !slices.ContainsFunc(requested, func(line *Line) bool { return line.Metric.Name == name }) {
			t.Valueless = append(t.Valueless, name)
		}
	}
	t.entries = slices.DeleteFunc(t.List(lines).Entries, func(e history.Entry) bool { return f.Change != 0 && e.Number != f.Change })
	switch {
	case len(t.entries) > 0 && (f.Changed || f.Change != 0):
		lines = lines.Where(changed)
	case len(f.Metrics) == 0:
		lines = t.primaryOrClaimed(w, lines)
	}
	for _, line := range lines.Where(func(line *Line) bool { return line.results == 0 }) {
		t.Valueless = append(t.Valueless, line.Subject+" in ["+line.Series.Label+"]")
	}
	lines = lines.Where(func(line *Line) bool { return line.results > 0 })
	if len(lines) > 0 && f.Over == "" {
		kept := t.withoutLone(lines)
		t.Lone = len(lines) - len(kept)
		lines = kept
	}
	if len(lines) > 0 && f.OneSetup {
		main := t.mainSetup(lines)
		t.OtherSetups = len(lines.Where(func(line *Line) bool { return changed(line) && line.Setup != main[0].Setup }).BySetup())
		lines = main
	}
	t.Groups = selection.Partition(lines, (*Line).subject)
	slices.SortStableFunc(t.Groups, t.MostImportantFirst)
}

// primaryOrClaimed keeps the first primary metric that has values, and the metrics in which the list states a change.
func (t *Trends) primaryOrClaimed(w *comparison.Workload, lines Group) (kept Group) {
	metrics := slices.Concat([]workload.MetricName{workload.MetricName(w.Primary().Name)}, w.Answers.Figures, []workload.MetricName{workload.FigureP99})
	first := slices.IndexFunc(metrics, func(of workload.MetricName) bool {
		return slices.ContainsFunc(lines, func(line *Line) bool { return line.Metric.Name == string(of) && line.results > 0 })
	})
	for _, g := range selection.Partition(lines, (*Line).subject) {
		if g[0].Metric.Name == string(metrics[max(first, 0)]) || t.rank(g) != unclaimed {
			kept = append(kept, g...)
		}
	}
	return kept
}

// withoutLone drops the operations of a setup that were measured only once. If all were, it keeps the main settings.
func (t *Trends) withoutLone(lines Group) Group {
	if lines.laterResults() == 0 {
		settings := t.mainSetup(lines)[0].Settings
		return lines.Where(func(line *Line) bool { return line.Settings == settings })
	}
	repeated := lines.Where(func(line *Line) bool { return line.results > 1 })
	return lines.Where(func(line *Line) bool {
		return slices.ContainsFunc(repeated, func(other *Line) bool { return other.Setup == line.Setup && other.Part == line.Part })
	})
}

// mainSetup returns the lines in the setup of the first change. Without one, it applies the rule for an experiment's
// main setup to the setups with many results.
func (t *Trends) mainSetup(lines Group) Group {
	setups := lines.BySetup()
	first := slices.MinFunc(setups, t.MostImportantFirst)
	if t.rank(first) != unclaimed {
		return first
	}
	results := func(g Group) int { return len(g) + g.laterResults() }
	size := func(g Group) design.Size {
		return design.Size{Nodes: g[0].Nodes, Threads: g[0].Threads, Once: newestRun(g[0].Series).Once}
	}
	hasFewResults := func(g Group) bool { return 2*results(g) <= results(first) } // `first` has the longest history
	setups = slices.DeleteFunc(setups, hasFewResults)
	return slices.MinFunc(setups, func(a, b Group) int {
		return cmp.Or(design.MainFirst(size(a), size(b)), cmp.Compare(a[0].Settings, b[0].Settings))
	})
}
