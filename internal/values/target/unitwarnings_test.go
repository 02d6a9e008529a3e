package target

import "testing"

func TestUnitWarnings(t *testing.T) {
	for text, want := range map[string]int{
		"p99<50m": 1, "get:median ≤ 0.5 m": 1, "service-max<=5m": 1, "cpu<150m": 1, "node-cpu<150m": 1, "p99<50m0s": 1,
		"p99<50ms": 0, "p99<2min": 0, "max<1m30s": 0, "outage<2m": 0, "recovery<5m": 0, "staleness<1m": 0, "throughput>=1M": 0,
	} {
		_, err := Parse(text)
		got := UnitWarnings([]string{text})
		if err != nil || len(got) != want {
			t.Errorf("%s: got %q (%v), want %d warnings", text, got, err, want)
		}
	}
}
