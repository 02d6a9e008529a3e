package kinds

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/trend"
	"github.com/benchctl/benchctl/internal/values/average"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/warning"
	"github.com/benchctl/benchctl/internal/views/timeseries"
)

// historyChart builds every chart over time. A form only decides which tracks share a panel, and writes the titles.
type historyChart struct {
	chart.Figure // its Series must be complete before the first panel is drawn
	load         *comparison.Workload
	axis         *timeseries.Axis

	hollow, levels, rings bool     // which marks were drawn
	notched               []string // the keys of unlabelled events
}

// The codes of caveats about comparing series with each other, which a history does not do.
var (
	ofPooledRuns = []string{
		warning.FewRepeats.Code, warning.FewClusters.Code, warning.MixedExperiments.Code, warning.Drift.Code, warning.Confounded.Code,
		warning.NotInterleaved.Code, warning.StoppedEarly.Code, warning.WorkloadVersion.Code,
		warning.Imported.Code, // each imported file has one, and the subtitle stands for them all
	}
	// A reader may still compare the lines of different stores.
	ofUnequalStores = []string{
		warning.UnequalGuarantees.Code, warning.DifferentTransports.Code, warning.MixedTLS.Code, warning.UnequalEffects.Code,
		warning.SyncedReads.Code, warning.NativeLock.Code,
	}
)

// newHistoryChart keeps only the workload's caveats that apply to its history.
func newHistoryChart(l *comparison.Workload, axis *timeseries.Axis, severalStores bool) *historyChart {
	kept := *l
	kept.Caveats = slices.DeleteFunc(slices.Clone(l.Caveats), func(c comparison.Caveat) bool {
		return slices.Contains(ofPooledRuns, c.Code) || !severalStores && slices.Contains(ofUnequalStores, c.Code)
	})
	b := &historyChart{Figure: figure("", "", l), load: &kept, axis: axis}
	b.XLabel = axis.Label()
	return b
}

// entry returns the index of a series in the legend, and adds it if it is new.
func (b *historyChart) entry(s chart.Series) int {
	i := slices.IndexFunc(b.Series, func(other chart.Series) bool { return slices.Equal(other.Words, s.Words) })
	if i < 0 {
		b.Series = append(b.Series, s)
		return len(b.Series) - 1
	}
	return i
}

// panel returns a panel without marks, and the values of some tracks at some places of the axis.
func (b *historyChart) panel(tracks []*timeseries.Track, places []int, unit metric.Unit) (chart.Panel, chart.Lines, chart.Levels) {
	var lines chart.Lines
	for range b.Series {
		lines.Estimates = append(lines.Estimates, make([]stats.Estimate, len(places)))
		lines.Unjudged = append(lines.Unjudged, make([]bool, len(places)))
		lines.Flags = append(lines.Flags, make([]bool, len(places)))
	}
	position := func(place int) int {
		j, _ := slices.BinarySearch(places, place)
		return min(j, len(places)-1)
	}
	levels := make(chart.Levels, len(b.Series))
	for _, t := range tracks {
		i := b.entry(t.Series)
		for place, p := range t.Points {
			j := position(place)
			lines.Estimates[i][j] = p.Estimate
			lines.Unjudged[i][j] = p.Doubtful
			lines.Flags[i][j] = p.Incomplete
			b.hollow = b.hollow || p.Doubtful || p.Incomplete
		}
		for _, level := range t.Levels {
			level.From, level.To = position(level.From), position(level.To)
			levels[i] = append(levels[i], level)
			b.levels = b.levels || level.From != level.To
			b.rings = b.rings || level.Worse
		}
	}
	return chart.Panel{X: b.axis.Restricted(places), Y: scaleFor(unit, lines.Estimates)}, lines, levels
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

// eventsOf returns the events of some tracks, and the notes of their experiments.
func (b *historyChart) eventsOf(tracks []*timeseries.Track) (events []timeseries.Event) {
	first := map[int64]int{}
	for _, t := range tracks {
		events = append(events, t.Events...)
		for place, p := range t.Points {
			earlier, seen := first[p.Experiment]
			if b.load.Details.Notes[p.Experiment] != "" && (!seen || place < earlier) {
				first[p.Experiment] = place
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(first)) {
		e := timeseries.EventOfNote(first[id], b.load.Details.Notes[id])
		events = append(events, e)
		b.Caption = appendOnce(b.Caption, b.axis.Places[e.Place].Name+": "+e.Text)
	}
	return events
}

// marker is the events at one place.
type marker struct {
	place, rank int
	events      []timeseries.Event
}

// markers returns the most important places of some events in time order, and notches for the others.
// Routine events are marked only if they coincide with a change.
func (b *historyChart) markers(events []timeseries.Event, most int) (marked []marker, notches chart.Notches) {
	byPlace := map[int]marker{}
	for _, e := range events {
		m, seen := byPlace[e.Place]
		if !seen || e.Rank < m.rank {
			m.rank = e.Rank
		}
		byPlace[e.Place] = marker{e.Place, m.rank, append(m.events, e)}
	}
	// Of equally important events, the newest are labelled.
	ranked := slices.SortedFunc(maps.Values(byPlace), func(a, b marker) int { return cmp.Or(cmp.Compare(a.rank, b.rank), b.place-a.place) })
	unlabelled := timeseries.RankRoutine
	if len(ranked) > most && ranked[most].rank < timeseries.RankRoutine { // an arbitrary few would look important
		unlabelled = timeseries.RankRare
	}
	for i, m := range ranked {
		if i < most && m.rank < unlabelled {
			marked = append(marked, m)
			continue
		}
		notches = append(notches, b.axis.X(m.place))
		for _, e := range m.events {
			b.notched = appendOnce(b.notched, strings.ReplaceAll(selection.Short(e.Key), "-", " "))
		}
	}
	slices.SortFunc(marked, func(a, b marker) int { return a.place - b.place })
	slices.Sort(notches)
	return marked, notches
}

// names words the rare events of a marker or, if there are none, its routine events. It never omits a note.
func (m marker) names(most int, word func(timeseries.Event) string) []string {
	rare := slices.ContainsFunc(m.events, func(e timeseries.Event) bool { return !e.Routine && e.Key != timeseries.NoteKey && word(e) != "" })
	var texts, notes []string
	for _, e := range m.events {
		if e.Key == timeseries.NoteKey {
			notes = append(notes, word(e))
		} else if e.Routine != rare && word(e) != "" {
			texts = appendOnce(texts, word(e))
		}
	}
	if len(texts) > most {
		texts = append(texts[:most], "and more")
	}
	return append(texts, notes...)
}

// mostLabelled is the number of events that are named above a panel.
const mostLabelled = 4

// labelledRules returns the marks of some events, for a panel that names them itself.
func (b *historyChart) labelledRules(events []timeseries.Event) (rules chart.Rules, notches chart.Notches) {
	const mostNames = 3
	marked, notches := b.markers(events, mostLabelled)
	for _, m := range marked {
		names := m.names(mostNames, func(e timeseries.Event) string { return e.Label })
		rules.X = append(rules.X, chart.Rule{At: b.axis.X(m.place), Label: strings.Join(names, ", ")})
	}
	return rules, notches
}

// explainMarks adds the workload's caveats, and notes on the marks that were drawn.
func (b *historyChart) explainMarks(first ...string) {
	Kind{}.footerOf(&b.Figure, b.load, describesValues)
	b.Notes = slices.Concat(first, []string{
		phrase.If(b.hollow, "A hollow point is invalid or incomplete."),
		phrase.If(b.Intervals(), "Whiskers or bands are confidence intervals."),
		phrase.If(b.levels, "Dotted lines are levels"+phrase.If(b.rings, ", and a ring marks a regression")+"."),
		phrase.If(len(b.notched) > 0, "Ticks at the top mark another "+strings.Join(b.notched, " or ")+"."),
	})
}

// statePoints says what a point of the chart is.
func (b *historyChart) statePoints() string {
	if b.Single() {
		return "Each point is one run."
	}
	return "Each point is " + b.axis.Meaning(average.KindsOf(b.Estimates()...)) + "."
}

// stateOtherSetups counts the setups that changed, but are not drawn.
func stateOtherSetups(n int) string {
	if n <= 0 {
		return ""
	}
	return "Results also changed in " + trend.CountSetups(n, "other") + "."
}
