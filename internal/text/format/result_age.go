package format

import (
	"fmt"
	"time"
)

// AgeNote says how old the newest result of a gate is, or returns "" if a nightly job could have
// measured it last.
func AgeNote(newest, now time.Time) string {
	days := now.Sub(newest) / (24 * time.Hour)
	if newest.IsZero() || days < 2 {
		return ""
	}
	return fmt.Sprintf("the newest selected result is %d days old: it was measured on %s", days, LocalTime(newest).Format(DayLayout))
}
