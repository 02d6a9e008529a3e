package input

import (
	"testing"
	"time"
)

func TestInt64(t *testing.T) {
	for text, want := range map[string]int64{"12000": 12000, "010": 10, "-5": -5, "1.2e4": 12000, "1e+06": 1e6, "12_000": 12000, "10.0": 10, "0x10": 16, "9.007199254740993e15": 1<<53 + 1} {
		if got, ok := Int64(text); !ok || got != want {
			t.Errorf("%q is %d (%t), want %d", text, got, ok, want)
		}
	}
	for _, text := range []string{"", "1.5", "12.000", "1,000", "10 24", "10\t24", "1e19", "1e999999999", "1/1", "_1", "0o9"} {
		if got, ok := Int64(text); ok {
			t.Errorf("%q is accepted as %d", text, got)
		}
	}
}

func TestDuration(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"0": 0, "12 s": 12 * time.Second, "1m 30s": 90 * time.Second, "2 Minutes": 2 * time.Minute, "5 ms": 5 * time.Millisecond, "1e3 us": time.Millisecond, "1.5 hours": 90 * time.Minute,
	} {
		if got, err := Duration(text); err != nil || got != want {
			t.Errorf("%q is %v (%v), want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "12", "1 2s", "s", "2 months", "2 M", "1,5 s", "1m 30"} {
		if got, err := Duration(text); err == nil {
			t.Errorf("%q is accepted as %v", text, got)
		}
	}
}
