package input

import (
	"errors"
	"regexp"
	"strings"
	"time"
)

var (
	// timeOfDay matches a time with its optional AM or PM and zone. It skips
	// the zone name that Go prints after the offset.
	timeOfDay = regexp.MustCompile(`(?:T|,? )(\d\d?:\d\d)(:\d\d(?:[.,]\d+)?)? ?([AP]M)? ?` +
		`(?:(?:UTC|GMT)?([+-]\d\d)(?::?(\d\d))?(?: [A-Z]{3,5}\b)?|(Z|UTC|GMT))?`)

	dayLayouts = []string{
		"2006-1-2", "2006/1/2", "2006.1.2", "20060102", "2.1.2006",
		"2 Jan 2006", "2 January 2006", "2-Jan-2006", "Jan 2 2006", "January 2 2006",
		"Mon 2 Jan 2006", "Mon Jan 2 2006", "Monday 2 January 2006", "Monday January 2 2006",
	}

	errDate = errors.New("is not a recognized date: write it like 2026-03-04 or 2026-03-04T10:00:00+01:00")
)

// Date parses a date with an optional time and zone, in the spellings of RFC 3339,
// spreadsheets and common tools. It uses UTC if there is no zone, and sets assumedUTC if
// the text has a time but no zone. The error's message has no subject, because the caller
// puts the quoted text in front of it.
func Date(text string) (t time.Time, assumedUTC bool, err error) {
	if t, err := time.Parse(time.RFC3339Nano, text); err == nil {
		return t, false, nil
	}
	text = strings.ToUpper(strings.Join(strings.Fields(text), " "))
	clock, zone := "0:00:00", "Z"
	layout := "2006-01-02 15:04:05Z07:00"
	if m := timeOfDay.FindStringSubmatch(text); m != nil {
		text = strings.Replace(text, m[0], " ", 1)
		clock = m[1] + m[2]
		if m[2] == "" {
			clock += ":00"
		}
		if m[3] != "" {
			clock, layout = clock+m[3], "2006-01-02 3:04:05PMZ07:00"
		}
		if m[4] != "" {
			zone = m[4] + ":" + (m[5] + "00")[:2]
		}
		assumedUTC = m[4] == "" && m[6] == ""
	}
	day, err := parseDay(strings.Join(strings.Fields(strings.ReplaceAll(text, ",", " ")), " "))
	if err != nil {
		return time.Time{}, false, err
	}
	if t, err = time.Parse(layout, day.Format(time.DateOnly)+" "+clock+zone); err != nil {
		return time.Time{}, false, errDate
	}
	return t, assumedUTC, nil
}

func parseDay(text string) (time.Time, error) {
	for _, layout := range dayLayouts {
		if day, err := time.Parse(layout, text); err == nil {
			return day, nil
		}
	}
	return time.Time{}, errDate
}
