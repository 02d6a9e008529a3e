package storename

import (
	"regexp"
	"strings"
)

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

// inGivenName reports whether text[from:to] is a part of a given name, as "etcd" is of "Our etcd".
func (n Names) inGivenName(text string, from, to int) bool {
	for _, r := range n.sides.Renames {
		if to-from <= len(r.Name) && strings.Contains(text[max(0, to-len(r.Name)):min(len(text), from+len(r.Name))], r.Name) {
			return true
		}
	}
	return false
}

var endOfValue = regexp.MustCompile(`^(?:'s)?[.,;:?)”]*(?:\s|$)`)

// givenToSetting returns the name of the setting with which a text begins, as in "build old", and that setting's length.
func (n Names) givenToSetting(text string) (name string, length int) {
	for _, r := range n.sides.Renames {
		if r.Key == "store" {
			continue
		}
		short := r.Key[strings.Index(r.Key, ".")+1:]
		for _, setting := range []string{short + " " + r.Value, short + "=" + r.Value} {
			rest, found := strings.CutPrefix(text, setting)
			if found && len(setting) > length && endOfValue.MatchString(rest) {
				name = r.Name
				length = len(setting)
			}
		}
	}
	return name, length
}
