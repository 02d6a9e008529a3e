package format

import "time"

// ShortDates formats ascending times in local time. It omits a year that all share, and adds the time of day only
// if two share a day.
func ShortDates(times []time.Time) (dates []string) {
	layout := "2 Jan"
	if len(times) > 0 && LocalTime(times[0]).Year() != LocalTime(times[len(times)-1]).Year() {
		layout = DayLayout
	}
	for i := 1; i < len(times); i++ {
		if LocalTime(times[i]).Format(time.DateOnly) == LocalTime(times[i-1]).Format(time.DateOnly) {
			layout += " 15:04"
			break
		}
	}
	for _, t := range times {
		dates = append(dates, LocalTime(t).Format(layout))
	}
	return dates
}
