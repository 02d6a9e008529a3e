package load

import (
	"fmt"
	"slices"
	"strings"
)

// Breach is a validation error in a load. The same rules apply to loads bound from a
// definition and to loads decoded from JSON. For a definition, Field is used to locate the
// error in the file.
type Breach struct {
	Field   string // a field of the keys, values or phase; empty for the section as a whole
	Problem string // one sentence that includes the remedy
}

func (b *Breach) Error() string { return b.Problem }

// rule returns a validation error unless the condition `kept` is true.
func rule(kept bool, field, format string, args ...any) *Breach {
	if kept {
		return nil
	}
	return &Breach{field, fmt.Sprintf(format, args...)}
}

// oneOf checks that value is one of the allowed values.
func oneOf[T ~string](field string, value T, allowed Words[T]) *Breach {
	return rule(slices.Contains(allowed, value), field, "%s: %q is not one of %s", field, value, allowed)
}

// within checks that a number is in range. Zero means unset and is always accepted.
func within[N int | int64 | float64, T int64 | float64](field string, value N, s Span[T]) *Breach {
	if value == 0 {
		return nil
	}
	problem := s.Refuse(T(value))
	return rule(problem == "", field, "%s: %s", field, problem)
}

// Words lists the allowed values of an enumerated field.
type Words[T ~string] []T

// String returns the values separated by commas.
func (w Words[T]) String() string {
	texts := make([]string, len(w))
	for i, word := range w {
		texts[i] = string(word)
	}
	return strings.Join(texts, ", ")
}
