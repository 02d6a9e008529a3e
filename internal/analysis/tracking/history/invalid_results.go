package history

import (
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// IgnoreInvalid hides the invalid results from the analysis, unless no result is valid. Call it before [History.Analyze].
// A gate does not, because it must refuse an invalid newest result instead of judging an older one.
func (h *History) IgnoreInvalid() {
	lines := slices.DeleteFunc(h.lines(), func(l *Line) bool { return len(l.Values) < 2 })
	invalid := map[*Line][]int{}
	anyValid := false
	for _, l := range lines {
		for at, v := range l.Values {
			switch {
			case math.IsNaN(v):
			case l.WhyInvalid(at) != "":
				invalid[l] = append(invalid[l], at)
			case l.Listed():
				anyValid = true
			}
		}
	}
	if !anyValid {
		return
	}
	for l, points := range invalid {
		l.ignored = points
		l.Values = slices.Clone(l.Values) // charts draw the originals
		l.Measured = slices.Clone(l.Measured)
		for _, at := range points {
			l.Values[at] = math.NaN()
			l.Measured[at] = math.NaN()
		}
	}
}

func (l *Line) hasIgnored() bool { return l.ignored != nil }

// changesByFailures reports whether a line has a listed change and keeps the results that another line of its series ignores.
// Failed requests do not invalidate the metrics that measure them.
func (l *Line) changesByFailures() bool {
	isListed := func(s *Shift) bool { return s.Change != nil }
	return !l.hasIgnored() && slices.ContainsFunc(l.Shifts, isListed) && slices.ContainsFunc(l.Series.Lines, func(other *Line) bool {
		return other.hasIgnored() && other.Part == l.Part
	})
}

// describeIgnored counts the ignored results of some lines, and gives the reason for the newest.
func (h *History) describeIgnored(lines []*Line) string {
	subject := "The findings" + format.If(slices.ContainsFunc(lines, (*Line).changesByFailures), " on speed")
	lines = moreslices.Filter(lines, func(l *Line) bool { return l.ignored != nil })
	var times []time.Time
	var newest time.Time
	why := ""
	maxIgnored := 0
	for _, l := range lines {
		last := l.ignored[len(l.ignored)-1]
		times = append(times, l.Series.Points[l.ignored[0]].Time, l.Series.Points[last].Time)
		maxIgnored = max(maxIgnored, len(l.ignored))
		if l.Series.Points[last].Time.After(newest) {
			newest = l.Series.Points[last].Time
			why = l.WhyInvalid(last)
		}
	}
	if maxIgnored == 0 {
		return ""
	}
	first := slices.MinFunc(times, time.Time.Compare)
	sides := distinct(lines, func(l *Line) string { return l.Series.Side })
	count := format.Count(maxIgnored, "invalid result")
	for _, l := range lines {
		if !slices.Equal(l.ignored, lines[0].ignored) || len(l.Values) != len(lines[0].Values) {
			count = "invalid results" // their number differs between the series
		}
	}
	preposition := " from "
	if h.Date(first) == h.Date(newest) {
		preposition = " on "
	}
	return subject + " ignore " + count + " of " + finding.List(sides) + preposition + h.period(first, newest) + ": " + why
}
