package condition

import (
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// Emulation returns the conditions that all runs share, each after a comma.
func Emulation(l *comparison.Workload) (text string) {
	for _, d := range dimension.All {
		if d.Condition == nil || selection.Varies(l.Runs, d.Key) {
			continue
		}
		if condition := d.Condition(d.Of(l.Runs[0].Setup)); condition != "" {
			text += ", " + condition
		}
	}
	return text
}

// WithUnit adds the unit to a parameter's value, if that is a bare number.
func WithUnit(value string, unit workload.Unit) string {
	number, err := strconv.ParseFloat(value, 64)
	switch {
	case err != nil:
		return value
	case unit == workload.UnitBytes:
		return format.ExactSize(number)
	case unit == workload.UnitPercent:
		return value + " %"
	case unit == workload.UnitRate:
		return value + "/s"
	}
	return value
}

// MeasuredTime says how long each measured phase of a run lasted.
func MeasuredTime(l *comparison.Workload) string {
	length := PhaseLength(l)
	if length == "" {
		return "measured for an unknown time"
	}
	return "measured " + length + " per run" + phrase.If(len(l.Phases) > 1, " and phase")
}

// PhaseLength returns the length of the measured phases, such as "2 s to 3 s", or "" if it is unknown.
func PhaseLength(l *comparison.Workload) string {
	var seconds []float64
	for _, s := range l.Series {
		for _, row := range s.Rows {
			if l.Answers.Of(row.Phase, row.Op) {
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
