package input_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/text/input"
)

func TestNumber(t *testing.T) {
	for _, c := range []struct{ other, text, want string }{
		{"", "12", "12"}, {"", "-.5", "-0.5"}, {"", "12,5", "12.5"}, {"", "1,5E+03", "1500"},
		{"", "1,234.5", "1234.5"}, {"", "1.234,5", "1234.5"}, {"", "1\u202f234,5", "1234.5"}, {"", "1'234.5", "1234.5"},
		{"", "0.123", "0.123"}, {"", "0,123", "0.123"}, {"", "1234.567", "1234.567"}, {"", "1.2340", "1.234"},
		{"", "1.234", "is ambiguous: write 1234 or 1.2340"}, {"7", "100,000", "is ambiguous: write 100000 or 100"},
		{"2.5", "1.234", "1.234"}, {"2.5", "1,234", "1234"}, {"2,5", "1.234", "1234"}, {"1.000.000", "1,234", "1.234"},
		{"", "1,23,4", "is not a number"}, {"", "1 2", "is not a number"}, {"", "1.234.5", "is not a number"},
		{"", "NaN", "is not a number"}, {"", "Inf", "is not a number"}, {"", "1e999", "is not a number"},
		{"", "0x1e", "is not a number"}, {"", "5 ms", "is not a number"}, {"", ".", "is not a number"},
	} {
		var d input.Decimal
		d.Observe(c.other)
		x, err := d.Number(c.text)
		got := fmt.Sprint(x)
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%q after %q: got %s, want %s", c.text, c.other, got, c.want)
		}
	}
	if x, err := (input.Point | input.Comma).Number("1.234"); err == nil {
		t.Errorf("in a file with both marks, 1.234 was read as %v", x)
	}
}

func TestDate(t *testing.T) {
	for want, texts := range map[string][]string{
		"2026-03-14T00:00:00Z false": {"2026-03-14", "2026/3/14", "20260314", "14.03.2026", "14-Mar-2026", "March 14, 2026"},
		"2026-03-14T15:04:00Z true":  {"2026-03-14 15:04", "2026-03-14T15:04:00", "2026/3/14 3:04\u202fPM", "14.03.2026, 15:04:00"},
		"2026-03-14T15:04:05Z false": {
			"2026-03-14 15:04:05Z", "2026-03-14t15:04:05z", "2026-03-14T20:34:05+0530", "2026-03-14 10:04:05-05", "2026-03-14 16:04:05 +0100 CET",
			"Sat, 14 Mar 2026 15:04:05 GMT", "Sat Mar 14 15:04:05 UTC 2026",
		},
		"2026-03-14T15:04:05.25Z false": {"2026-03-14 15:04:05.250 UTC"},
	} {
		for _, text := range texts {
			date, assumed, err := input.Date(text)
			if got := fmt.Sprint(date.UTC().Format(time.RFC3339Nano), " ", assumed); got != want || err != nil {
				t.Errorf("%q: got %s, %v, want %s", text, got, err, want)
			}
		}
	}
	for _, text := range []string{"", "01/02/2024", "14/03/2026", "3/14/2026", "1-2-2024 10:00", "14/03/26", "46085", "2026-02-30", "2026-03-14 25:00", "2026-03-14 10:00 EST", "2026-03-14 10:00 +5"} {
		if date, _, err := input.Date(text); err == nil {
			t.Errorf("%q was read as %v", text, date)
		}
	}
}
