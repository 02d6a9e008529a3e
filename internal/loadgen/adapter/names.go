package adapter

import (
	"path/filepath"
	"slices"
)

// Option is the name of the option that lists adapters.
const Option = "libraries"

// Names returns the names under which results list some adapters: a file's name, or its path if that is ambiguous.
func Names(adapters []string) (names []string) {
	for _, path := range adapters {
		name := filepath.Base(path)
		namesake := func(other string) bool { return other != path && filepath.Base(other) == name }
		if slices.ContainsFunc(adapters, namesake) {
			name = path
		}
		names = append(names, name)
	}
	return names
}
