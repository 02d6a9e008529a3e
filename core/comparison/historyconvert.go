package comparison

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// analyze passes the workloads' results to package history, and converts its findings to the
// exported types.
func (h *History) analyze(loads []*Workload, margin float64) {
	h.Margin, h.Changes, h.Series = cmp.Or(margin, stats.DefaultMargin), []*HistoryChange{}, []*HistorySeries{}
	h.analysis = history.History{Selection: h.Selection, From: h.From, Until: h.Until, Margin: h.Margin, Marks: overtime.MarksOf(h.OverTime)}
	for _, r := range h.selected {
		if r.workload == nil {
			h.analysis.Omitted++
		}
		if r.Verified == record.Violated {
			h.analysis.Violated = append(h.analysis.Violated, history.Run{Run: r.Run})
		}
	}
	gated := slices.ContainsFunc(loads, func(l *Workload) bool { return l.inHistoryGate })
	for len(loads) > 0 { // the versions of a workload are adjacent
		n := 1
		for n < len(loads) && loads[n].Name == loads[0].Name {
			n++
		}
		h.addSeries(loads[:n])
		loads = loads[n:]
	}
	if !gated {
		h.analysis.IgnoreInvalid()
	}
	h.analysis.Analyze()
	h.seriesCarrier = h.analysis.Carrier()
	h.copyFindings()
	h.placeAcceptances()
	h.OverTime = overtime.WithHistory(h.OverTime, h)
}

// addSeries adds the series of one workload's versions.
func (h *History) addSeries(loads []*Workload) {
	var series []*HistorySeries
	all := history.SeriesOf(historySetupsOf(loads), slices.ContainsFunc(loads, (*Workload).Grouped))
	history.FindBaselines(all)
	for _, s := range all {
		series = append(series, convertHistorySeries(s))
		h.analysis.Series = append(h.analysis.Series, s)
	}
	addLines(series, loads)
	invalidRuns := overtime.InvalidRunsOf(h.OverTime)
	for _, s := range series {
		for _, l := range s.Lines {
			l.invalidRuns = invalidRuns
			l.analysis = &history.Line{
				Series:  s.analysis,
				Subject: l.Subject(),
				Part:    history.Part(l.Part),
				Primary: l.answer,
				Named:   slices.Contains(loads[0].requested, l.Metric.Name),
				Metric: history.Metric{
					Name:           l.Metric.Name,
					Unit:           metric.Unit(l.Metric.Unit),
					Better:         l.Metric.Better,
					AbsoluteMargin: defaultErrorRate.share,
				},
				Values:     l.Values,
				Measured:   l.Values,
				Current:    len(l.rows[len(l.rows)-1]) > 0,
				WhyInvalid: l.whyInvalid,
			}
			s.analysis.Lines = append(s.analysis.Lines, l.analysis)
		}
	}
	followRatios(series)
	h.Series = append(h.Series, series...)
}

// historySetupsOf groups the runs of workloads into setups, in time order.
func historySetupsOf(loads []*Workload) (all []*history.Setup) {
	type occasion struct{ experiment, started int64 }
	type deployed struct {
		occasion
		workload                        *Workload
		store, version, plugin, release string
		nodes, threads, generators      int
		machine                         int64
		filesystem                      string
		setup                           *driver.Setup
		guarantees                      *driver.Guarantees
	}
	occasionOf := func(r *record.Run) occasion {
		if r.Origin != nil {
			return occasion{started: r.StartedAt.UnixMilli()}
		}
		return occasion{experiment: r.Experiment}
	}
	began, known := map[occasion]time.Time{}, map[deployed][]*history.Setup{}
	for _, l := range loads {
		ref := l.Ref()
		for _, r := range l.Runs {
			id := deployed{
				occasionOf(r.Run), l, r.Store, r.StoreVersion, r.PluginSHA256, r.PluginVersion,
				r.Nodes, r.Threads, r.Generators, r.machine, r.filesystem, r.Setup, r.Guarantees,
			}
			run, similar := r.inHistory(), known[id]
			if i := slices.IndexFunc(similar, func(s *history.Setup) bool { return maps.Equal(s.Labels, r.Labels) && maps.Equal(s.Params, r.Params) }); i >= 0 {
				similar[i].Runs = append(similar[i].Runs, run)
				continue
			}
			all = append(all, &history.Setup{Run: run, Runs: []history.Run{run}, WorkloadRef: ref, Host: r.host})
			known[id] = append(similar, all[len(all)-1])
			if first, seen := began[id.occasion]; !seen || r.StartedAt.Before(first) {
				began[id.occasion] = r.StartedAt
			}
		}
	}
	for _, s := range all {
		s.Time = began[occasionOf(s.Run.Run)]
	}
	slices.SortStableFunc(all, history.CompareTimes)
	return all
}

func convertHistorySeries(s *history.Series) *HistorySeries {
	points := make([]HistoryPoint, len(s.Points))
	for i, p := range s.Points {
		runs := make([]*Run, len(p.Runs))
		for j, r := range p.Runs {
			runs[j] = r.Row.(*Run) // see historySetupsOf
		}
		points[i] = HistoryPoint{Time: p.Time, Runs: runs, setup: runs[0]}
	}
	return &HistorySeries{
		Name: s.Name, Workload: s.Workload, Store: s.Store, Nodes: points[0].setup.Nodes, Threads: points[0].setup.Threads,
		Results: len(points), Points: points, Events: convertHistoryEvents(s.Events), analysis: s,
	}
}

func convertHistoryEvents(events []history.Event) []HistoryEvent {
	all := make([]HistoryEvent, len(events))
	for i, e := range events {
		all[i] = HistoryEvent{At: e.At, Kind: EventKind(e.Kind), Key: e.Key, From: e.From, To: e.To, Text: e.Text, Routine: e.Routine}
	}
	return all
}

// copyFindings sets the sentences, shifts and changes from the analysis.
func (h *History) copyFindings() {
	a := &h.analysis
	h.Headline = a.Headline
	h.Small = a.Small
	h.Unconfirmed = a.Unconfirmed
	h.Notes = append(a.Alerts(), a.Notes...)
	h.Recurring, h.Values = a.Recurring, a.Values
	shifts := convertedShifts{}
	for _, series := range h.Series {
		for _, l := range series.Lines {
			for _, s := range l.analysis.Shifts {
				shifts[s] = &HistoryShift{
					Line: l, From: s.From, At: s.At, Until: s.Until, Before: s.Before, After: s.After,
					Effect: s.Effect, Low: s.Low, High: s.High, Worse: s.Worse, Undone: s.Undone, End: s.End,
				}
			}
			l.Searched, l.Shifts = l.analysis.Searched, shifts.lookup(l.analysis.Shifts)
		}
	}
	for _, c := range a.Changes {
		h.Changes = append(h.Changes, shifts.convertChange(c))
	}
}

// convertedShifts lets lines, changes and effects refer to the same shifts.
type convertedShifts map[*history.Shift]*HistoryShift

func (m convertedShifts) lookup(shifts []*history.Shift) (all []*HistoryShift) {
	for _, s := range shifts {
		all = append(all, m[s])
	}
	return all
}

func (m convertedShifts) convertChange(c *history.Change) *HistoryChange {
	change := &HistoryChange{
		Time: c.Time, Sentence: c.Sentence, Cause: c.Cause, Events: convertHistoryEvents(c.Events), Conditions: c.Conditions, Regression: c.Regression,
		Notes: c.Notes, Before: c.Before, After: c.After, Comparable: c.Comparable, Command: c.Command, ExtraMetric: c.ExtraMetric, Shifts: m.lookup(c.Shifts),
	}
	for _, s := range change.Shifts {
		s.Change = change
	}
	finite := func(v float64) *float64 {
		if math.IsInf(v, 0) || math.IsNaN(v) {
			return nil
		}
		return &v
	}
	for _, e := range c.Effects {
		s := m[e.Typical]
		change.Effects = append(change.Effects, HistoryEffect{
			Workload: s.Line.Series.Workload, Metric: s.Line.Metric, Part: s.Line.Part, Before: s.Before, After: s.After,
			Effect: finite(s.Effect), Low: finite(s.Low), High: finite(s.High), Worse: s.Worse, Drift: e.Typical.Rate,
			Series: e.Series, Text: e.Text, Typical: s, Shifts: m.lookup(e.Shifts),
		})
	}
	return change
}
