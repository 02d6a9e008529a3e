package load

import (
	"fmt"
	"math"
	"strconv"
)

// Limits holds the allowed range of each numeric field of a load.
var Limits = struct {
	Count, Depth, FanOut Span[int64]
	Skew, HotShare       Span[float64] // hot shares are in percent

	Size         Span[int64]   // bytes of a value
	Compressible Span[float64] // in percent

	Ops                          Span[int64]   // per thread
	KeysPerTransaction, Watchers Span[int64]   // Watchers also bounds the field `clients`
	Rate                         Span[float64] // arrivals per second
	Steps, Active                Span[int64]
	InFlight                     Span[int64] // requests per session
}{
	Count:    Span[int64]{1, 100_000_000}, // keeps a typo from exhausting memory
	Depth:    Span[int64]{0, 16},
	FanOut:   Span[int64]{1, 10_000},
	Skew:     Span[float64]{0.001, 100},
	HotShare: Span[float64]{0.001, 100},

	Size:         Span[int64]{0, 16 << 20},
	Compressible: Span[float64]{0, 100},

	Ops:                Span[int64]{1, math.MaxInt64},
	KeysPerTransaction: Span[int64]{2, 100},
	Watchers:           Span[int64]{0, 10_000},
	Rate:               Span[float64]{0.001, 10_000_000},
	Steps:              Span[int64]{2, 1000},
	Active:             Span[int64]{1, 1_000_000},
	InFlight:           Span[int64]{1, 10_000},
}

// Maximum lengths of the lists in a load.
const (
	MaxPhases = 100
	MaxSizes  = 100
	MaxFaults = 100 // per phase
)

// Span is an inclusive range of numbers.
type Span[T int64 | float64] struct{ Min, Max T }

// Refuse returns an error text if value is out of range, and "" otherwise.
func (s Span[T]) Refuse(value T) string {
	if value >= s.Min && value <= s.Max {
		return ""
	}
	return fmt.Sprintf("%s is not between %s and %s", plain(value), plain(s.Min), plain(s.Max))
}

// plain formats a number without an exponent.
func plain[T int64 | float64](value T) string {
	if x, ok := any(value).(float64); ok {
		return strconv.FormatFloat(x, 'f', -1, 64)
	}
	return fmt.Sprint(value)
}

// MaxKeyLength is the longest key, in bytes, that every driver accepts.
const MaxKeyLength = 250

const (
	maxGroups    = 32
	maxGroupName = 20 // bytes; the name is part of the group's keys
)
