package reportcmd

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file finds the sides that a user renames among the selected runs.

const (
	versionKey  = "store-version"
	longestName = 40 // characters
	maxListed   = 12
)

// side is a value that may be renamed, with the words by which a user may mean it.
type side struct {
	storename.Rename
	spellings []string
}

// resolveSideNames adds arguments of the form SIDE=NAME to the names that a chart recorded. A later name replaces an earlier one.
func resolveSideNames[R selection.Row](runs []R, recorded []storename.Rename, arguments []string) ([]storename.Rename, error) {
	sides := sidesOf(runs)
	renames := slices.Clone(recorded)
	for _, argument := range arguments {
		word, name, found := strings.Cut(argument, "=")
		if !found {
			return nil, fmt.Errorf("%q is not SIDE=NAME, such as etcd/old=Today", argument)
		}
		rename, err := find(sides, strings.TrimSpace(word))
		if err != nil {
			return nil, err
		}
		rename.Name = strings.TrimSpace(name)
		renames = slices.DeleteFunc(renames, func(r storename.Rename) bool { return r.Side() == rename.Side() })
		renames = append(renames, rename)
	}
	for i, r := range renames {
		err := check(r, renames[:i], sides)
		if err != nil {
			return nil, err
		}
	}
	return renames, nil
}

// sidesOf returns the stores, and then the values of each version, label, option and variable that varies.
func sidesOf[R selection.Row](runs []R) (sides []side) {
	add := func(key, value string, spellings ...string) {
		if value != "" {
			sides = append(sides, side{storename.Rename{Key: key, Value: value}, append(spellings, value)})
		}
	}
	names := storename.Of(runs)
	for _, g := range selection.GroupBy(runs, "store") {
		store := g.Values[0]
		if !selection.Varies(g.Rows, versionKey) {
			add("store", store, names.Name(store), names.Release(store))
			continue
		}
		add("store", store, names.Name(store))
		for _, version := range selection.ValuesOf(g.Rows, versionKey) {
			add(versionKey, version, storename.Version(store, version), names.Versioned(store, version))
		}
	}
	for _, key := range selection.KeysOf(runs) {
		if !strings.Contains(key, ".") || strings.HasPrefix(key, selection.ParamPrefix) || !selection.Varies(runs, key) {
			continue
		}
		for _, value := range selection.ValuesOf(runs, key) {
			add(key, value)
		}
	}
	return sides
}

func (s side) isSpelled(word string) bool {
	word = strings.TrimPrefix(word, s.Key+":")
	return word != "" && slices.ContainsFunc(s.spellings, func(spelling string) bool { return strings.EqualFold(spelling, word) })
}

// find returns the one side that a word means. As in a selection, a store hides a setup that is named after it.
func find(sides []side, word string) (storename.Rename, error) {
	var matches []side
	for _, s := range sides {
		if s.Side() == word || s.Side() == "store:"+word {
			return s.Rename, nil
		}
		if s.isSpelled(word) {
			matches = append(matches, s)
		}
	}
	switch len(matches) {
	case 0:
		return storename.Rename{}, fmt.Errorf("%q matches no side of the selected runs, which have %s", word, list(sides))
	case 1:
		return matches[0].Rename, nil
	}
	return storename.Rename{}, fmt.Errorf("%q matches several sides: write one of %s", word, list(matches))
}

func list(sides []side) string {
	var words []string
	for _, s := range sides[:min(len(sides), maxListed)] {
		words = append(words, strings.TrimPrefix(s.Side(), "store:"))
	}
	if len(sides) > maxListed {
		words = append(words, "and others")
	}
	return strings.Join(words, ", ")
}

// check rejects a name that is not plain text, or that a reader would take for another side.
func check(r storename.Rename, earlier []storename.Rename, sides []side) error {
	isMarkup := func(c rune) bool { return !unicode.IsGraphic(c) || c == '`' || c == utf8.RuneError }
	if r.Name == "" || utf8.RuneCountInString(r.Name) > longestName || strings.ContainsFunc(r.Name, isMarkup) {
		return fmt.Errorf("invalid name %q: want 1 to %d printable characters without backquotes", r.Name, longestName)
	}
	for _, other := range earlier {
		if other.Name == r.Name {
			return fmt.Errorf("%s and %s are both named %q: give each its own name", other.Side(), r.Side(), r.Name)
		}
	}
	for _, other := range sides {
		confusable := other.Key == r.Key || other.Key == "store"
		if other.Side() != r.Side() && confusable && other.isSpelled(r.Name) {
			return fmt.Errorf("%q already means %s: choose another name for %s", r.Name, other.Side(), r.Side())
		}
	}
	return nil
}
