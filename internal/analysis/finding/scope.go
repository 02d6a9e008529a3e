package finding

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/text/format"
)

// This file says in few words where a statement holds.

// Axis is a property in which results differ.
type Axis struct {
	Noun        string // follows "depends on"
	Preposition string // precedes the values, unless they have their own
}

// OperationAxis tells apart the operations, phases or faults of a setup.
var OperationAxis = Axis{Noun: "the operation", Preposition: "for"}

func (a Axis) name(values ...string) string {
	if len(nonEmpty(values...)) == 0 {
		return ""
	}
	return join(" ", a.Preposition, List(values))
}

// Place has the value of a result on each axis.
type Place []string

func placesOf(cases []Case) (places []Place) {
	for _, c := range cases {
		places = append(places, c.Place)
	}
	return places
}

// describePlaces names some of all places. It begins with the values of one axis that only they have. It names the
// rest by the values that they share, if no other place has those, and otherwise counts them. It returns "" for all places.
func describePlaces(axes []Axis, some, all []Place) string {
	if len(some) == len(all) {
		return ""
	}
	var phrase string
	rest := some
	for i, axis := range axes {
		values, uncovered := exclusiveValues(some, all, func(p Place) string { return p[i] })
		if len(uncovered) < len(rest) {
			phrase = axis.name(values...)
			rest = uncovered
		}
	}
	if len(rest) == 0 {
		return phrase
	}
	var words []string
	for i, axis := range axes {
		differs := func(p Place) bool { return p[i] != rest[0][i] }
		if !slices.ContainsFunc(rest, differs) && slices.ContainsFunc(all, differs) {
			words = append(words, axis.name(rest[0][i]))
		}
	}
	switch {
	case countSharing(rest, some) == countSharing(rest, all):
		return join(", and ", phrase, cmp.Or(join(" ", words...), "with the default settings"))
	case phrase != "":
		return phrase + ", and in " + format.Count(len(rest), "more case")
	}
	return fmt.Sprintf("in %s of %s", format.Integer(len(some)), format.Count(len(all), "case"))
}

// countSharing counts the places among all that have every value that the models share.
func countSharing(models, all []Place) int {
	matching := slices.Clone(all)
	for i, value := range models[0] {
		differs := func(p Place) bool { return p[i] != value }
		if !slices.ContainsFunc(models, differs) {
			matching = slices.DeleteFunc(matching, differs)
		}
	}
	return len(matching)
}

// exclusiveValues returns the values of a property that only some of all items have, and those of these items that
// have other values. It returns no values if there are too many to name.
func exclusiveValues[T any](some, all []T, property func(T) string) (values []string, rest []T) {
	others := map[string]int{}
	for _, one := range all {
		others[property(one)]++
	}
	for _, one := range some {
		others[property(one)]--
	}
	for _, one := range some {
		switch value := property(one); {
		case others[value] > 0 || value == "":
			rest = append(rest, one)
		case len(values) == mostNamed && !slices.Contains(values, value):
			return nil, some
		case !slices.Contains(values, value):
			values = append(values, value)
		}
	}
	return values, rest
}
