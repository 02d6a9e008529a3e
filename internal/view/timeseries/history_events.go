package timeseries

import (
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Event is something that happened at a place.
type Event struct {
	Place int
	Key   string
	Text  string // a clause
	Rank  int    // the lowest get letters
	// Occurrence counts the same event within its series, from 1. It tells a repetition from the same event in another series.
	Occurrence int
}

// The ranks of events, the most important first. The rank of a change is its index among the claims, so these start far above.
const (
	RankNote = 1<<20 + iota
	RankMajor
	RankRare
	RankRoutine
)

// The keys of events that no run records.
const (
	NoteKey       = "note" // of an experiment
	ChangeKey     = "change"
	AcceptanceKey = "acceptance"
)

// EventsOf returns the claimed steps of some lines, their acceptances, their recorded events, and the notes of their experiments.
func EventsOf(axis *Axis, lines Group, claims []history.Claim, notes map[int64]string) (events []Event) {
	for i, c := range claims {
		series := lines.LineOf(c.Typical).Series
		if c.Typical.End == 0 && axis.follows(series) {
			text := c.Clause + format.If(c.InGap, " "+c.When) // the key has the later date
			events = append(events, Event{Place: axis.placeOf(series, c.Typical.At), Key: ChangeKey, Text: text, Rank: i})
		}
	}
	for _, l := range lines.Where(func(l *Line) bool { return axis.follows(l.Series) }) {
		for _, a := range l.Series.Acceptances {
			if a.Metric == l.Metric.Name {
				events = append(events, Event{Place: axis.placeOf(l.Series, a.At), Key: AcceptanceKey, Text: "the change was accepted", Rank: RankNote})
			}
		}
		for i, p := range l.Series.Points {
			if id := p.Runs[0].Experiment; notes[id] != "" {
				events = append(events, Event{axis.placeOf(l.Series, i), NoteKey, "note “" + notes[id] + "”", RankNote, int(id)})
			}
		}
		events = append(events, recordedEvents(axis, l.Series)...)
	}
	return events
}

func recordedEvents(axis *Axis, series *history.Series) (events []Event) {
	occurrences := map[string]int{}
	for _, e := range series.Events {
		rank := RankRare
		switch {
		case e.Key == axis.key:
			continue
		case e.Routine:
			rank = RankRoutine
		case e.Breaks(), e.Key == "endpoints":
			rank = RankMajor
		}
		if e.Key == "plugin" { // its values are hashes
			e.Text = "the plugin of " + series.Names.Name(series.Store) + " was rebuilt"
		} else if e.Kind == history.EventSetup && e.Key != "endpoints" || e.Kind == history.EventPlugin {
			e.Text += " for " + series.Names.Name(series.Store)
		}
		occurrences[e.Text]++
		events = append(events, Event{axis.placeOf(series, e.At), e.Key, e.Text, rank, occurrences[e.Text]})
	}
	return events
}
