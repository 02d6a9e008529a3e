package history

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
)

// dateLayout returns the layout for the times in a period. It always has the year, so that a saved
// report or chart stays unambiguous.
func dateLayout(from, until time.Time) string {
	const fewDays = 72 * time.Hour
	switch span := until.Sub(from); {
	case span < time.Hour:
		return format.DayLayout + " 15:04:05"
	case span < fewDays:
		return format.DayLayout + " 15:04"
	}
	return format.DayLayout
}

// Date formats a time in local time, as precisely as the history's length requires.
func (h *History) Date(t time.Time) string {
	layout := dateLayout(h.From, h.Until)
	return format.LocalTime(t).Format(layout) + format.If(layout != format.DayLayout, " "+format.Zone(t))
}

// ShortDate is like [History.Date], without the zone, and without a year that all results share.
func (h *History) ShortDate(t time.Time) string {
	sameYear := format.LocalTime(h.From).Year() == format.LocalTime(h.Until).Year()
	return format.LocalTime(t).Format(strings.Replace(dateLayout(h.From, h.Until), format.If(sameYear, " 2006"), "", 1))
}

// when dates a step to a point. After a gap in the line's results, it gives both ends of the gap.
func (h *History) when(l *Line, at int) string {
	from, until, isGap := l.intervalBefore(at)
	if isGap {
		return "between " + h.Date(from) + " and " + h.Date(until)
	}
	return "on " + h.Date(until)
}

// TimeFrom returns the time of the first known result from a point on, or else of the last point.
func (l *Line) TimeFrom(at int) time.Time {
	for at+1 < len(l.Values) && math.IsNaN(l.Values[at]) {
		at++
	}
	return l.Series.Points[at].Time
}

// intervalBefore returns the times of the known results around a step, and whether they are unusually far apart.
func (l *Line) intervalBefore(at int) (from, until time.Time, isGap bool) {
	points := l.Series.Points
	previous := at - 1
	for previous > 0 && math.IsNaN(l.Values[previous]) {
		previous--
	}
	var intervals []time.Duration
	for i, p := range points[1:] {
		intervals = append(intervals, p.Time.Sub(points[i].Time))
	}
	slices.Sort(intervals)
	usual := max(intervals[(len(intervals)-1)/2], 24*time.Hour)
	from, until = points[previous].Time, l.TimeFrom(at)
	return from, until, until.Sub(from) > usual*3/2
}

// describe writes the sentences of a history.
func (h *History) describe() {
	for _, c := range h.Changes {
		h.describeChange(c)
	}
	var recent []*Shift
	searched, unsearched := 0, 0
	ignored := false
	for _, s := range h.Series {
		if slices.ContainsFunc(s.Lines, func(l *Line) bool { return l.Searched }) {
			searched++
		} else {
			unsearched++
			ignored = ignored || slices.ContainsFunc(s.Lines, (*Line).hasIgnored)
			h.listValues(s)
		}
		for _, l := range s.Lines {
			if l.recent != nil {
				recent = append(recent, l.recent)
			}
			if text := h.describeRecurring(l); text != "" {
				h.Recurring = append(h.Recurring, text)
			}
		}
	}
	h.Recent = effectsOf(recent)
	for _, e := range h.Recent {
		h.Unconfirmed = append(h.Unconfirmed, h.describeRecent(e))
	}
	list := h.List(nil)
	h.Headline = list.Headline
	h.Ignored = list.Ignored
	h.Violation = h.describeViolations()
	if len(h.Series) == 0 {
		h.Headline = "No selected run has a result"
	}
	if h.Small > 0 {
		h.Notes = append(h.Notes, fmt.Sprintf("not listed: %s below the margin of %s", format.Count(h.Small, "change"), percent(h.Margin)))
	}
	if searched > 0 && unsearched > 0 {
		h.Notes = append(h.Notes, fmt.Sprintf("not searched: %s with fewer than %d %s under the same conditions",
			countSeries(unsearched), stats.FewestForChanges, format.If(ignored, "valid ")+"results"))
	}
	h.noteGaps()
	h.noteConditions()
	if i := slices.IndexFunc(h.Series, func(s *Series) bool { return s.Baseline != nil }); i >= 0 {
		baseline := h.Series[i].Baseline.Name
		h.Notes = append(h.Notes,
			"a series with a baseline, such as ["+baseline+"], is searched by its ratio to it; a relative level is that ratio times the baseline's median")
	}
}

// describeViolations names the stores that violated a guarantee, and the newest such run.
func (h *History) describeViolations() string {
	if len(h.Violated) == 0 {
		return ""
	}
	stores := namesOf(h.Violated).Each(distinct(h.Violated, func(r KeyedRun) string { return r.Store }))
	newest := slices.MaxFunc(h.Violated, func(a, b KeyedRun) int { return a.StartedAt.Compare(b.StartedAt) })
	count := format.If(len(h.Violated) > 1, " in "+format.Count(len(h.Violated), "run")+", last")
	return fmt.Sprintf("%s violated a guarantee%s in run %d on %s", finding.List(stores), count, newest.ID, h.Date(newest.StartedAt))
}

// Listed reports whether a line is primary or was asked for, or its series has no primary line.
func (l *Line) Listed() bool {
	return l.Primary || l.Named || !slices.ContainsFunc(l.Series.Lines, func(other *Line) bool { return other.Primary })
}

// listValues lists the newest values of a series.
func (h *History) listValues(s *Series) {
	first := max(0, len(s.Points)-stats.FewestForChanges)
	for _, l := range s.Lines {
		if !l.Listed() || l.Segments.Known(first, len(l.Values)) == 0 {
			continue
		}
		var values []string
		for i, v := range l.Values[first:] {
			switch {
			case slices.Contains(l.ignored, first+i):
				values = append(values, "invalid")
			case math.IsNaN(v):
				values = append(values, "unknown")
			default:
				values = append(values, l.Format(v)+format.If(l.WhyInvalid(first+i) != "", " (invalid)"))
			}
		}
		period := h.period(s.Points[first].Time, s.Points[len(s.Points)-1].Time)
		h.Values = append(h.Values, fmt.Sprintf("%s in [%s], %s: %s", h.Subject(l), s.Name, period, strings.Join(values, ", ")))
	}
}

func countSeries(n int) string { return format.Integer(n) + " series" }

func percent(share float64) string { return format.Exact(100*share) + " %" }

func (h *History) describeChange(c *Change) {
	for i := range c.Effects {
		e := &c.Effects[i]
		e.copyTypical()
		s := e.Typical
		movement := s.Movement() + " (" + s.Confidence(stats.Confidence) + ")"
		if s.CrossesLoads() {
			movement = changedWithLoad
		}
		e.Text = fmt.Sprintf("%s %s, %s to %s, in %s", h.Subject(s.Line), movement, s.Line.Format(s.Before), s.Line.Format(s.After), e.seriesNames())
	}
	lead := c.Effects[0].Typical
	if i := slices.IndexFunc(c.Events, func(e Event) bool { return e.Key == endpointsKey && !e.Routine }); i > 0 && !c.Conditions {
		c.Events[0], c.Events[i] = c.Events[i], c.Events[0] // another cluster brings its own version and options
	}
	named := c.Events
	if i := slices.IndexFunc(named, func(e Event) bool { return e.Routine && !e.Breaks() }); i > 0 {
		named, c.Notes = named[:i], append(c.Notes, joinEvents(named[i:])+" too, but such a change happens in most experiments")
	}
	c.Cause = CauseOf(named)
	if lead.End > 0 {
		c.Cause = "a drift of " + lead.rate()
	}
	c.Time = lead.Line.Series.Points[lead.At].Time
	c.Sentence = h.claimsOf(c, nil)[0].Sentence
	if c.Conditions {
		note := "the conditions changed, so this says nothing about the store"
		if slices.ContainsFunc(c.Events, func(e Event) bool { return e.Kind == EventVersion }) {
			note = "the conditions changed together with the store, so their effects cannot be told apart"
		}
		c.Notes = append(c.Notes, note)
	}
	if first, last := c.window(); lead.End == 0 && lead.Line.TimeFrom(first).Before(lead.Line.TimeFrom(last)) {
		earliest := h.Date(lead.Line.TimeFrom(first))
		latest := h.Date(lead.Line.TimeFrom(last))
		c.Notes = append(c.Notes, fmt.Sprintf("the date is uncertain: the new level began between %s and %s", earliest, latest))
	}
	if c.undone() && lead.Recovers == nil && (c.Regression || lead.wentBack(h.Margin)) {
		note := "back at the earlier level since " + h.Date(lead.Line.TimeFrom(lead.Undone))
		if c.Regression {
			note = "fixed " + h.when(lead.Line, lead.Undone)
		}
		c.Notes = append(c.Notes, note)
	}
	if why := lead.invalidNote(); why != "" {
		c.Notes = append(c.Notes, why)
	}
	h.setCommand(c, lead)
}

// CauseOf writes the clause about the events of a change.
func CauseOf(events []Event) string {
	if len(events) == 0 {
		return "nothing recorded changed"
	}
	return "when " + joinEvents(events)
}

func joinEvents(events []Event) string {
	texts := make([]string, len(events))
	for i, e := range events {
		texts[i] = e.Text
	}
	return strings.Join(texts, ", and ")
}

func (h *History) describeRecent(e Effect) string {
	s := e.Typical
	text := fmt.Sprintf("%s %s (%s to %s) in the newest %s of %s, since %s", h.Subject(s.Line), s.Movement(), s.Line.Format(s.Before), s.Line.Format(s.After),
		countNewest(s.Until-s.At), e.seriesNames(), h.Date(s.Line.Series.Points[s.At].Time))
	if events := s.Line.Series.CausesIn(s.At, s.At); len(events) > 0 {
		text += ", " + CauseOf(events)
	}
	return text
}

// seriesNames names the series of an effect.
func (e Effect) seriesNames() string {
	if len(e.Series) == 1 {
		return "[" + e.Series[0] + "]"
	}
	return fmt.Sprintf("[%s] and %s more series", e.Series[0], format.Integer(len(e.Series)-1))
}

// Subject names a line's metric and part, and its workload if there are several.
func (h *History) Subject(l *Line) string {
	return l.Subject + format.If(l.Relative, " relative to the baseline") + h.workloadOf(l)
}

func (h *History) workloadOf(l *Line) string {
	if h.Series[0].Workload == h.Series[len(h.Series)-1].Workload {
		return ""
	}
	return " (" + l.Series.Workload + ")"
}

// Movement gives the direction and the size of a shift, as in "rose 60 %".
func (s *Shift) Movement() string {
	if s.After < s.Before {
		return "fell " + formatSize(s.Line.Metric.Unit, s.Effect)
	}
	return "rose " + formatSize(s.Line.Metric.Unit, s.Effect)
}

// signedSize is like [Shift.Movement], with a sign instead of the verb, as in "+60 %".
func signedSize(unit metric.Unit, effect float64, fell bool) string {
	if fell {
		return "-" + formatSize(unit, effect)
	}
	return format.If(!math.IsInf(effect, 0), "+") + formatSize(unit, effect)
}

func formatSize(unit metric.Unit, effect float64) string {
	size := math.Abs(effect)
	switch {
	case unit == metric.Fraction:
		return format.Number(100*size) + " pp"
	case math.IsInf(size, 0):
		return "from zero"
	case size < 0.095:
		return fmt.Sprintf("%.1f %%", 100*size)
	}
	return format.Share(size)
}

// Confidence formats the interval of a shift, which has the given confidence level.
func (s *Shift) Confidence(level float64) string {
	switch {
	case math.IsNaN(s.Low) && !math.IsInf(s.Effect, 0):
		return "too few results for an interval"
	case s.Line.Metric.Unit == metric.Fraction:
		return format.Confidence(level) + " CI " + format.Points(s.Low) + " to " + format.Points(s.High)
	case math.IsInf(s.Effect, 0):
		return "no relative interval"
	}
	return format.Confidence(level) + " CI " + format.Change(s.Low) + " to " + format.Change(s.High)
}

// Format writes a value with its unit.
func (l *Line) Format(value float64) string {
	unit := l.Metric.Unit
	return unit.Format(value) + format.If(unit == metric.PerSecond, "/s")
}

// invalidNote returns a caveat if most results next to the shift, on either side, are invalid.
func (s *Shift) invalidNote() string {
	for _, side := range []struct{ from, until int }{{s.At, min(s.Until, s.At+FewestInLevel)}, {max(s.From, s.At-FewestInLevel), s.At}} {
		count, why := 0, ""
		for at := side.from; at < side.until; at++ {
			if reason := s.Line.WhyInvalid(at); reason != "" && s.Line.ignored == nil {
				count, why = count+1, reason
			}
		}
		if 2*count >= side.until-side.from {
			return "for reference only, because results next to the change are invalid: " + why
		}
	}
	return ""
}

// noteGaps notes the runs without a result, and the lines whose newest value is missing. A series
// must not look unchanged because it became too slow to estimate a percentile.
func (h *History) noteGaps() {
	if h.Omitted > 0 {
		h.Notes = append(h.Notes, "omitted: "+format.Count(h.Omitted, "run")+" that failed, lost a node or did not finish")
	}
	var unknown []string
	for _, l := range h.lines() {
		last := len(l.Values) - 1
		if math.IsNaN(l.Values[last]) && l.Current && l.Segments.Known(0, last) > 0 && !slices.Contains(l.ignored, last) {
			unknown = append(unknown, fmt.Sprintf("%s in [%s]", h.Subject(l), l.Series.Label))
		}
	}
	if len(unknown) > 0 {
		h.Notes = append(h.Notes, "unknown in the newest result: "+format.JoinFew(unknown, "; "))
	}
}

// noteConditions marks the changes of machine and workload that no listed change names, and the
// keys that separate series instead of being events.
func (h *History) noteConditions() {
	seen := map[string]bool{}
	for _, c := range h.Changes {
		for _, e := range c.Events {
			seen[e.Text] = true
		}
	}
	var marks, keys []string
	for _, s := range h.Series {
		keys = append(keys, s.Concurrent...)
		for _, e := range s.Events {
			if e.Breaks() && !seen[e.Text] {
				seen[e.Text], marks = true, append(marks, h.Date(s.Points[e.At].Time)+": "+e.Text)
			}
			if e.Key == endpointsKey && !e.Routine && !seen[e.Text] {
				seen[e.Text] = true
				h.Notes = append(h.Notes, "on "+h.Date(s.Points[e.At].Time)+", "+e.Text)
			}
		}
	}
	if len(marks) > 0 {
		h.Notes = append(h.Notes, "the search starts again at "+format.JoinFew(marks, "; "))
	}
	keys = slices.Compact(slices.Sorted(slices.Values(keys)))
	keys = slices.DeleteFunc(keys, func(key string) bool { return key == dimension.SharingKey }) // the comparison suite always has both
	if len(keys) > 0 {
		h.Notes = append(h.Notes, "measured side by side, and therefore separate series: the values of "+strings.Join(keys, ", "))
	}
}

// describeRecurring describes the bad results among the newest of a line, if they keep coming back.
// The search for levels disregards them as outliers.
func (h *History) describeRecurring(l *Line) string {
	const (
		fewestEpisodes = 3
		minExcess      = 0.2
		deviations     = 8
	)
	if l.Metric.Better == "" || l.Fixed {
		return ""
	}
	from, until := l.around(len(l.Values))
	var points []int
	var scores []float64
	for at := max(from, until-longestReference); at < until; at++ {
		score := logarithm(l.Values[at])
		if l.Metric.Better == metric.Higher {
			score = -score
		}
		if !math.IsNaN(score) && !l.driftsAt(at) {
			points = append(points, at)
			scores = append(scores, score)
		}
	}
	n := len(scores)
	if n < lasting {
		return ""
	}
	// The better half gives the level and the noise, because half of the results may be bad.
	sorted := slices.Sorted(slices.Values(scores))
	usual := sorted[n*2/5]
	limit := usual + max(minExcess, deviations*(usual-sorted[n/10]))
	var good, bad []float64
	episodes := 0
	last := -2
	for i, score := range scores {
		if score <= limit {
			good = append(good, l.Values[points[i]])
			continue
		}
		if last < i-1 {
			episodes++
		}
		bad = append(bad, l.Values[points[i]])
		last = i
	}
	if episodes < fewestEpisodes || n-last > lasting || l.Metric.Unit == metric.Fraction && math.Abs(median(bad)-median(good)) < l.Metric.AbsoluteMargin {
		return ""
	}
	return fmt.Sprintf("%s was about %s instead of %s in %d of the newest %d results of [%s], last on %s", h.Subject(l),
		l.Format(median(bad)), l.Format(median(good)), len(bad), n, l.Series.Label, h.Date(l.Series.Points[points[last]].Time))
}
