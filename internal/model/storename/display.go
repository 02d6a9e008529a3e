package storename

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
)

// This file holds the order and the names that a user chose for the sides of one answer. Like a locale, they
// travel in the request's context, and from there with every run that is read. They never select a run.

// SidesOption is the flag that renames a side, and the option under which a chart file records the names.
const SidesOption = "name"

// Rename names the side that has a value of a selection key.
type Rename struct {
	Key   string `json:"key"`
	Value string `json:"value"`
	Name  string `json:"name"`
}

// Side returns the side as KEY:VALUE.
func (r Rename) Side() string { return r.Key + ":" + r.Value }

// Sides holds the user's choices. The zero value changes nothing.
type Sides struct {
	Typed   map[string][]func(value string) bool // by key, the terms of the selection in their order
	Terms   []string                             // the text of those terms
	Renames []Rename
}

// Key returns a text that is equal only for equal choices.
func (s Sides) Key() string { return fmt.Sprintf("%q %q", s.Terms, s.Renames) }

// Place returns the position of the first term that matches a value. All other values share the last place.
func (s Sides) Place(key, value string) int {
	for i, matches := range s.Typed[key] {
		if matches(value) {
			return i
		}
	}
	return len(s.Typed[key])
}

// Compare orders two values of a key as they were typed.
func (s Sides) Compare(key, a, b string) int { return s.Place(key, a) - s.Place(key, b) }

// Name returns the user's name for a value, or "".
func (s Sides) Name(key, value string) string {
	for _, r := range s.Renames {
		if r.Key == key && r.Value == value {
			return r.Name
		}
	}
	return ""
}

// Record adds the names to the options of a chart file, which may be nil.
func (s Sides) Record(options map[string]string) map[string]string {
	if len(s.Renames) == 0 {
		return options
	}
	if options == nil {
		options = map[string]string{}
	}
	encoded, _ := json.Marshal(s.Renames) // strings cannot fail
	options[SidesOption] = string(encoded)
	return options
}

// RecordedSides returns the names in the options of a chart file.
func RecordedSides(options map[string]string) (renames []Rename, err error) {
	if options[SidesOption] != "" {
		err = json.Unmarshal([]byte(options[SidesOption]), &renames)
	}
	return renames, err
}

// ByStore returns a copy of some items in the typed order of their stores.
func ByStore[S ~[]E, E any](s Sides, items S, storeOf func(E) string) S {
	sorted := slices.Clone(items)
	slices.SortStableFunc(sorted, func(a, b E) int { return s.Compare("store", storeOf(a), storeOf(b)) })
	return sorted
}

// Stores returns some stores in the typed order, or else in alphabetical order.
func (s Sides) Stores(stores []string) []string {
	return ByStore(s, slices.Sorted(slices.Values(stores)), func(store string) string { return store })
}

type contextKey struct{}

// WithSides returns a context whose answers show their sides in this way.
func WithSides(ctx context.Context, s Sides) context.Context {
	return context.WithValue(ctx, contextKey{}, s)
}

// SidesFrom returns the choices of a context.
func SidesFrom(ctx context.Context) Sides {
	s, _ := ctx.Value(contextKey{}).(Sides)
	return s
}

// ShownRun is a run that knows the choices with which it was read.
type ShownRun interface{ Shown() Sides }

// SidesOf returns the choices with which some runs were read. There are none unless their type is a [ShownRun], as that of a planned run is not.
func SidesOf[R any](runs []R) Sides {
	if len(runs) == 0 {
		return Sides{}
	}
	run, wasRead := any(runs[0]).(ShownRun)
	if !wasRead {
		return Sides{}
	}
	return run.Shown()
}
