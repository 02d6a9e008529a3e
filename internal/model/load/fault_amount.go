package load

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Amount is the magnitude of a fault. At most one field is set.
type Amount struct {
	Time  time.Duration // added delay
	Share float64       // fraction of packets lost, up to 1
	Rate  float64       // bandwidth limit in bits per second
}

// Measure is a kind of Amount. The values are part of the released API and cannot change.
type Measure string

// The measures.
const (
	ByTime  Measure = "how much longer it takes, such as 50ms"
	ByShare Measure = "the share that is lost, such as 5%"
	ByRate  Measure = "what passes in a second at most, such as 10Mbit"
)

// measureHelp describes each Measure in error messages.
var measureHelp = map[Measure]string{
	ByTime:  "the added latency, such as 50ms",
	ByShare: "the packet loss, such as 5%",
	ByRate:  "the bandwidth limit, such as 10Mbit",
}

// measure returns the kind of the amount, or "" for the zero value.
func (a Amount) measure() Measure {
	switch {
	case a.Time > 0:
		return ByTime
	case a.Share > 0:
		return ByShare
	case a.Rate > 0:
		return ByRate
	}
	return ""
}

// rates lists the bandwidth units, largest first.
var rates = []struct {
	name string
	bits float64
}{{"Gbit", 1e9}, {"Mbit", 1e6}, {"kbit", 1e3}, {"bit", 1}}

// ParseAmount parses an amount such as 50ms, 5% or 10Mbit.
func ParseAmount(text string) (Amount, error) {
	if n, ok := counted(text, "%"); ok && n <= 100 {
		return Amount{Share: n / 100}, nil
	}
	for _, unit := range rates {
		if n, ok := counted(text, unit.name); ok {
			return Amount{Rate: n * unit.bits}, nil
		}
	}
	if d, err := time.ParseDuration(text); err == nil && d > 0 {
		return Amount{Time: d}, nil
	}
	return Amount{}, fmt.Errorf("invalid amount %q: want a positive value such as 50ms, 5%% or 10Mbit", text)
}

// counted parses a positive number followed by the given unit.
func counted(text, unit string) (n float64, ok bool) {
	number, ok := strings.CutSuffix(text, unit)
	if !ok {
		return 0, false
	}
	n, err := strconv.ParseFloat(number, 64)
	return n, err == nil && n > 0 && n < 1e9 // the limit is the same for every unit
}

// String formats the amount as ParseAmount accepts it. The zero value gives "".
func (a Amount) String() string {
	number := func(n float64) string { return strconv.FormatFloat(n, 'f', -1, 64) }
	switch a.measure() {
	case ByTime:
		return a.Time.String()
	case ByShare:
		return strconv.FormatFloat(100*a.Share, 'g', 12, 64) + "%" // round, or 0.07 would print as 7.000000000000001%
	case ByRate:
		for _, unit := range rates {
			if a.Rate >= unit.bits {
				return number(a.Rate/unit.bits) + unit.name
			}
		}
		return number(a.Rate) + "bit"
	}
	return ""
}
