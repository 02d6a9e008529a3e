package chart

import (
	"slices"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"
)

// The expected dates must not depend on the machine's time zone.
func init() { time.Local = time.UTC }

func TestCalendarTicksAreInLocalTime(t *testing.T) {
	defer func() { time.Local = time.UTC }()
	from := time.Date(2026, 3, 28, 20, 0, 0, 0, time.UTC) // Berlin skips an hour in that night
	for _, zone := range []string{"UTC", "Asia/Kathmandu", "Europe/Berlin"} {
		var err error
		time.Local, err = time.LoadLocation(zone)
		if err != nil {
			t.Fatal(err)
		}
		for _, length := range []time.Duration{10 * time.Hour, 5 * day, 200 * day} {
			ticks := calendarTicks(scale{low: float64(from.Unix()), high: float64(from.Add(length).Unix())})[0]
			if len(ticks) < 5 {
				t.Errorf("%s, %s: ticks %v", zone, length, ticks)
			}
			for _, tick := range ticks {
				at := time.Unix(int64(tick.at), 0)
				names := []string{at.Format("15:04")}
				if at.Hour() == 0 {
					names = append(names, at.Format("2 Jan"), at.Format("Jan"))
				}
				if at.Minute() != 0 || !slices.Contains(names, strings.TrimSuffix(tick.name, " 2026")) {
					t.Errorf("%s: the tick at %s is %q", zone, at, tick.name)
				}
			}
		}
	}
}
