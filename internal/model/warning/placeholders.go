package warning

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Value is a named value of a warning, with its display form.
type Value struct {
	name, text string
	store      func(*record.Warning)
}

// If returns v, hidden from the message unless `shown` is true. A hidden value is still
// stored.
func (v Value) If(shown bool) Value {
	if !shown {
		v.text = ""
	}
	return v
}

// As returns v with another text in the message. The stored value stays.
func (v Value) As(text string) Value {
	v.text = text
	return v
}

func number(name string, x float64, text string) Value {
	return Value{name, text, func(w *record.Warning) {
		if math.IsNaN(x) || math.IsInf(x, 0) { // JSON cannot represent NaN or infinity
			return
		}
		if w.Numbers == nil {
			w.Numbers = map[string]float64{}
		}
		w.Numbers[name] = x
	}}
}

// Int is a whole number.
func Int[T ~int | ~int64](name string, n T) Value { return number(name, float64(n), format.Integer(n)) }

// ID is a number that identifies something, shown without separators.
func ID[T ~int | ~int64](name string, n T) Value {
	return number(name, float64(n), strconv.FormatInt(int64(n), 10))
}

// Count is a whole number that is shown with a noun: 1 run, 3 runs.
func Count[T ~int | ~int64](name string, n T, noun string) Value {
	return number(name, float64(n), format.Count(int(n), noun))
}

// Float is a measured number.
func Float(name string, x float64) Value { return number(name, x, format.Number(x)) }

// Cores is the number of available CPU cores.
func Cores(n float64) Value { return number("cores", n, format.Cores(n)) }

// Fraction is a number from 0 to 1 that is shown as a percentage.
func Fraction(x float64) Value {
	if x < 0.0995 {
		return number("fraction", x, strconv.FormatFloat(100*x, 'f', 1, 64)+" %")
	}
	return number("fraction", x, format.Share(x))
}

// Duration is a duration. It is stored in nanoseconds, so the name must end in _ns.
func Duration(name string, d time.Duration) Value {
	return number(name, float64(d), format.Duration(d))
}

// Size is a number of bytes.
func Size(name string, n int64) Value { return number(name, float64(n), format.Size(n)) }

// String is a name or a setting. Warnings with different strings are not grouped.
func String(name, s string) Value {
	return Value{name, s, func(w *record.Warning) {
		if s == "" {
			return
		}
		if w.Strings == nil {
			w.Strings = map[string]string{}
		}
		w.Strings[name] = strings.ToValidUTF8(s, "\uFFFD") // as the protocol requires
	}}
}

const detail = "detail"

// Detail is free text, such as a store's error message. Grouping ignores it.
func Detail(s string) Value { return String(detail, s) }

// Phase is the phase that a warning is about.
func Phase(name string) Value {
	return Value{"phase", name, func(w *record.Warning) { w.Phase = name }}
}

// Ops are the operations that a warning is about.
func Ops(names ...string) Value {
	return Value{"ops", strings.Join(names, ", "), func(w *record.Warning) { w.Ops = names }}
}

// Node is the node that a warning is about.
func Node(name string) Value {
	return Value{"node", name, func(w *record.Warning) { w.Node = name }}
}

// render fills in a Kind.Template.
func render(template string, texts map[string]string) string {
	var message strings.Builder
	for template != "" {
		var required, optional string
		required, template, _ = strings.Cut(template, "[")
		optional, template, _ = strings.Cut(template, "]")
		required, _ = fill(required, texts)
		message.WriteString(required)
		if text, complete := fill(optional, texts); complete {
			message.WriteString(text)
		}
	}
	return strings.ToValidUTF8(message.String(), "\uFFFD")
}

// fill replaces each name in braces with its text, and reports whether every name had a
// text.
func fill(part string, texts map[string]string) (text string, complete bool) {
	complete = true
	for {
		before, rest, found := strings.Cut(part, "{")
		text += before
		if !found {
			return text, complete
		}
		var name string
		name, part, _ = strings.Cut(rest, "}")
		text, complete = text+texts[name], complete && texts[name] != ""
	}
}
