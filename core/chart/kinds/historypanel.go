package kinds

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// historyMarks records which marks a history chart has, for its notes.
type historyMarks struct {
	levels, rings bool
	notched       []string // the keys of unlabelled events
}

func (m historyMarks) notes() []string {
	return []string{
		phrase.If(m.levels, "Dotted lines are levels"+phrase.If(m.rings, ", and a ring marks a regression")+"."),
		phrase.If(len(m.notched) > 0, "Ticks at the top mark another "+strings.Join(m.notched, " or ")+"."),
	}
}

// panel draws one subject of the series in a panel, and reports whether there is any value.
func (v *historyView) panel(subject *comparison.HistoryLine, title string, marked *historyMarks) (chart.Panel, bool) {
	var lines []*comparison.HistoryLine
	for _, s := range v.shown {
		if i := slices.IndexFunc(s.Lines, func(l *comparison.HistoryLine) bool { return sameSubject(l, subject) }); i >= 0 && v.slots[s].panel == title {
			lines = append(lines, s.Lines[i])
		}
	}
	rows := map[int][][]*comparison.Row{} // by place and legend entry
	for _, l := range lines {
		entry := v.entry(l.Series)
		for i, p := range l.Series.Points {
			for _, r := range l.Rows(i) {
				place := v.axis.placeOf(p, r.Run)
				if rows[place] == nil {
					rows[place] = make([][]*comparison.Row, len(v.legend))
				}
				rows[place][entry] = append(rows[place][entry], r)
			}
		}
	}
	places := slices.Sorted(maps.Keys(rows))
	values, levels := make(chart.Estimates, len(v.legend)), make(chart.Levels, len(v.legend))
	for entry := range values {
		values[entry] = make([]stats.Estimate, len(places))
		for j, place := range places {
			if e := subject.Metric.Estimate(rows[place][entry]); e.N > 0 && !math.IsInf(e.Value, 0) {
				e.Low, e.High = math.Inf(-1), math.Inf(1) // the scatter of the points shows the noise
				values[entry][j] = e
			}
		}
	}
	if !anyOf(values) {
		return chart.Panel{}, false
	}
	for _, l := range lines {
		entry := v.entry(l.Series)
		levels[entry] = append(levels[entry], historyLevels(l, values[entry], func(point int) int {
			p := l.Series.Points[point]
			j, _ := slices.BinarySearch(places, v.axis.placeOf(p, p.Runs[0]))
			return min(j, len(places)-1)
		})...)
	}
	for _, level := range slices.Concat(levels...) {
		marked.levels, marked.rings = true, marked.rings || level.Worse
	}
	rules, notches := v.markers(lines, marked)
	return chart.Panel{
		Title: title, Set: subject.Subject(), X: v.axis.restricted(places), Y: scaleFor(metric.Unit(subject.Metric.Unit), values),
		Marks: []chart.Mark{levels, chart.Trends{Estimates: values}, rules, notches},
	}, true
}

// scaleFor returns a linear axis, unless the values span too wide a range.
func scaleFor(unit metric.Unit, values chart.Estimates) chart.Scale {
	var known []float64
	for _, e := range slices.Concat(values...) {
		if e.N > 0 {
			known = append(known, e.Value)
		}
	}
	return chart.Scale{Unit: scaleOf(unit).Unit, Log: spansWidely(known)}
}

// historyLevels returns the levels around the listed shifts of a line. `placeOf` maps a point to its
// index in `values`.
func historyLevels(l *comparison.HistoryLine, values []stats.Estimate, placeOf func(point int) int) (levels []chart.Level) {
	until := -1 // the end of the last level
	for _, s := range l.Shifts {
		if s.Change == nil {
			continue
		}
		if until != s.At {
			levels = append(levels, chart.Level{From: placeOf(s.From), To: placeOf(s.At - 1), Value: s.Before})
		}
		level := chart.Level{From: placeOf(max(s.At, s.End)), To: placeOf(s.Until - 1), Value: s.After, First: s.After, Label: s.Label(), Worse: s.Worse && !s.Change.Conditions}
		if first := values[level.From]; first.N > 0 {
			level.First = first.Value
		}
		if s.Line.Metric.Unit != comparison.Fraction {
			level.Interval = format.Changes(s.Low, s.High)
		}
		levels, until = append(levels, level), s.Until
	}
	return levels
}

// historyMarker is the events at one place.
type historyMarker struct {
	place  int
	labels []historyLabel
	rank   int // the lowest are labelled
}

type historyLabel struct {
	text    string
	routine bool
}

// markers returns labelled lines for the most important events of some lines, and notches for the
// other events. Events that coincide with a change come first, in the order of the changes. Routine
// events are labelled only then.
func (v *historyView) markers(lines []*comparison.HistoryLine, marked *historyMarks) (rules chart.Rules, notches chart.Notches) {
	const mostLabelled = 4
	breaking, rare, routine := len(v.Changes)+1, len(v.Changes)+2, len(v.Changes)+3
	byPlace, keys := map[int]*historyMarker{}, map[int][]string{}
	for _, l := range lines {
		for _, e := range l.Series.Events {
			if e.Key == v.axis.key {
				continue
			}
			p := l.Series.Points[e.At]
			place := v.axis.placeOf(p, p.Runs[0])
			if byPlace[place] == nil {
				byPlace[place] = &historyMarker{place: place, rank: routine}
			}
			m := byPlace[place]
			switch i := slices.IndexFunc(l.Shifts, func(s *comparison.HistoryShift) bool { return s.At == e.At && s.End == 0 && s.Change != nil }); {
			case i >= 0 && len(v.changes) > 0 && l.Shifts[i].Change == v.changes[0]:
				m.rank = 0
			case i >= 0:
				m.rank = min(m.rank, 1+slices.Index(v.Changes, l.Shifts[i].Change))
			case e.Routine:
			case e.Breaks():
				m.rank = min(m.rank, breaking)
			default:
				m.rank = min(m.rank, rare)
			}
			if label := (historyLabel{eventLabel(e, l.Series.Store), e.Routine}); !slices.Contains(m.labels, label) {
				m.labels, keys[place] = append(m.labels, label), append(keys[place], strings.ReplaceAll(selection.Short(e.Key), "-", " "))
			}
		}
	}
	for _, l := range lines {
		for _, a := range l.Series.Acceptances {
			if a.Metric != l.Metric.Name {
				continue
			}
			p := l.Series.Points[a.At]
			place := v.axis.placeOf(p, p.Runs[0])
			if byPlace[place] == nil {
				byPlace[place] = &historyMarker{place: place}
			}
			m := byPlace[place]
			m.rank = 0
			if label := (historyLabel{text: "accepted"}); !slices.Contains(m.labels, label) {
				m.labels = slices.Insert(m.labels, 0, label)
			}
		}
	}
	// Of equally important events, the newest are labelled.
	ranked := slices.SortedFunc(maps.Values(byPlace), func(a, b *historyMarker) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(b.place, a.place))
	})
	unlabelled := routine
	if len(ranked) > mostLabelled && ranked[mostLabelled].rank < routine { // an arbitrary few would look important
		unlabelled = rare
	}
	for i, m := range ranked {
		if i < mostLabelled && m.rank < unlabelled {
			rules.X = append(rules.X, chart.Rule{At: v.axis.x(m.place), Label: m.label()})
			continue
		}
		notches = append(notches, v.axis.x(m.place))
		for _, key := range keys[m.place] {
			if !slices.Contains(marked.notched, key) {
				marked.notched = append(marked.notched, key)
			}
		}
	}
	slices.Sort(notches)
	return rules, notches
}

// label names the rare events of a marker or, if there are none, its routine events.
func (m *historyMarker) label() string {
	const most = 2
	rare := slices.ContainsFunc(m.labels, func(l historyLabel) bool { return !l.routine })
	var texts []string
	for _, l := range m.labels {
		if l.routine != rare {
			texts = append(texts, l.text)
		}
	}
	if len(texts) > most {
		texts = append(texts[:most], "and more")
	}
	return strings.Join(texts, ", ")
}

// eventLabel names the state after an event in a few words.
func eventLabel(e comparison.HistoryEvent, store string) string {
	const longest = 24 // characters of a value
	name := selection.Short(e.Key)
	switch e.Kind {
	case comparison.EventWorkload:
		if e.Key == "baseline" || e.Key == "suite" {
			return "new " + e.Key
		}
		return "new workload version"
	case comparison.EventPlugin:
		return "new plugin"
	case comparison.EventVersion:
		name = store
	case comparison.EventMachine, comparison.EventKernel:
		return "new " + name
	}
	if e.To == "" && e.Kind != comparison.EventVersion {
		return name + " unset"
	}
	if value := []rune(e.To); len(value) > longest {
		return name + " " + string(value[:longest/2]) + "…"
	}
	return name + " " + cmp.Or(e.To, "unknown")
}
