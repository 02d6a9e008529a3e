package selection

import (
	"slices"
	"testing"
	"time"
	_ "time/tzdata"
)

func TestPrintedDatesSelectTheirRuns(t *testing.T) {
	defer func(zone *time.Location) { time.Local = zone }(time.Local)
	// Santiago skips midnight on 6 September, and repeats the hour before midnight on 4 April.
	for _, zone := range []string{"UTC", "Asia/Tokyo", "Asia/Kathmandu", "America/Santiago"} {
		var err error
		time.Local, err = time.LoadLocation(zone)
		if err != nil {
			t.Fatal(err)
		}
		var runs []time.Time
		for _, hours := range []time.Duration{0, 4, 5, 6, 28, 29} {
			offset := hours * time.Hour
			runs = append(runs, time.Date(2026, 9, 5, 22, 30, 7, 5e8, time.UTC).Add(offset), time.Date(2026, 4, 4, 22, 30, 7, 0, time.UTC).Add(offset))
		}
		for _, layout := range []string{time.DateOnly, time.DateTime, "2006-01-02T15:04", "2 Jan 2006", "2 Jan 2006 15:04", "2 Jan 2006 15:04:05 UTC-07:00"} {
			for _, run := range runs {
				printed := run.Local().Format(layout)
				e, err := Parse("started:" + printed)
				if err != nil {
					t.Fatal(err)
				}
				for _, other := range runs {
					want := other.Local().Format(layout) == printed
					if e.Match([]string{other.Format(time.RFC3339Nano)}) != want {
						t.Fatalf("in %s, %s selects %s: want %v", zone, e, other, want)
					}
				}
			}
		}
	}
}

func TestDatesWithSpaces(t *testing.T) {
	started := []string{"2026-01-30T23:00:00Z", "2026-01-31T12:30:20Z", "2026-02-01T00:00:00Z"}
	for text, want := range map[string][]int{
		`started:"31 Jan 2026 UTC"`:                       {1},
		"started:31 Jan 2026 UTC+09:00":                   {0, 1},
		"started:30 Jan 2026 UTC,1 Feb 2026 UTC":          {0, 2},
		"(started:31 Jan 2026 UTC..1 Feb 2026 UTC)":       {1, 2},
		"started:..2026-01-31 12:30 UTC":                  {0, 1},
		"since:2026-01-31 12:30:20 UTC until:2026-01 UTC": {1},
	} {
		expanded, err := Shorthand{}.Expand(text)
		if err != nil {
			t.Fatal(err)
		}
		e, err := Parse(expanded.Text)
		if err != nil {
			t.Fatal(err)
		}
		var got []int
		for i, value := range started {
			if e.Match([]string{value}) {
				got = append(got, i)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s selects %v, want %v", text, got, want)
		}
	}
	for _, text := range []string{"since:31 Feb 2026", "since:2026-01-31 25:00", "since:2026-01-31 UTC+9", "since:2026-01-31 15:04 CST"} {
		if _, err := Parse(text); err == nil {
			t.Errorf("%s was accepted", text)
		}
	}
}
