package exchange

import (
	"encoding/json"
	"time"

	"github.com/benchctl/benchctl/internal/text/escape"
)

// value is one cell of a row. The zero value is null.
type value struct {
	kind kind
	n    int64   // an integer, or a timestamp in Unix milliseconds
	x    float64 // a float
	text string  // text or JSON
}

type kind uint8

const (
	absent kind = iota
	integer
	float
	text
	moment // a UTC timestamp with millisecond precision
)

func integerOf[T ~int | ~int64](n T) value { return value{kind: integer, n: int64(n)} }

func floatOf(x float64) value { return value{kind: float, x: x} }

func textOf[T ~string](t T) value { return value{kind: text, text: escape.UTF8(string(t))} }

func momentOf(t time.Time) value {
	if t.IsZero() {
		return value{}
	}
	return value{kind: moment, n: t.UnixMilli()}
}

func truth(is bool) value {
	if is {
		return integerOf(1)
	}
	return integerOf(0)
}

// given returns v if the condition holds, and otherwise null.
func given(v value, is bool) value {
	if !is {
		return value{}
	}
	return v
}

// document encodes a value as JSON text, as the archive does.
func document(of any) value {
	data, err := json.Marshal(of)
	if err != nil {
		return value{}
	}
	return value{kind: text, text: string(data)}
}
