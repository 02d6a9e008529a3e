package history

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// List is the list of changes, as far as it concerns some lines.
type List struct {
	Lines    []*Line
	Entries  []Entry
	Lead     Claim // the claim of the headline, if there is an entry
	Title    string
	Detail   string // the rest of the headline
	Headline string // without a full stop
	Period   string // such as "52 results from 5 Jan to 28 Dec 2026"
	Outliers []*Shift
	Unusual  string // describes the outliers
	Ignored  string // describes the invalid results
	// Ends compares the first and the last comparable result of the main lines. It is set only if there is no entry.
	Ends []*Shift
}

// Entry is a change with its number in the whole list, from 1.
type Entry struct {
	*Change
	Number int
	Claims []Claim // the most important first
}

// List words the changes of the lines that meet a condition, or of all lines if it is nil. It searches nothing.
func (h *History) List(keep func(*Line) bool) *List {
	omits := func(l *Line) bool { return keep != nil && !keep(l) }
	list := &List{Lines: slices.DeleteFunc(h.lines(), omits)}
	for i, c := range h.Changes {
		claims := h.claimsOf(c, keep)
		if claims != nil {
			list.Entries = append(list.Entries, Entry{c, i + 1, claims})
		}
	}
	for _, l := range list.Lines {
		list.Outliers = append(list.Outliers, l.outliers...)
	}
	list.Ignored = h.describeIgnored(list.Lines)
	list.Title = "Too few " + format.If(list.Ignored != "", "valid ") + "results to find a change"
	list.Headline = list.Title
	results, dates := h.countResults(list.Lines)
	if results == "" {
		return list
	}
	list.Unusual = h.describeOutliers(list.Outliers)
	list.Period = results + dates
	if list.Entries != nil {
		list.Lead = list.Entries[0].Claims[0].Headline()
		list.Title = list.Lead.Title
		list.Detail = list.Lead.Detail
		list.Headline = list.Lead.Sentence
		return list
	}
	list.Ends = endsOf(list.Lines)
	if list.Ends == nil {
		return list
	}
	list.Title = "No clear change" + format.If(h.Small > 0, " of "+percent(h.Margin)+" or more") + " in " + results
	list.Detail = h.describeEnds(list.Ends)
	wasTested := func(s *Shift) bool { return s.Line.Searched || s.Line.lastTested >= s.End }
	if !slices.ContainsFunc(list.Ends, wasTested) {
		list.Title = "Changes are " + finding.NotJudgedWord + " in " + results
		list.Detail += ". A test needs more valid runs under the same conditions"
	}
	list.Headline = list.Title + "," + dates + ". " + list.Detail
	return list
}

// Only narrows the list to the change with a number, and reports whether it has one. The headline is then about that
// change alone, and not about the total of which it is a step.
func (l *List) Only(number int) bool {
	i := slices.IndexFunc(l.Entries, func(e Entry) bool { return e.Number == number })
	if i < 0 {
		return false
	}
	l.Entries = l.Entries[i : i+1]
	l.Entries[0].Claims[0].Total = nil
	l.Lead = l.Entries[0].Claims[0]
	l.Title = l.Lead.Title
	l.Detail = l.Lead.Detail
	l.Headline = l.Lead.Sentence
	return true
}

// countResults words the results that the search saw, as "30 valid results" and " from 1 to 30 Mar 2026". Both are empty
// if no line has a history. Invalid results make the count a range, or limit it to the sides that can be compared.
func (h *History) countResults(lines []*Line) (results, dates string) {
	anyListed := slices.ContainsFunc(lines, (*Line).Listed)
	lines = moreslices.Filter(lines, func(l *Line) bool { return len(l.Values) >= 2 && (!anyListed || l.Listed()) })
	var times []time.Time
	var compared []*Line
	maxKnown := 0
	fewest := math.MaxInt
	for _, l := range lines {
		known := 0
		for at, v := range l.Measured {
			if !math.IsNaN(v) {
				known++
				times = append(times, l.Series.Points[at].Time)
			}
		}
		maxKnown = max(maxKnown, known)
		if known > 1 {
			compared = append(compared, l)
		}
		if known > 1 && l.hasIgnored() {
			fewest = min(fewest, known)
		}
	}
	if maxKnown == 0 {
		return "", ""
	}
	dates = " from " + h.period(slices.MinFunc(times, time.Time.Compare), slices.MaxFunc(times, time.Time.Compare))
	if !slices.ContainsFunc(lines, (*Line).hasIgnored) {
		return format.Count(maxKnown, "result"), dates
	}
	side := func(l *Line) string { return l.Series.Side }
	sides := distinct(compared, side)
	results = format.If(fewest < maxKnown, format.Integer(fewest)+" to ") + format.Count(maxKnown, "valid result")
	return results + format.If(len(sides) > 0 && len(sides) < len(distinct(lines, side)), " of "+finding.List(sides)), dates
}

// endsOf returns the differences in each series' main metric, and in those that the user named.
func endsOf(lines []*Line) (ends []*Shift) {
	anyListed := slices.ContainsFunc(lines, (*Line).Listed)
	lines = moreslices.Filter(lines, func(l *Line) bool {
		first, last := l.ends()
		return first != last && (!anyListed || l.Listed())
	})
	main := map[*Series]*Line{}
	for _, l := range lines {
		if main[l.Series] == nil || l.relevance() > main[l.Series].relevance() {
			main[l.Series] = l
		}
	}
	for _, l := range lines {
		if l.Named || l.Metric.Name == main[l.Series].Metric.Name {
			first, last := l.ends()
			s := &Shift{Line: l, From: first, At: first + 1, End: last, Until: last + 1}
			s.setLevels(l.Measured[first], l.Measured[last])
			ends = append(ends, s)
		}
	}
	return ends
}

// relevance says how well a line stands for its series. A fixed rate predetermines the throughput.
func (l *Line) relevance() int {
	switch {
	case l.Paced:
		return 0
	case l.Main:
		return 2
	}
	return 1
}

// ends returns the first and the last known point under the newest load that has two. Without such a load, they are equal.
func (l *Line) ends() (first, last int) {
	var known []int
	for at, v := range slices.Backward(l.Measured) {
		if !math.IsNaN(v) {
			known = append(known, at)
		}
		if at > 0 && !slices.ContainsFunc(l.Series.eventsIn(at, at), Event.changesLoad) {
			continue
		}
		if len(known) > 1 {
			return known[len(known)-1], known[0]
		}
		known = nil
	}
	return 0, 0
}

func (h *History) describeEnds(ends []*Shift) string {
	var ranges []string
	var events []Event
	noun := func(s *Shift) string { return metric.Of(s.Line.Metric.Name).Phrasing().Noun }
	for _, name := range distinct(ends, noun) {
		ranges = append(ranges, formatRange(moreslices.Filter(ends, func(s *Shift) bool { return noun(s) == name }))+" in "+name)
	}
	alike := len(SidesOf(ends)) > 1
	invalid := false
	ignored := false
	changedBefore := false
	changedAfter := false
	for _, s := range ends {
		alike = alike && s.Exceeds(h.Margin) && s.resembles(ends[0])
		invalid = invalid || s.Line.WhyInvalid(s.From)+s.Line.WhyInvalid(s.End) != ""
		ignored = ignored || s.Line.hasIgnored()
		changedBefore = changedBefore || slices.ContainsFunc(s.Line.Series.eventsIn(0, s.From), Event.changesLoad)
		changedAfter = changedAfter || slices.ContainsFunc(s.Line.Series.eventsIn(s.Until, len(s.Line.Measured)), Event.changesLoad)
		between := slices.Clone(s.Line.Series.eventsIn(s.At, s.End))
		events = append(events, slices.DeleteFunc(between, func(e Event) bool { return e.Routine || e.Kind == EventPlugin })...)
	}
	subject := "The newest" + format.If(ignored, " valid ones")
	switch {
	case changedAfter:
		subject = "Before the conditions changed, the last" + format.If(ignored, " valid ones")
	case changedBefore:
		subject = "Since the conditions changed, the newest" + format.If(ignored, " valid ones")
	}
	return subject + " differ from the first by " + finding.List(ranges) + format.If(alike, ", in all stores alike, "+mayBeTheMachine) +
		format.If(invalid, ", but some of them are invalid") + format.If(len(events) > 0, ". In between, "+nameEvents(events))
}

// nameEvents lists the first few events. It omits routine events that follow a rare one, and those that follow from another.
func nameEvents(events []Event) string {
	const maxEvents = 2
	valuesOf := func(key string) []string {
		if i := slices.IndexFunc(events, func(e Event) bool { return e.Key == key }); i >= 0 {
			return []string{events[i].From, events[i].To}
		}
		return nil
	}
	var texts []string
	for _, e := range events {
		isMinor := e.Routine && !e.Breaks() && !events[0].Routine
		if !isMinor && !isImplied(e.Key, valuesOf) && !slices.Contains(texts, e.Text) {
			texts = append(texts, e.Text)
		}
	}
	if len(texts) > maxEvents {
		texts = append(texts[:maxEvents], "more changed")
	}
	return finding.List(texts)
}

// describeOutliers counts the unusual results, and describes the largest.
func (h *History) describeOutliers(all []*Shift) string {
	if len(all) == 0 {
		return ""
	}
	date := func(s *Shift) string { return h.Date(s.Line.Series.Points[s.At].Time) }
	worst := date(slices.MaxFunc(all, func(a, b *Shift) int { return cmp.Compare(a.size(), b.size()) }))
	e := throughputFirst(effectsOf(moreslices.Filter(all, func(s *Shift) bool { return date(s) == worst })))[0]
	count := "One unusual result"
	if n := len(distinct(all, date)); n > 1 {
		count = "The largest of " + format.Count(n, "unusual result")
	}
	s := e.Typical
	return fmt.Sprintf("%s: on %s, %s lay %s %s the usual level%s", count, worst, h.subjectOf(e),
		formatSize(s.Line.Metric.Unit, s.Effect), direction(s.Before, s.After), h.scopeOf(e))
}
