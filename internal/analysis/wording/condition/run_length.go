package condition

import (
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/text/format"
)

// describeTime says how long each measured phase of a run lasted.
func describeTime(w *concluded.Workload) string {
	length := phaseLength(w)
	if length == "" {
		return "measured for an unknown time"
	}
	return "measured " + length + " per run" + format.If(len(w.Phases) > 1, " and phase")
}

// phaseLength returns the length of the measured phases, such as "2 s to 3 s", or "" if it is unknown.
func phaseLength(w *concluded.Workload) string {
	var seconds []float64
	for _, s := range w.Series {
		for _, row := range s.Rows {
			if w.Answers.Of(row.Phase, row.Op) {
				seconds = append(seconds, row.Seconds)
			}
		}
	}
	if len(seconds) == 0 || slices.Min(seconds) <= 0 {
		return ""
	}
	const sameLength = 1.1 // phases of a fixed duration end a little late
	text := formatRoughly(slices.Min(seconds))
	if slices.Max(seconds) > sameLength*slices.Min(seconds) {
		text += " to " + formatRoughly(slices.Max(seconds))
	}
	return text
}

// formatRoughly formats a positive number of seconds with two significant digits.
func formatRoughly(seconds float64) string {
	nanoseconds := seconds * float64(time.Second)
	step := math.Pow(10, math.Floor(math.Log10(nanoseconds))-1)
	return format.ExactDuration(time.Duration(nanoseconds).Round(time.Duration(step)))
}
