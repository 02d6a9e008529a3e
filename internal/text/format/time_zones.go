package format

import "time"

// This file words time zones and ages. Dates for people are in local time, because selections are.

// DayLayout formats a date in a sentence. Selections accept it.
const DayLayout = "2 Jan 2006"

// IsDate reports whether a time is exactly midnight in UTC, which is how a date without a time is archived.
func IsDate(t time.Time) bool { return t.Equal(t.Truncate(24 * time.Hour)) }

// LocalTime returns a time in the zone in which it is printed and selected. That is the local zone, except that
// a date without a time stays in UTC where it would otherwise become the day before.
func LocalTime(t time.Time) time.Time {
	if IsDate(t) && t.Local().Day() != t.UTC().Day() {
		return t.UTC()
	}
	return t.Local()
}

// Zone names the zone of [LocalTime] at a time, as "UTC" or "UTC+09:00". Unlike an abbreviation such as
// CST, an offset is unambiguous, so a selection can take it.
func Zone(t time.Time) string {
	offset := LocalTime(t).Format("-07:00")
	if offset == "+00:00" {
		return "UTC"
	}
	return "UTC" + offset
}

// Zones is like [Zone], for a period in which daylight saving time may begin or end.
func Zones(from, until time.Time) string {
	if Zone(from) == Zone(until) {
		return Zone(from)
	}
	return Zone(from) + " to " + Zone(until)
}
