// Package calendar words time zones and ages. Dates for people are in local time, because selections are.
package calendar

import (
	"fmt"
	"time"
)

// DayLayout formats a date in a sentence. Selections accept it.
const DayLayout = "2 Jan 2006"

// Zone names the local time zone at a time, as "UTC" or "UTC+09:00". Unlike an abbreviation such as
// CST, an offset is unambiguous, so a selection can take it.
func Zone(t time.Time) string {
	offset := t.Local().Format("-07:00")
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

// AgeNote says how old the newest result of a gate is, or returns "" if a nightly job could have
// measured it last.
func AgeNote(newest, now time.Time) string {
	days := now.Sub(newest) / (24 * time.Hour)
	if newest.IsZero() || days < 2 {
		return ""
	}
	return fmt.Sprintf("the newest selected result is %d days old: it was measured on %s", days, newest.Local().Format(DayLayout))
}
