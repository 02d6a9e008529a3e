package main

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/values/calendar"
)

// ageClock gives the date from which the age of results is counted. Tests replace it, so that their
// output does not change from day to day.
var ageClock = time.Now

// noteAge adds the age of old results to a gate's verdict, if there is one. It is only a note, because
// an exit code must not depend on today's date.
func noteAge(v *comparison.FinalVerdict, newest time.Time) {
	note := calendar.AgeNote(newest, ageClock())
	if v != nil && note != "" {
		v.Notes = slices.Insert(v.Notes, 0, note)
	}
}
