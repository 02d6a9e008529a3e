package history

import (
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/format"
)

// DescribeStanding returns the predicate of a sentence about a line, such as "is 3.4× its level of
// 1 to 30 Jan 2026 (10 ms to 34 ms)". The points are those that were replayed.
func (h *History) DescribeStanding(l *Line, s Standing, points []int) string {
	all := l.Series.Points
	text := "is " + h.compareLevels(l, s)
	if s.Alarm == NoAlarm {
		return text + " in the newest " + countNewest(s.Newest.Results)
	}
	results, since := len(points)-slices.Index(points, s.Since), h.Date(all[s.Since].Time)
	if s.Alarm == Recurring {
		return fmt.Sprintf("%s in %d of the %d results since %s: the bad results recur", text, s.Bad, results, since)
	}
	badOf := format.If(s.Bad < results, format.Integer(s.Bad)+" of ")
	text += fmt.Sprintf(", and beyond the threshold in %s%s since %s", badOf, format.Count(results, "result"), since)
	return text + "; " + h.causeSince(l, s.Since)
}

// DescribeCarried is like DescribeStanding, for an alarm from before a change of the conditions.
func (h *History) DescribeCarried(l *Line, c *Carried) string {
	all := l.Series.Points
	return fmt.Sprintf("was %s on %s", h.compareLevels(l, c.Standing), h.period(all[c.Newest.First].Time, all[c.Newest.Last].Time))
}

// DescribeUnreversed is like DescribeStanding, for the result of [Line.Unreversed].
func (h *History) DescribeUnreversed(s *Shift) string {
	levels := Standing{Reference: Level{First: s.From, Last: max(s.From, s.At-1), Value: s.Before}, Newest: Level{Value: s.After}}
	text := fmt.Sprintf("has been %s since %s", h.compareLevels(s.Line, levels), h.Date(s.Line.Series.Points[max(s.At, s.End)].Time))
	if results := s.Line.Segments.Known(s.From, s.At); results < lasting {
		text += fmt.Sprintf(", but that level had only %d of the %d results that a reference needs", results, lasting)
	}
	return text
}

func (h *History) compareLevels(l *Line, s Standing) string {
	before, after := s.Reference.Value, s.Newest.Value
	size := "above"
	switch {
	case l.Metric.Unit == metric.Fraction:
		size = formatSize(metric.Fraction, after-before) + " " + direction(before, after)
	case before <= 0:
	case after >= 2*before:
		size = fmt.Sprintf("%.1f×", after/before)
	default:
		size = formatSize(l.Metric.Unit, after/before-1) + " " + direction(before, after)
	}
	all := l.Series.Points
	return fmt.Sprintf("%s its %slevel of %s (%s to %s)", size, format.If(s.Accepted, "accepted "),
		h.period(all[s.Reference.First].Time, all[s.Reference.Last].Time), l.Format(before), l.Format(after))
}

// causeSince names the cause of the results that are bad from a point on.
func (h *History) causeSince(l *Line, at int) string {
	for _, s := range l.Shifts {
		if s.End > 0 && s.At <= at && at < s.Until {
			return "it drifted by " + s.rate()
		}
		if s.At == at && s.Change != nil && s.Change.Effects[0].Typical.Line.Series == l.Series {
			return s.Change.Cause
		}
	}
	return CauseOf(l.Series.CausesIn(at, at))
}

func direction(before, after float64) string {
	if after < before {
		return "below"
	}
	return "above"
}

func countNewest(n int) string {
	if n == 1 {
		return "result"
	}
	return format.Count(n, "result")
}

// period formats two times, and names a month that they share only once.
func (h *History) period(from, until time.Time) string {
	from, until = format.LocalTime(from), format.LocalTime(until)
	switch {
	case h.Date(from) == h.Date(until):
		return h.Date(from)
	case dateLayout(h.From, h.Until) != format.DayLayout || from.Year() != until.Year():
		return h.Date(from) + " to " + h.Date(until)
	case from.Month() == until.Month():
		return from.Format("2") + " to " + h.Date(until)
	}
	return from.Format("2 Jan") + " to " + h.Date(until)
}
