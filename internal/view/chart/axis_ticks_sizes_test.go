package chart

import (
	"strings"
	"testing"
)

func TestSizeTicksAreRound(t *testing.T) {
	for high, want := range map[float64]string{
		1.67 * (1 << 30): "0, 0.5 GiB, 1 GiB, 1.5 GiB, 2 GiB",
		562 << 20:        "0, 200 MiB, 400 MiB, 600 MiB",
		3000:             "0, 1 KiB, 2 KiB, 3 KiB",
		300:              "0, 100 B, 200 B, 300 B",
	} {
		ticks := sizeScale(0, high, 4).ticks
		var labels []string
		for _, tick := range ticks {
			labels = append(labels, Bytes.roundLabels(ticks)(tick))
		}
		if got := strings.Join(labels, ", "); got != want {
			t.Errorf("up to %v: %s, want %s", high, got, want)
		}
	}
}
