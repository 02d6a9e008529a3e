package selection

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/text/format"
)

// span is an inclusive range. One end may be the zero quantity, which leaves that end unbounded.
type span struct{ from, to quantity }

// quantity is a number, duration or timestamp.
type quantity struct {
	unit unit
	size float64
	// wallClock marks a local time without a zone. Its size is computed as if it were in UTC. It is not converted
	// to an instant, because daylight saving time skips some local times, even midnight, and repeats others.
	wallClock bool
}

// sizeLike returns the size of q for a comparison with other. If only other is a wall-clock time, it
// converts the instant q to the local wall-clock time.
func (q quantity) sizeLike(other quantity) float64 {
	if q.wallClock || !other.wallClock {
		return q.size
	}
	at := time.UnixMilli(int64(math.Round(1000 * q.size)))
	_, offset := format.LocalTime(at).Zone()
	return momentOf(at.Add(time.Duration(offset) * time.Second)).size
}

type unit int

const (
	none unit = iota // not a quantity
	number
	duration
	moment // seconds since 1970
)

func (q quantity) known() bool { return q.unit != none }

// quantityOf parses a number, a duration, a size or an RFC 3339 timestamp.
func quantityOf(text string) quantity {
	if n, err := strconv.ParseFloat(text, 64); err == nil {
		return quantity{unit: number, size: n}
	}
	if d, err := time.ParseDuration(text); err == nil {
		return quantity{unit: duration, size: d.Seconds()}
	}
	if bytes := dimension.Bytes(text); bytes > 0 {
		return quantity{unit: number, size: float64(bytes)}
	}
	if at, err := time.Parse(time.RFC3339Nano, text); err == nil {
		return momentOf(at)
	}
	return quantity{}
}

func momentOf(at time.Time) quantity {
	return quantity{unit: moment, size: float64(at.UnixMilli()) / 1000}
}

func (s span) holds(value string) bool { return s.contains(quantityOf(value)) }

func (s span) contains(q quantity) bool {
	if q.unit != cmp.Or(s.from.unit, s.to.unit) { // an unbounded end has no unit
		return false
	}
	meetsFrom := !s.from.known() || q.sizeLike(s.from) >= s.from.size
	meetsTo := !s.to.known() || q.sizeLike(s.to) <= s.to.size
	return meetsFrom && meetsTo
}

// ordered returns an error if the span ends before it begins. The message quotes the term key:text.
func (s span) ordered(key, text string) error {
	if s.from.known() && s.to.known() && s.from.sizeLike(s.to) > s.to.sizeLike(s.from) {
		return fmt.Errorf("range %s:%s ends before it begins: write the lower bound first", key, text)
	}
	return nil
}
