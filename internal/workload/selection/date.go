package selection

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/text/format"
)

func takesDates(key string) bool { return key == Started || key == Since || key == Until }

// dates parses a condition on the start time: a date, a timestamp or a range.
func dates(key, text string) (s span, err error) {
	from, to, ranged := strings.Cut(text, "..")
	switch {
	case key == Since && !ranged:
		to = ""
	case key == Until && !ranged:
		from, to = "", text
	case key == Started && !ranged:
		to = text
	case key == Started && (from != "" || to != ""): // a range with at least one end
	default:
		return s, fmt.Errorf("%s:%s: write a date, such as %s:2026-01-31 or %s:2026-01-31T15:04", key, text, key, key)
	}
	for _, end := range []struct {
		text string
		q    *quantity
		last bool
	}{{from, &s.from, false}, {to, &s.to, true}} {
		if end.text == "" {
			continue
		}
		p, ok := periodOf(end.text)
		if !ok {
			return s, fmt.Errorf("%s:%s: invalid date %q: want a value such as 2026-01-31, 2026-01-31T15:04 or 30d", key, text, end.text)
		}
		*end.q = p.first
		if end.last {
			*end.q = p.last
		}
	}
	return s, s.ordered(key, text)
}

// period is a year, month, day, minute, second or millisecond.
type period struct{ first, last quantity }

// dateForms lists the layouts of a date with the length of its period. They include all that benchctl prints.
var dateForms = []struct {
	layout              string
	years, months, days int
	length              time.Duration
}{
	{layout: "2006", years: 1},
	{layout: "2006-01", months: 1},
	{layout: time.DateOnly, days: 1},
	{layout: "2006-01-02T15:04", length: time.Minute},
	{layout: "2006-01-02T15:04:05", length: time.Second},
	{layout: "2006-01-02 15:04", length: time.Minute},
	{layout: time.DateTime, length: time.Second},
	{layout: format.DayLayout, days: 1},
	{layout: format.DayLayout + " 15:04", length: time.Minute},
	{layout: format.DayLayout + " 15:04:05", length: time.Second},
}

// periodOf parses a date. It is in local time, unless it is in RFC 3339 or ends in a [format.Zone].
func periodOf(text string) (period, bool) {
	if at, err := time.Parse(time.RFC3339Nano, text); err == nil {
		return period{momentOf(at), momentOf(at)}, true
	}
	text, offset, zoned := strings.Cut(text, " UTC")
	for _, form := range dateForms {
		at, err := time.ParseInLocation(form.layout+" Z07:00", text+" "+cmp.Or(offset, "Z"), time.UTC)
		if err != nil {
			continue
		}
		next := at.AddDate(form.years, form.months, form.days).Add(form.length)
		p := period{momentOf(at), momentOf(next.Add(-time.Millisecond))} // the archive's resolution is 1 ms
		p.first.wallClock = !zoned
		p.last.wallClock = !zoned
		return p, true
	}
	return period{}, false
}

// spacedDate matches a date or a range of dates with the spaces that benchctl prints. The shell has
// usually removed the quotes around it.
var spacedDate = regexp.MustCompile(`^\.*\d(?:[^\s,()]| (?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) \d{4}| \d\d:\d\d| UTC\b)*`)
