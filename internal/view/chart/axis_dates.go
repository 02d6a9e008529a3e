package chart

import (
	"math"
	"time"
)

// calendarStep is a distance between the ticks of a [Date] axis. Only one field is set.
type calendarStep struct {
	clock        time.Duration
	days, months int
}

// calendarSteps lists the steps in ascending order.
var calendarSteps = func() (steps []calendarStep) {
	for _, unit := range []time.Duration{time.Second, time.Minute} {
		for _, n := range []time.Duration{1, 2, 5, 10, 15, 30} {
			steps = append(steps, calendarStep{clock: n * unit})
		}
	}
	for _, n := range []time.Duration{1, 2, 3, 6, 12} {
		steps = append(steps, calendarStep{clock: n * time.Hour})
	}
	for _, n := range []int{1, 2, 7, 14} {
		steps = append(steps, calendarStep{days: n})
	}
	for _, n := range []int{1, 2, 3, 6, 12, 2 * 12, 5 * 12, 10 * 12, 50 * 12, 200 * 12, 1000 * 12} {
		steps = append(steps, calendarStep{months: n})
	}
	return steps
}()

const day = 24 * time.Hour

// seconds returns the approximate length of the step.
func (s calendarStep) seconds() float64 {
	return s.clock.Seconds() + day.Seconds()*(float64(s.days)+30.44*float64(s.months))
}

// floor returns the last tick at or before a time. Weeks start on Mondays.
func (s calendarStep) floor(t time.Time) time.Time {
	if s.months == 0 {
		return t.Truncate(s.clock + time.Duration(s.days)*day) // the zero time is midnight on a Monday
	}
	months := t.Year()*12 + int(t.Month()) - 1
	return time.Date(0, time.Month(months-months%s.months+1), 1, 0, 0, 0, 0, time.UTC)
}

// layout returns the format of a tick's label. A tick that starts a larger unit names that unit.
func (s calendarStep) layout(t time.Time, first bool) string {
	switch {
	case s.months >= 12:
		return "2006"
	case s.months > 0 && (first || t.Month() == time.January):
		return "Jan 2006"
	case s.months > 0:
		return "Jan"
	case s.days > 0 || t.Equal(t.Truncate(day)):
		return "2 Jan"
	case s.clock >= time.Minute:
		return "15:04"
	}
	return time.TimeOnly
}

// calendarTicks returns the possible sets of ticks for a [Date] axis, the densest first.
func calendarTicks(of scale) [][]tick {
	const maxSteps = 13
	var lists [][]tick
	for _, step := range calendarSteps {
		if (of.high-of.low)/step.seconds() > maxSteps {
			continue
		}
		var ticks []tick
		// The steps are counted on a wall clock without daylight saving time, so that all ticks are round.
		last := inZone(dateOf(of.high), time.UTC)
		for t := step.floor(inZone(dateOf(of.low), time.UTC)); !t.After(last); t = t.AddDate(0, step.months, step.days).Add(step.clock) {
			local := inZone(t, time.Local)
			skipped := step.clock > 0 && local.Hour() != t.Hour()
			if at := float64(local.Unix()); at >= of.low && at <= of.high && !skipped {
				ticks = append(ticks, tick{at, t.Format(step.layout(t, len(ticks) == 0))})
			}
		}
		if len(ticks) < 2 && len(lists) > 0 { // one tick does not convey the scale
			break
		}
		lists = append(lists, ticks)
	}
	return lists
}

// dateOf converts a value of the unit [Date] to local time.
func dateOf(seconds float64) time.Time { return time.Unix(int64(math.Floor(seconds)), 0) }

// inZone returns the time at which a clock in another zone shows the same as t.
func inZone(t time.Time, zone *time.Location) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), 0, zone)
}
