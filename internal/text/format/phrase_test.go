package format

import "testing"

func TestCapitalize(t *testing.T) {
	for text, want := range map[string]string{
		"":            "",
		"a":           "A",
		"throughput":  "Throughput",
		"p99 latency": "p99 latency",
		"3 nodes":     "3 nodes",
		"µs":          "µs",
	} {
		got := Capitalize(text)
		if got != want {
			t.Errorf("Capitalize(%q) = %q, want %q", text, got, want)
		}
	}
}
