// Package limits defines the limits on the size, count and nesting of user input, and the
// error for exceeding a limit. docs/reference/limits.md lists all limits, and a test checks that the
// page matches this package.
//
// Each limit is defined in the file of its topic. Its name must work as the subject of the
// sentence "… exceeds the limit of …".
package limits

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// Unit is what a limit counts.
type Unit int

// The units.
const (
	Count Unit = iota
	Bytes
	Nanoseconds
)

// Limit is the largest accepted value of one quantity.
type Limit struct {
	Name string // a noun phrase, as in messages and in docs/reference/limits.md
	Max  int64
	Unit Unit
}

var all []Limit

func define(name string, maximum int64, unit Unit) Limit {
	l := Limit{name, maximum, unit}
	all = append(all, l)
	return l
}

// All returns every limit.
func All() []Limit { return slices.Clone(all) }

// Int returns the maximum as an int.
func (l Limit) Int() int { return int(l.Max) }

// Duration returns the maximum as a time.Duration, for a limit whose unit is
// [Nanoseconds].
func (l Limit) Duration() time.Duration { return time.Duration(l.Max) }

// String formats the maximum with its unit, such as "1 MiB" or "100,000".
func (l Limit) String() string { return l.Unit.format(l.Max) }

// Check returns an *Error if n exceeds the limit.
func (l Limit) Check(n int64) error {
	if n <= l.Max {
		return nil
	}
	return &Error{Limit: l, Got: n}
}

// Exceeded returns the *Error for input that was not read far enough to know its size.
func (l Limit) Exceeded() error { return &Error{Limit: l} }

// Error reports input beyond a limit.
type Error struct {
	Limit Limit
	Got   int64 // 0 if unknown
}

func (e *Error) Error() string {
	if e.Got == 0 {
		return fmt.Sprintf("%s exceeds the limit of %s", e.Limit.Name, e.Limit)
	}
	return fmt.Sprintf("%s is %s, which exceeds the limit of %s", e.Limit.Name, e.Limit.Unit.format(e.Got), e.Limit)
}

// format formats n without rounding, so that a value just beyond a limit looks different
// from the limit.
func (u Unit) format(n int64) string {
	switch {
	case u == Count:
		return grouped(n)
	case u == Nanoseconds && n > day && n%day == 0:
		return grouped(n/day) + " days"
	case u == Nanoseconds && n%int64(time.Hour) == 0:
		return grouped(n/int64(time.Hour)) + " h"
	case u == Nanoseconds:
		return time.Duration(n).String()
	case n%(1<<30) == 0:
		return grouped(n>>30) + " GiB"
	case n%(1<<20) == 0:
		return grouped(n>>20) + " MiB"
	case n%(1<<10) == 0:
		return grouped(n>>10) + " KiB"
	}
	return grouped(n) + " bytes"
}

func grouped(n int64) string {
	text := strconv.FormatInt(n, 10)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}
