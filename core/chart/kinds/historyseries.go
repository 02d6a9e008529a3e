package kinds

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/trend"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/views/timeseries"
)

// The limits of a history chart.
const (
	mostHistoryLines  = 6  // in a panel
	mostHistoryPanels = 6  // further metrics are only named, unless they were requested
	mostOfOneMetric   = 12 // panels
)

// historyView is the part of a history that one chart shows. As in a matrix chart, each node count
// has a panel and each store has a colour.
type historyView struct {
	*comparison.History
	workload string
	metrics  []workload.Figure // the requested metrics, if any
	single   bool              // one change was requested
	changes  []*comparison.HistoryChange

	series     []*comparison.HistorySeries // all of the workload
	changed    map[*comparison.HistorySeries]bool
	shown      []*comparison.HistorySeries
	identities map[*comparison.HistorySeries]trend.Identity

	// A subject is a metric of a part, represented by any of its lines. Each has a row of panels.
	subjects       []*comparison.HistoryLine
	unshown, empty []string // the subjects that changed but do not fit, and the lines without a value

	legend []chart.Series
	panels []string // titles
	slots  map[*comparison.HistorySeries]historySlot
	axis   *timeseries.Axis
}

// historySlot is the panel and the legend entry of a series.
type historySlot struct {
	panel string
	entry chart.Series
}

func historyViewOf(l *comparison.Workload, h *comparison.History, o Options) (*historyView, error) {
	v := &historyView{History: h, workload: l.Name, changed: map[*comparison.HistorySeries]bool{}}
	names, err := comparison.ParseMetrics(o.Metric)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		v.metrics = append(v.metrics, workload.Figure(name))
	}
	chosen, err := chosenChange(h, o)
	if err != nil {
		return nil, err
	}
	if v.single = chosen != nil; v.single && len(v.effects(chosen)) == 0 {
		v.metrics = nil // the requested metrics would not show the change
	}
	v.changes = slices.DeleteFunc(slices.Clone(h.Changes), func(c *comparison.HistoryChange) bool {
		return v.single && c != chosen || len(v.effects(c)) == 0
	})
	v.series = trend.SeriesOf(h, l.Name)
	key, err := historyKey(l.Runs, v.series, o.Over)
	if err != nil {
		return nil, err
	}
	v.identities = trend.Identify(h, l.Name, key)
	v.chooseSeries(key, o)
	v.chooseSubjects(l)
	if o.Brief && len(v.metrics)+len(v.changes) == 0 && len(v.subjects) > 0 { // other metrics must not fill the freed room
		first := v.subjects[0].Metric.Name
		v.subjects = slices.DeleteFunc(v.subjects, func(s *comparison.HistoryLine) bool { return s.Metric.Name != first })
	}
	v.axis = timeseries.AxisOf(h, key, v.shown)
	return v, nil
}

// wants reports whether the chart may show a metric.
func (v *historyView) wants(m comparison.Metric) bool {
	return len(v.metrics) == 0 || slices.Contains(v.metrics, workload.Figure(m.Name))
}

// effects returns the effects of a change that the chart may show.
func (v *historyView) effects(c *comparison.HistoryChange) []comparison.HistoryEffect {
	return slices.DeleteFunc(slices.Clone(c.Effects), func(e comparison.HistoryEffect) bool { return e.Workload != v.workload || !v.wants(e.Metric) })
}

// rankedEffects returns the first effect of each change, and then the other effects.
func (v *historyView) rankedEffects() []comparison.HistoryEffect {
	var first, others []comparison.HistoryEffect
	for _, c := range v.changes {
		effects := v.effects(c)
		first, others = append(first, effects[0]), append(others, effects[1:]...)
	}
	return append(first, others...)
}

// chooseSeries shows the series that changed, as far as they fit. It shows the other series only if
// none changed, or if the options ask for them. `over` is the key on the x axis.
func (v *historyView) chooseSeries(over string, o Options) {
	var wanted []*comparison.HistorySeries // the most important first
	for _, e := range v.rankedEffects() {
		for _, shift := range append([]*comparison.HistoryShift{e.Typical}, e.Shifts...) {
			if s := shift.Line.Series; !v.changed[s] {
				v.changed[s], wanted = true, append(wanted, s)
			}
		}
	}
	if len(wanted) == 0 || o.By == byThreads {
		wanted = slices.Concat(wanted, v.series)
	}
	mostLines := mostHistoryLines
	if namesStores(o.Selection) || o.By == byStore {
		var stores int
		wanted, stores = v.withEveryStore(wanted)
		mostLines = max(mostLines, stores)
	} else if len(v.changed) == 0 { // no store loses its line to the other setups of a rival
		wanted, _ = v.withEveryStore(wanted)
	}
	if o.Brief && len(wanted) > 0 {
		main := wanted[0]
		if len(v.changed) == 0 {
			main = slices.MaxFunc(wanted, bySize)
		}
		wanted = slices.DeleteFunc(wanted, func(s *comparison.HistorySeries) bool {
			return over != "nodes" && s.Nodes != main.Nodes || over != "threads" && s.Threads != main.Threads
		})
	}
	var by []string
	if over != "nodes" && slices.ContainsFunc(v.series, func(s *comparison.HistorySeries) bool { return s.Nodes != v.series[0].Nodes }) {
		by = []string{"nodes"}
	}
	v.slots = v.assign(wanted, by, over, mostLines)
	if finer := v.assign(wanted, append(by, "threads"), over, mostLines); len(finer) > len(v.slots) {
		v.slots = finer
	}
	for _, s := range v.series {
		if slot, shown := v.slots[s]; shown {
			v.shown = append(v.shown, s)
			if v.entry(s) < 0 {
				v.legend = append(v.legend, slot.entry)
			}
		}
	}
	for _, s := range slices.SortedStableFunc(slices.Values(v.shown), bySize) {
		if title := v.slots[s].panel; !slices.Contains(v.panels, title) {
			v.panels = append(v.panels, title)
		}
	}
}

func bySize(a, b *comparison.HistorySeries) int {
	return cmp.Or(cmp.Compare(a.Nodes, b.Nodes), cmp.Compare(a.Threads, b.Threads))
}

// withEveryStore follows each wanted series with those of the other stores in the same setup. It starts
// with one series of each store, so that these always fit.
func (v *historyView) withEveryStore(wanted []*comparison.HistorySeries) (all []*comparison.HistorySeries, stores int) {
	for _, w := range wanted {
		all = append(all, w)
		for _, s := range v.series {
			if s.Store != w.Store && s.Nodes == w.Nodes && s.Threads == w.Threads {
				all = append(all, s)
			}
		}
	}
	var first []*comparison.HistorySeries
	for _, s := range slices.Concat(all, v.series) {
		if !slices.ContainsFunc(first, func(other *comparison.HistorySeries) bool { return other.Store == s.Store }) {
			first = append(first, s)
		}
	}
	return append(first, all...), len(first)
}

// entry returns the index of a shown series in the legend.
func (v *historyView) entry(s *comparison.HistorySeries) int {
	return slices.IndexFunc(v.legend, func(e chart.Series) bool { return slices.Equal(e.Words, v.slots[s].entry.Words) })
}

// assign assigns series to panels by some keys. It skips the series that do not fit.
func (v *historyView) assign(series []*comparison.HistorySeries, by []string, over string, mostLines int) map[*comparison.HistorySeries]historySlot {
	slots, entries, panels := map[*comparison.HistorySeries]historySlot{}, map[string]bool{}, map[string]bool{}
	for _, s := range series {
		slot := slotOf(s.Store, v.identities[s], by, over)
		entry := slot.entry.Name()
		if (entries[entry] || len(entries) < mostLines) && (panels[slot.panel] || len(panels) < mostOfOneMetric) {
			slots[s], entries[entry], panels[slot.panel] = slot, true, true
		}
	}
	return slots
}

// slotOf divides the name of a series between the panel title and the legend. Neither names the key on the x axis.
func slotOf(store string, id trend.Identity, by []string, over string) historySlot {
	words := []string{store, nameCount(id.Nodes, "node"), nameCount(id.Threads, "thread"), phrase.JoinNames(id.Settings, id.Variant)}
	var title []string
	for i, key := range []string{"store", "nodes", "threads"} {
		if key != over && slices.Contains(by, key) {
			title = append(title, words[i])
		}
		if key == over || slices.Contains(by, key) {
			words[i] = ""
		}
	}
	return historySlot{phrase.JoinNames(title...), chart.Series{Words: words, Store: store}}
}

// chooseSubjects shows the metrics that changed, and those that were requested. If there are none,
// it shows the primary metrics and p99 latency.
func (v *historyView) chooseSubjects(l *comparison.Workload) {
	add := func(line *comparison.HistoryLine) {
		if !slices.ContainsFunc(v.subjects, func(s *comparison.HistoryLine) bool { return sameSubject(s, line) }) {
			v.subjects = append(v.subjects, line)
		}
	}
	for _, e := range v.rankedEffects() {
		if slices.ContainsFunc(e.Shifts, func(s *comparison.HistoryShift) bool { return slices.Contains(v.shown, s.Line.Series) }) {
			add(e.Typical.Line)
		}
	}
	room := max(mostHistoryPanels/max(len(v.panels), 1), 1)
	if len(v.panels) > 1 && len(v.legend) > mostHistoryLines/2 { // so many lines need the full height
		room = 1
	}
	others := v.metrics
	switch {
	case len(v.metrics) > 0:
	case len(v.subjects) == 0:
		others = slices.Concat([]workload.Figure{workload.Figure(l.Primary().Name)}, l.Answers.Figures, []workload.Figure{workload.FigureP99})
	case len(v.subjects) > room:
		for _, s := range v.subjects[room:] {
			v.unshown = append(v.unshown, s.Subject())
		}
		v.subjects = v.subjects[:room]
	}
	for _, of := range others {
		for _, s := range v.shown {
			for _, line := range s.Lines {
				if figureNamed(line) == of && hasValue(line) {
					add(line)
				}
			}
		}
	}
	if len(v.metrics) == 0 {
		v.subjects = firstOfEachMetric(v.subjects, room)
	}
	for _, s := range v.shown {
		for _, line := range s.Lines {
			drawn := slices.ContainsFunc(v.subjects, func(s *comparison.HistoryLine) bool { return sameSubject(s, line) })
			if (drawn || slices.Contains(others, figureNamed(line))) && !hasValue(line) {
				v.empty = append(v.empty, line.Subject()+" in ["+s.Name+"]")
			}
		}
	}
	for _, of := range v.metrics {
		if !slices.ContainsFunc(v.subjects, func(s *comparison.HistoryLine) bool { return figureNamed(s) == of }) {
			v.empty = append(v.empty, shortLabel(of))
		}
	}
}

// firstOfEachMetric reduces subjects to a number. It drops the last subjects of the metrics that
// have the most.
func firstOfEachMetric(subjects []*comparison.HistoryLine, most int) []*comparison.HistoryLine {
	for len(subjects) > most {
		counts, drop := map[string]int{}, 0
		for i, s := range subjects {
			if counts[s.Metric.Name]++; counts[s.Metric.Name] >= counts[subjects[drop].Metric.Name] {
				drop = i
			}
		}
		subjects = slices.Delete(subjects, drop, drop+1)
	}
	return subjects
}

func sameSubject(a, b *comparison.HistoryLine) bool {
	return a.Metric.Name == b.Metric.Name && a.Part == b.Part
}

func figureNamed(l *comparison.HistoryLine) workload.Figure { return workload.Figure(l.Metric.Name) }

func hasValue(l *comparison.HistoryLine) bool {
	return slices.ContainsFunc(l.Values, func(v float64) bool { return !math.IsNaN(v) })
}
