package ramp

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// Param is the parameter in which a run records its multiples. A workload can declare neither this
// name nor the names of the added phases, because they have an underscore.
const Param = "sizing_multiples"

// Stated is the multiple of the load that the user has stated.
const Stated = 1.0

// The limits of the multiples.
const (
	MinMultiple = 0.01
	MaxMultiple = 1000
	MaxSteps    = 20
)

// ParseMultiple parses one multiple, such as 2 or 0.5x.
func ParseMultiple(text string) (float64, error) {
	multiple, err := strconv.ParseFloat(strings.TrimSpace(strings.TrimRight(text, "x×")), 64)
	if err != nil || !(multiple >= MinMultiple && multiple <= MaxMultiple) {
		return 0, fmt.Errorf("invalid multiple %.40q: want a number from %v to %v", text, MinMultiple, MaxMultiple)
	}
	return multiple, nil
}

// Normalize returns the multiples in ascending order, including the stated load.
func Normalize(multiples []float64) []float64 {
	all := append(slices.Clone(multiples), Stated)
	slices.Sort(all)
	return slices.Compact(all)
}

// Parse parses the value of [Param].
func Parse(text string) ([]float64, error) {
	var multiples []float64
	for word := range strings.FieldsSeq(text) {
		multiple, err := ParseMultiple(word)
		if err != nil {
			return nil, err
		}
		multiples = append(multiples, multiple)
	}
	multiples = Normalize(multiples)
	if len(multiples) > MaxSteps {
		return nil, fmt.Errorf("too many multiples: %d (the maximum is %d)", len(multiples), MaxSteps)
	}
	return multiples, nil
}

// Format returns the value of [Param].
func Format(multiples []float64) string {
	return strings.Join(moreslices.Map(Normalize(multiples), formatMultiple), " ")
}

func formatMultiple(multiple float64) string { return strconv.FormatFloat(multiple, 'f', -1, 64) }
