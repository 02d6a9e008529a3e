// Package moreslices has the functions on slices that the standard library lacks.
package moreslices

import (
	"cmp"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"
)

// Filter returns a new slice with the elements for which keep returns true. It is nil only if s is nil.
func Filter[S ~[]E, E any](s S, keep func(E) bool) S {
	kept := s[:0:0]
	for _, element := range s {
		if keep(element) {
			kept = append(kept, element)
		}
	}
	return kept
}

// Map returns the result of convert for each element. It is nil only if s is nil.
func Map[From, To any](s []From, convert func(From) To) []To {
	if s == nil {
		return nil
	}
	converted := make([]To, len(s))
	for i, element := range s {
		converted[i] = convert(element)
	}
	return converted
}

// MapConcurrently is like [Map], but converts as many elements at once as there are cores.
func MapConcurrently[From, To any](s []From, convert func(From) To) []To {
	if s == nil {
		return nil
	}
	converted := make([]To, len(s))
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i, element := range s {
		group.Go(func() error {
			converted[i] = convert(element)
			return nil
		})
	}
	_ = group.Wait() // nothing returns an error
	return converted
}

// InsertSorted adds a value to a sorted set, unless it is there already or is the zero value.
func InsertSorted[E cmp.Ordered](set []E, value E) []E {
	var zero E
	i, found := slices.BinarySearch(set, value)
	if found || value == zero {
		return set
	}
	return slices.Insert(set, i, value)
}
