package dimension

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// Syntax is the type of a dimension's values.
type Syntax struct {
	Choices []string // all values in order, if they can be listed
	Numeric bool     // tables align the values to the right
	// Optional means that a sweep may include the unset value, which the user writes as [None].
	Optional bool
	// Examples holds at least two different values. Each is a list of spellings, of which the first
	// is the normal form. The tests that range over the table use them.
	Examples [][]string

	want      string // describes the valid values
	normalize func(text string) (value string, ok bool)
	check     func(value string) error // optional
}

// oneOf is the syntax of a fixed list of words.
func oneOf[Word ~string](words ...Word) Syntax {
	var s Syntax
	for _, word := range words {
		s.Choices = append(s.Choices, string(word))
		s.Examples = append(s.Examples, []string{string(word)})
	}
	last := len(words) - 1
	s.want = strings.Join(s.Choices[:last], ", ") + " or " + s.Choices[last]
	s.normalize = func(text string) (string, bool) { return text, slices.Contains(s.Choices, text) }
	return s
}

// latency is the syntax of an emulated delay. 0s is a value, which has the emulation's overhead.
func latency(limit limits.Limit) Syntax {
	return Syntax{
		Numeric: true,
		Examples: [][]string{
			{"500µs", "0.5ms", "500us", ".0005s", "0.5 ms"},
			{"2ms", "2000us", "2msec"},
			{"0s", "0", "0ms"},
		},
		want: "a duration such as 500us or 2ms",
		normalize: func(text string) (string, bool) {
			d, err := input.Duration(text)
			return d.String(), err == nil
		},
		check: func(value string) error { return checkLatency(durationOf(value), limit) },
	}
}

func checkLatency(d time.Duration, limit limits.Limit) error {
	switch {
	case d < 0:
		return fmt.Errorf("the %s cannot be negative", limit.Name)
	case d > 0 && d < time.Microsecond:
		return errors.New("less than a microsecond cannot be emulated (write ms for milliseconds)")
	case d > limit.Duration():
		return fmt.Errorf("the %w (write ms for milliseconds)", limit.Exceeded())
	}
	return nil
}

// durationOf returns the duration that a normal form stands for, or 0 if it is unset.
func durationOf(value string) time.Duration {
	d, _ := time.ParseDuration(value)
	return d
}

// count is the syntax of a positive number. 0 means unset.
func count(maximum int) Syntax {
	return Syntax{
		Numeric:  true,
		Examples: [][]string{{"1", "01", "+1"}, {"2", "0x2", "2.0"}},
		want:     "an integer",
		normalize: func(text string) (string, bool) {
			n, ok := input.Int64(text)
			if n == 0 {
				return "", ok
			}
			return strconv.FormatInt(n, 10), ok
		},
		check: func(value string) error {
			if n := numberOf(value); n < 1 || n > maximum {
				return fmt.Errorf("want 1 to %d", maximum)
			}
			return nil
		},
	}
}

// numberOf returns the number that a normal form stands for, or 0 if it is unset.
func numberOf(value string) int {
	n, _ := strconv.Atoi(value)
	return n
}

// hostName is the syntax of a host. The code that connects to hosts knows which kinds there are.
func hostName() Syntax {
	return Syntax{
		Examples:  [][]string{{"network"}, {"ssh:n1,ssh:n2"}},
		want:      "a name such as ssh:n1",
		normalize: func(text string) (string, bool) { return text, true },
	}
}
