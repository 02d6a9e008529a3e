package storename

// This file applies the names that the user gave to the sides of an answer.

const versionKey = "store-version"

// Displayed returns names that know the user's choices, but no store yet.
func Displayed(sides Sides) Names { return Names{sides: sides} }

// Given returns the user's name for the side that has a value of a key, or "".
func (n Names) Given(key, value string) string { return n.sides.Name(key, value) }

// Sorted returns some stores in the order in which they are shown.
func (n Names) Sorted(stores []string) []string { return n.sides.Stores(stores) }

// givenToVersion returns the user's name for one version of a store, or "".
func (n Names) givenToVersion(store, reported string) string {
	for _, r := range n.sides.Renames {
		if r.Key == versionKey && Version(store, r.Value) == Version(store, reported) {
			return r.Name
		}
	}
	return ""
}
