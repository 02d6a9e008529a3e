package plot

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/timeseries"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// marker is the events of one date.
type marker struct {
	place, rank int
	events      []timeseries.Event
}

// letter returns the marks of some lines' events, and the key to these and to the drifts.
func (c *historyChart) letter(lines timeseries.Group, claims []history.Claim) (marks []chart.Mark, key []chart.Footnote) {
	for _, claim := range claims {
		if claim.Typical.End > 0 {
			key = append(key, chart.Footnote{Text: claim.Clause + ", " + claim.When + "."})
		}
	}
	lettered, notches := c.chooseMarkers(c.markersOf(timeseries.EventsOf(c.axis, lines, claims, c.load.Details.Notes)))
	var rules chart.Rules
	letter := 'A'
	for _, m := range lettered {
		rule := chart.Rule{At: c.axis.X(m.place), Label: "accepted"} // one word needs no key
		if slices.ContainsFunc(m.events, func(e timeseries.Event) bool {
			return e.Key != timeseries.AcceptanceKey && e.Rank < timeseries.RankRoutine
		}) {
			rule = chart.Rule{At: (c.axis.X(max(m.place-1, 0)) + c.axis.X(m.place)) / 2, Label: string(letter)}
			key = append(key, chart.Footnote{Letter: rule.Label, Text: c.axis.FullName(m.place) + ": " + m.describe() + "."})
			letter++
		}
		rules.X = append(rules.X, rule)
	}
	return []chart.Mark{rules, notches}, key
}

// markersOf groups events by date, the most important first. An event that several series have is kept at its first date.
func (c *historyChart) markersOf(events []timeseries.Event) []marker {
	slices.SortStableFunc(events, func(a, b timeseries.Event) int { return cmp.Or(a.Place-b.Place, a.Rank-b.Rank) })
	byDate := map[string]marker{}
	seen := map[timeseries.Event]bool{}
	for _, e := range events {
		same := timeseries.Event{Text: e.Text, Occurrence: e.Occurrence}
		if e.Occurrence > 0 && seen[same] {
			continue
		}
		seen[same] = true
		date := c.axis.FullName(e.Place)
		m, known := byDate[date]
		if !known || e.Rank < m.rank {
			m.place = e.Place
			m.rank = e.Rank
		}
		m.events = append(m.events, e)
		byDate[date] = m
		if e.Key == timeseries.NoteKey {
			c.Caption = appendOnce(c.Caption, date+": "+e.Text)
		}
	}
	return slices.SortedFunc(maps.Values(byDate), func(a, b marker) int { return cmp.Or(a.rank-b.rank, b.place-a.place) })
}

// chooseMarkers returns the most important markers in time order, and notches for the others.
// Routine events get a letter only if they coincide with a change.
func (c *historyChart) chooseMarkers(ranked []marker) (lettered []marker, notches chart.Notches) {
	const maxLetters = 8
	firstUnlettered := timeseries.RankRoutine
	if len(ranked) > maxLetters && ranked[maxLetters].rank < timeseries.RankRoutine { // an arbitrary few would look important
		firstUnlettered = timeseries.RankRare
	}
	for i, m := range ranked {
		if i < maxLetters && m.rank < firstUnlettered {
			lettered = append(lettered, m)
			continue
		}
		notches = append(notches, c.axis.X(m.place))
		for _, e := range m.events {
			c.notched = appendOnce(c.notched, strings.ReplaceAll(selection.Short(e.Key), "-", " "))
		}
	}
	slices.SortFunc(lettered, func(a, b marker) int { return a.place - b.place })
	slices.Sort(notches)
	return lettered, notches
}

// describe words a marker's changes, its rare events or else its routine events, and its notes.
func (m marker) describe() string {
	const maxRecorded = 3
	var changes, recorded, routine, notes []string
	for _, e := range m.events {
		switch {
		case e.Key == timeseries.ChangeKey:
			changes = appendOnce(changes, e.Text)
		case e.Rank == timeseries.RankNote:
			notes = appendOnce(notes, e.Text)
		case e.Rank == timeseries.RankRoutine:
			routine = appendOnce(routine, e.Text)
		default:
			recorded = appendOnce(recorded, e.Text)
		}
	}
	if recorded == nil {
		recorded = routine
	}
	if len(recorded) > maxRecorded {
		recorded = append(recorded[:maxRecorded], "and more")
	}
	return strings.Join(slices.Concat(changes, recorded, notes), "; ")
}
