package comparison

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
)

// mostNamed is the length above which a sentence counts things instead of naming them.
const mostNamed = 3

func (w writer) names(sides []int) string {
	if len(sides) > mostNamed {
		return fmt.Sprintf("%s and %d others", w.name(sides[0]), len(sides)-1)
	}
	names := make([]string, len(sides))
	for i, side := range sides {
		names[i] = w.name(side)
	}
	return list(names)
}

// list joins words as in "a, b and c".
func list(words []string) string {
	if last := len(words) - 1; last > 0 {
		return strings.Join(words[:last], ", ") + " and " + words[last]
	}
	return strings.Join(words, "")
}

// scoped puts the cases of a finding before a clause about them.
func (w writer) scoped(f finding, clause string) string {
	if scope := w.scope(f.cases); scope != "" {
		return scope + ", " + clause
	}
	return clause
}

// scope names some of the cases. It uses their labels or one setting if that describes
// exactly these cases, and otherwise counts them.
func (w writer) scope(cases []Ranking) string {
	if len(w.Ranking) == 1 && (w.Metric.fault || w.Metric.phase) {
		return ""
	}
	if labels := w.exactly(cases, func(r Ranking) string { return r.Name }); labels != nil && (len(cases) < len(w.Ranking) || len(cases) == len(labels)) {
		return "for " + list(labels)
	}
	if len(cases) == len(w.Ranking) {
		return "in all " + format.Count(len(cases), "case")
	}
	for i, key := range w.Keys {
		setting := func(r Ranking) string { return selection.Name([]string{key}, r.Values[i:i+1]) }
		if settings := w.exactly(cases, setting); settings != nil && !slices.Contains(settings, "") {
			return "with " + list(settings)
		}
	}
	if len(cases) == 1 {
		return "for " + cases[0].Name + " with " + cmp.Or(selection.Name(w.Keys, cases[0].Values), "the default settings")
	}
	return fmt.Sprintf("in %s of %s", format.Integer(len(cases)), format.Count(len(w.Ranking), "case"))
}

// exactly returns the values of a property in some cases. It returns nil if there are too
// many values to name, or if any other case has one of them.
func (w writer) exactly(cases []Ranking, property func(Ranking) string) []string {
	var values []string
	for _, r := range cases {
		if v := property(r); !slices.Contains(values, v) {
			if values = append(values, v); len(values) > mostNamed {
				return nil
			}
		}
	}
	matching := 0
	for _, r := range w.Ranking {
		if slices.Contains(values, property(r)) {
			matching++
		}
	}
	if matching != len(cases) {
		return nil
	}
	return values
}
