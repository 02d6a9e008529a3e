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

// The last two axes tell apart the results of a setup: its client groups, and their operations, phases or faults.
var (
	GroupAxis     = Axis{Noun: "the client group", Preposition: "for"}
	OperationAxis = Axis{Noun: "the operation", Preposition: "for"}
)

// ConnectionsAxis tells apart the setups whose threads share connections.
var ConnectionsAxis = Axis{Noun: "the connections", Preposition: "with"}

func (a Axis) name(values ...string) string {
	if len(nonEmpty(values...)) == 0 {
		return ""
	}
	return join(" ", a.Preposition, List(values))
}

// Place has the value of a result on each axis. An empty value covers all, as a mean over the operations does.
type Place []string

// differingAxes returns the axes on which two places have different values.
func (p Place) differingAxes(other Place) (axes []int) {
	for i, value := range p {
		if value != other[i] && value != "" && other[i] != "" {
			axes = append(axes, i)
		}
	}
	return axes
}

func placesOf(cases []Case) (places []Place) {
	for _, c := range cases {
		places = append(places, c.Place)
	}
	return places
}

// describePlaces names the places in `some`, which is a subset of `all`. It returns "" if the two are equal.
//
// It first names the values of one axis that occur only in `some`. If the remaining places share values that no other
// place has, it names those too. Otherwise it counts them, after trying those that differ from all[0] on a single axis.
func describePlaces(axes []Axis, some, all []Place) string {
	if len(some) == len(all) {
		return ""
	}
	phrase, rest := exclusiveAxis(axes, some, all)
	if len(rest) == 0 {
		return phrase
	}
	if countSharing(rest, some) == countSharing(rest, all) {
		return join(", and ", phrase, cmp.Or(nameShared(axes, rest, all, -1), "with the default settings"))
	}
	for i := 0; phrase == "" && i < len(axes); i++ {
		var line, others []Place
		for _, p := range some {
			if slices.Equal(p.differingAxes(all[0]), []int{i}) {
				line = append(line, p)
			} else {
				others = append(others, p)
			}
		}
		values, _ := exclusiveValues(line, line, func(p Place) string { return p[i] })
		if len(values) > 0 {
			phrase = join(" ", nameShared(axes, line, all, i), axes[i].name(values...))
			rest = others
		}
	}
	if phrase == "" {
		return fmt.Sprintf("in %s of %s", format.Integer(len(some)), format.Count(len(all), "case"))
	}
	if len(rest) > 0 {
		phrase += ", and in " + format.Count(len(rest), "more case")
	}
	return phrase
}

// exclusiveAxis names the values that only some of all places have, on the axis where they cover most of them. It also
// returns the places that they do not cover.
func exclusiveAxis(axes []Axis, some, all []Place) (phrase string, rest []Place) {
	rest = some
	for i, axis := range axes {
		values, uncovered := exclusiveValues(some, all, func(p Place) string { return p[i] })
		if len(uncovered) < len(rest) {
			phrase = axis.name(values...)
			rest = uncovered
		}
	}
	return phrase, rest
}

// nameShared names the values that the places in `some` share, unless `all` do too. It skips the axis `except`, which may be -1.
func nameShared(axes []Axis, some, all []Place, except int) string {
	var words []string
	for i, axis := range axes {
		differs := func(p Place) bool { return p[i] != some[0][i] }
		if i != except && !slices.ContainsFunc(some, differs) && slices.ContainsFunc(all, differs) {
			words = append(words, axis.name(some[0][i]))
		}
	}
	return join(" ", words...)
}

// countSharing counts the places among all that have every value that the models share.
func countSharing(models, all []Place) int {
	matching := slices.Clone(all)
	for i, value := range models[0] {
		differs := func(p Place) bool { return p[i] != value }
		if !slices.ContainsFunc(models, differs) {
			matching = slices.DeleteFunc(matching, func(p Place) bool { return differs(p) && p[i] != "" && value != "" })
		}
	}
	return len(matching)
}

// exclusiveValues returns the values of a property that occur only in `some`, which is a subset of `all`. `rest` has the
// items of `some` with other values. It returns no values if there are too many to name.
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
		case others[value] > 0 || others[""] > 0 || value == "":
			rest = append(rest, one)
		case len(values) == maxNamed && !slices.Contains(values, value):
			return nil, some
		case !slices.Contains(values, value):
			values = append(values, value)
		}
	}
	return values, rest
}
