package kinds

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/timeseries"
)

// drawSeries draws the series of the workload l that changed.
func drawSeries(l *comparison.Workload, h *comparison.History, o Options) (chart.Figure, error) {
	v, err := historyViewOf(l, h, o)
	if err != nil {
		return chart.Figure{}, err
	}
	b := newHistoryChart(l, v.axis, severalStores(v.shown))
	b.Series = v.legend
	for _, subject := range v.subjects {
		row := v.row(b, subject)
		chart.Match(row)
		b.Panels = append(b.Panels, row...)
	}
	switch n := len(v.panels); {
	case n == 4 || len(b.Panels) == 4 && n < 3:
		b.Columns = 2
	case n > 1:
		b.Columns = min(n, 3)
	}
	claims, details := v.finding()
	b.Title = slideTitle(l, append(claims, historyQuestion)...)
	if b.Title == historyQuestion {
		details = joinSentences(append(claims, details)...)
	}
	if len(v.subjects) == 1 && len(b.Panels) > 2 { // narrow panels have no room to repeat it
		details = joinSentences(details, "every panel shows "+b.Panels[0].YLabel)
		for i := range b.Panels {
			b.Panels[i].YLabel = ""
		}
	}
	noHistory, advice := stateNoHistory(l, v.series)
	b.Subtitle = joinSentences(details, noHistory, advice, v.countSeries(), phrase.If(o.Brief, stateOtherSetups(v.hiddenChanges())))
	b.Missing = append(v.omissions(), historyDoubts(h, v.empty)...)
	for _, c := range v.changes {
		b.Caption = append(b.Caption, c.Sentence)
	}
	b.explainMarks(b.statePoints())
	describe(&b.Figure, b.load, nil)
	return b.Figure, nil
}

// row returns the panels of one subject that have a value.
func (v *historyView) row(b *historyChart, subject *comparison.HistoryLine) (row []chart.Panel) {
	for _, title := range v.panels {
		pooled := make([][]*comparison.HistoryLine, len(v.legend))
		for _, s := range v.shown {
			i := slices.IndexFunc(s.Lines, func(l *comparison.HistoryLine) bool { return sameSubject(l, subject) })
			if i >= 0 && v.slots[s].panel == title {
				pooled[v.entry(s)] = append(pooled[v.entry(s)], s.Lines[i])
			}
		}
		var tracks []*timeseries.Track
		for i, lines := range pooled {
			tracks = append(tracks, timeseries.OfLines(v.axis, v.legend[i], slices.Concat(v.changes, v.Changes), lines...))
		}
		p, lines, levels := b.panel(tracks, timeseries.PlacesOf(tracks), metric.Unit(subject.Metric.Unit))
		if !anyOf(lines.Estimates) {
			continue
		}
		rules, notches := b.labelledRules(b.eventsOf(tracks))
		p.Title = title
		p.Set = subject.Subject()
		p.YLabel = subject.Part.Name + ", " + label(b.load, figureNamed(subject))
		p.Marks = []chart.Mark{levels, chart.Trends{Estimates: lines.Estimates}, rules, notches}
		addTargets(&p, b.load, figureNamed(subject), subject.Part)
		row = append(row, p)
	}
	return row
}

// hiddenChanges counts the setups that changed, but are not shown.
func (v *historyView) hiddenChanges() int {
	setups := map[overtime.Setup]bool{}
	for s := range v.changed {
		setups[v.identities[s].Setup] = true
	}
	for _, s := range v.shown {
		delete(setups, v.identities[s].Setup)
	}
	return len(setups)
}

// omissions names the results that the chart does not show.
func (v *historyView) omissions() (lines []string) {
	if len(v.changes) > 1 {
		lines = append(lines, "the title is the most important of "+format.Count(len(v.changes), "change"))
	}
	if len(v.unshown) > 0 {
		lines = append(lines, "also changed: "+listFew(v.unshown))
	}
	if omitted := v.omittedParts(); len(omitted) > 0 {
		lines = append(lines, "not shown: "+listFew(omitted))
	}
	return lines
}

// finding returns some wordings of the title, and a sentence with its details.
func (v *historyView) finding() (claims []string, details string) {
	switch {
	case len(v.Changes) == 0 && !v.searched():
		return nil, "There are too few results to find a change."
	case len(v.Changes) == 0:
		return nil, v.Headline + "."
	case len(v.changes) == 0: // only other metrics have changed
		return nil, "No change is listed for " + topicOf(v.metrics) + "."
	}
	c := v.changes[0]
	e := v.effects(c)[0]
	unit := metric.Unit(e.Unit)
	cause := strings.ReplaceAll(c.Cause, "…)", ")") // on a slide, an ellipsis would look like a cut text
	when := " on " + v.Date(c.Time) + ", "
	switch {
	case e.Drift != 0:
		when = " after " + v.Date(c.Time) + ", "
	case len(c.Events) == 0:
		when = " on " + v.Date(c.Time) + "; "
	}
	details = "The level went from " + unit.Format(e.Before) + " to " + unit.Format(e.After)
	details += phrase.If(len(v.series) > 1, " ("+e.Series[0]+")") + when + cause + "."
	for _, note := range c.Notes {
		details += " " + asSentence(note)
	}
	line := e.Typical.Line
	verb := " rose "
	if e.After < e.Before {
		verb = " fell "
	}
	movement := line.Subject() + verb + phrase.If(e.Effect != nil, "by ") + strings.TrimLeft(e.Typical.Label(), "+-")
	ofOthers := func(s *comparison.HistoryShift) bool { return s.Line.Series.Store != line.Series.Store }
	switch {
	case c.Conditions:
		return []string{"Under new conditions, the " + movement}, details
	case slices.ContainsFunc(e.Shifts, ofOthers):
		return []string{"The " + movement}, details
	}
	return []string{storename.Label(line.Series.Store) + "'s " + movement}, details
}

// searched reports whether any series has enough results to search for changes.
func (v *historyView) searched() bool {
	return slices.ContainsFunc(v.Series, func(s *comparison.HistorySeries) bool {
		return slices.ContainsFunc(s.Lines, func(l *comparison.HistoryLine) bool { return l.Searched })
	})
}

// countSeries says how many series did not change, or are not shown.
func (v *historyView) countSeries() string {
	unchanged, unsearched := 0, 0
	for _, s := range v.series {
		switch {
		case v.changed[s]:
		case slices.ContainsFunc(s.Lines, func(l *comparison.HistoryLine) bool { return l.Searched && v.wants(l.Metric) }):
			unchanged++
		default:
			unsearched++
		}
	}
	var counts []string
	if len(v.changes) > 0 && unchanged > 0 {
		counts = append(counts, fmt.Sprintf("in all, %s of %s series did not change", format.Integer(unchanged), format.Integer(len(v.series))))
		if v.single {
			counts[0] += " then"
		}
	}
	if len(v.changes) > 0 && unsearched > 0 {
		counts = append(counts, format.Integer(unsearched)+" series had too few results to tell")
	}
	switch hidden := len(v.series) - len(v.shown); {
	case hidden == 0:
	case len(v.shown) == len(v.changed) && !slices.ContainsFunc(v.shown, func(s *comparison.HistorySeries) bool { return !v.changed[s] }):
		counts = append(counts, "they are not drawn")
	default:
		counts = append(counts, fmt.Sprintf("the chart shows %d of %s series", len(v.shown), format.Integer(len(v.series))))
	}
	return asSentence(strings.Join(counts, "; "))
}

// omittedParts names the operations of the shown series that have no panel, unless a change or a metric was chosen.
func (v *historyView) omittedParts() (names []string) {
	if v.single || len(v.metrics) > 0 {
		return nil
	}
	for _, s := range v.shown {
		for _, line := range s.Lines {
			drawn := slices.ContainsFunc(v.subjects, func(subject *comparison.HistoryLine) bool { return subject.Part == line.Part })
			if !drawn && line.Part.Op != "" && hasValue(line) && !slices.Contains(names, line.Part.Name) {
				names = append(names, line.Part.Name)
			}
		}
	}
	return names
}
