package reportcmd

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/text/format"
)

// AgeClock gives the date from which the age of results is counted. Tests replace it, so that their
// output does not change from day to day.
var AgeClock = time.Now

// noteAge adds the age of old results to a gate's verdict, if there is one. It is only a note, because
// an exit code must not depend on today's date.
func noteAge(v *verdict.Verdict, newest time.Time) {
	note := format.AgeNote(newest, AgeClock())
	if v != nil && note != "" {
		v.Notes = slices.Insert(v.Notes, 0, note)
	}
}
