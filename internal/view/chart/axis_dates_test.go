package chart

import (
	"slices"
	"testing"
	"time"

	"gonum.org/v1/plot/vg"
)

func TestCalendarTicks(t *testing.T) {
	for _, c := range []struct {
		name, from, to string
		width          vg.Length
		want           []string
	}{
		{"seconds", "2026-11-15 14:00:03", "2026-11-15 14:00:44", 400, []string{"14:00:10", "14:00:20", "14:00:30", "14:00:40"}},
		{"an hour", "2026-11-15 14:03:00", "2026-11-15 14:58:00", 400, []string{"14:10", "14:20", "14:30", "14:40", "14:50"}},
		{"midnight", "2026-11-15 21:30:00", "2026-11-16 02:30:00", 400, []string{"22:00", "23:00", "16 Nov", "01:00", "02:00"}},
		{"Mondays", "2026-11-01 02:00:00", "2026-11-24 02:00:00", 400, []string{"2 Nov", "9 Nov", "16 Nov", "23 Nov"}},
		{"new year", "2025-10-20 00:00:00", "2026-03-20 00:00:00", 450, []string{"Nov 2025", "Dec", "Jan 2026", "Feb", "Mar"}},
		{"years", "2023-11-15 00:00:00", "2026-11-15 00:00:00", 250, []string{"2024", "2025", "2026"}},
		{"before 1970", "1968-06-01 00:00:00", "1971-06-01 00:00:00", 250, []string{"1969", "1970", "1971"}},
		{"one result", "2026-11-15 14:00:03", "2026-11-15 14:00:03", 400, []string{"14:00:02", "14:00:03", "14:00:04"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			axis := Axis{Unit: Date}
			for _, text := range []string{c.from, c.to} {
				at, err := time.Parse(time.DateTime, text)
				if err != nil {
					t.Fatal(err)
				}
				axis.Places = append(axis.Places, float64(at.Unix()))
			}
			var got []string
			for _, tick := range axis.named(axis.scale(), axis.placing(0, c.width), Slide.Label.Width) {
				got = append(got, tick.name)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%q, want %q", got, c.want)
			}
		})
	}
}

func TestEveryPeriodHasCalendarTicks(t *testing.T) {
	start := float64(time.Date(2026, 2, 3, 4, 5, 6, 0, time.UTC).Unix())
	for long := 2.0; long < 7e10; long *= 1.3 {
		axis := Axis{Unit: Date, Places: []float64{start - long, start}}
		if ticks := axis.named(axis.scale(), axis.placing(0, 250), Slide.Label.Width); len(ticks) < 2 {
			t.Errorf("%.0f seconds have the ticks %v", long, ticks)
		}
	}
}
