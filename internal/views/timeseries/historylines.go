// Package timeseries turns the results of the analyses over time into lines and events on a common axis. They
// are all that the builder of history charts draws.
package timeseries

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
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/analysis/trend"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// Track is one line of a chart over time.
type Track struct {
	Series chart.Series
	Points map[int]Point // by place
	Levels []chart.Level // From and To are places
	Events []Event
}

// Point is the value of a track at one place.
type Point struct {
	stats.Estimate // N is 0 if the runs have no value
	Experiment     int64
	Doubtful       bool // it is invalid, or a lead without an interval
	Incomplete     bool
}

// Event is something that happened at a place.
type Event struct {
	Place   int
	Key     string
	Label   string // a few words
	Text    string // a clause
	Rank    int    // the lowest are labelled
	Routine bool
	// Occurrence counts the same event within its series, from 1. It tells a repetition from the same event in another series.
	Occurrence int
}

// The ranks of events. One that coincides with a change has the index of that change.
const (
	RankNote = 1<<20 + iota
	RankMajor
	RankRare
	RankRoutine
)

// The keys of events that no run records.
const (
	NoteKey        = "note" // of an experiment
	UnexplainedKey = "unexplained change"
)

// EventOfNote returns the event of an experiment's note.
func EventOfNote(place int, note string) Event {
	const longest = 28 // characters of a label
	return Event{Place: place, Key: NoteKey, Rank: RankNote, Label: "“" + shortened(note, longest, longest) + "”", Text: "note “" + note + "”"}
}

// WithoutInterval leaves it to the scatter of the points to show the noise, which includes the machine's drift.
func WithoutInterval(e stats.Estimate) stats.Estimate {
	e.Low, e.High = math.Inf(-1), math.Inf(1)
	return e
}

// OfLines pools the runs of some lines at each place. `changes` orders the events that coincide with one.
func OfLines(axis *Axis, series chart.Series, changes []*comparison.HistoryChange, lines ...*comparison.HistoryLine) *Track {
	t := &Track{Series: series, Points: map[int]Point{}}
	rows := map[int][]*comparison.Row{}
	for _, l := range lines {
		for i := range l.Series.Points {
			for _, r := range l.Rows(i) {
				place := axis.placeOfRun[r.ID]
				rows[place] = append(rows[place], r)
			}
		}
		t.addEvents(axis, l.Series, l.Metric.Name, l.Shifts, changes)
	}
	for place, pooled := range rows {
		p := Point{Experiment: pooled[0].Experiment}
		e := lines[0].Metric.Estimate(pooled)
		if e.N > 0 && !math.IsInf(e.Value, 0) {
			p.Estimate = WithoutInterval(e)
		}
		t.Points[place] = p
	}
	for _, l := range lines {
		t.addLevels(axis, l)
	}
	return t
}

// addEvents adds the events of a series, and the acceptances of one of its metrics.
func (t *Track) addEvents(
	axis *Axis, series *comparison.HistorySeries, name string, shifts []*comparison.HistoryShift, changes []*comparison.HistoryChange,
) {
	for _, a := range series.Acceptances {
		if a.Metric == name {
			t.Events = append(t.Events, Event{Place: axis.placeOf(series, a.At), Key: "acceptance", Label: "accepted", Text: "the change was accepted"})
		}
	}
	occurrences := map[string]int{}
	for _, e := range series.Events {
		rank := RankRare
		i := slices.IndexFunc(shifts, func(s *comparison.HistoryShift) bool { return s.At == e.At && s.End == 0 && s.Change != nil })
		switch {
		case e.Key == axis.key:
			continue
		case i >= 0:
			rank = slices.Index(changes, shifts[i].Change)
		case e.Routine:
			rank = RankRoutine
		case e.Breaks():
			rank = RankMajor
		}
		if e.Key == "plugin" { // its values are hashes
			e.Text = "the plugin of " + series.Store + " was rebuilt"
		} else if e.Kind == comparison.EventSetup || e.Kind == comparison.EventPlugin {
			e.Text += " for " + series.Store
		}
		occurrences[e.Text]++
		t.Events = append(t.Events, Event{axis.placeOf(series, e.At), e.Key, eventLabel(e, series.Store), e.Text, rank, e.Routine, occurrences[e.Text]})
	}
}

// addLevels adds the levels around the listed shifts of a line.
func (t *Track) addLevels(axis *Axis, l *comparison.HistoryLine) {
	until := -1 // the end of the last level
	for _, s := range l.Shifts {
		if s.Change == nil {
			continue
		}
		if until != s.At {
			t.Levels = append(t.Levels, chart.Level{From: axis.placeOf(l.Series, s.From), To: axis.placeOf(l.Series, s.At-1), Value: s.Before})
		}
		level := chart.Level{Value: s.After, Label: s.Label(), Worse: s.Worse && !s.Change.Conditions}
		level.From, level.To = axis.placeOf(l.Series, max(s.At, s.End)), axis.placeOf(l.Series, s.Until-1)
		level.First = cmp.Or(t.Points[level.From].Value, s.After)
		if s.Line.Metric.Unit != comparison.Fraction {
			level.Interval = format.Changes(s.Low, s.High)
		}
		t.Levels = append(t.Levels, level)
		until = s.Until
	}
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
	return name + " " + shortened(cmp.Or(e.To, "unknown"), longest, longest/2)
}

// shortened cuts a text that has more than `longest` characters.
func shortened(text string, longest, kept int) string {
	if runes := []rune(text); len(runes) > longest {
		return strings.TrimSpace(string(runes[:kept])) + "…"
	}
	return text
}

// OfRows has a point for each row of a table in which `estimate` finds a value.
func OfRows(series chart.Series, rows []overtime.Row, estimate func(overtime.Row) stats.Estimate) *Track {
	t := &Track{Series: series, Points: map[int]Point{}}
	for place, row := range rows {
		if e := estimate(row); e.N > 0 {
			t.Points[place] = Point{e, row.Experiment, row.Invalid != "", row.Incomplete}
		}
	}
	return t
}

// EventsOfTable returns what was recorded in each row of a table, whose places are its rows.
func EventsOfTable(t *overtime.Table) (events []Event) {
	const mostRare = 4 // changes of a key
	rowsOfKey := map[string][]int{}
	for i, row := range t.Rows {
		for _, c := range row.Changed {
			rowsOfKey[c.Key] = slices.Compact(append(rowsOfKey[c.Key], i))
		}
	}
	for i, row := range t.Rows {
		moved := t.Marked() && slices.ContainsFunc(t.Comparisons, func(o *overtime.OldAndNew) bool { return o.After == i })
		add := func(key, label string) {
			e := Event{Place: i, Key: key, Label: label, Rank: RankRare}
			e.Routine = len(rowsOfKey[key]) > mostRare && key != overtime.VersionKey
			switch {
			case moved:
				e.Rank = 0
			case e.Routine:
				e.Rank = RankRoutine
			case key == overtime.VersionKey:
				e.Rank = RankMajor
			}
			events = append(events, e)
		}
		for _, s := range row.Joined {
			if i > 0 && s.Version != "" {
				add(overtime.VersionKey, s.Store+" "+s.Version)
			}
		}
		for _, c := range row.Changed {
			add(c.Key, c.Label)
		}
	}
	return events
}

// OfTrend labels a line's changes or, if no line has a second result, its value.
func OfTrend(axis *Axis, line *trend.Line, doubtful map[int64]bool) *Track {
	t := &Track{Series: SeriesOfTrend(line), Points: map[int]Point{}}
	for i, e := range line.Values() {
		if e.N == 0 || math.IsInf(e.Value, 0) {
			continue
		}
		run := line.Series.Points[i].Runs[0]
		place := axis.placeOfRun[run.ID]
		t.Points[place] = Point{Estimate: WithoutInterval(e), Experiment: run.Experiment, Doubtful: doubtful[run.ID]}
		if len(axis.Places) == 1 {
			t.Levels = append(t.Levels, chart.Level{Value: e.Value, Label: metric.Unit(line.Metric.Unit).Format(e.Value)})
		}
	}
	t.addEvents(axis, line.Series, line.Metric.Name, nil, nil)
	for _, s := range line.Steps {
		place := axis.placeOf(line.Series, s.At)
		t.Levels = append(t.Levels, chart.Level{From: place, To: place, Value: s.Before}, chart.Level{From: place, To: place, Value: s.After, Label: s.Label})
		e := Event{Place: place, Key: "change", Text: phrase.If(s.Gradual, "a gradual change began")}
		if s.Unexplained && !s.Gradual {
			e = Event{Place: place, Key: UnexplainedKey, Text: "nothing recorded changed", Routine: true}
		}
		t.Events = append(t.Events, e)
	}
	return t
}

// SeriesOfTrend returns the legend entry of a line.
func SeriesOfTrend(line *trend.Line) chart.Series {
	return chart.Series{Words: []string{line.Series.Store, line.Variant}, Store: line.Series.Store}
}

// PlacesOf returns the places at which some tracks have runs, in ascending order.
func PlacesOf(tracks []*Track) (places []int) {
	for _, t := range tracks {
		places = slices.AppendSeq(places, maps.Keys(t.Points))
	}
	slices.Sort(places)
	return slices.Compact(places)
}
