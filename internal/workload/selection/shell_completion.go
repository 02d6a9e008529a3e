package selection

import (
	"maps"
	"slices"
	"strings"
)

// Known provides the keys and values that occur in an archive, on a best-effort basis.
type Known interface {
	Given() []string            // keys such as param.size
	Values(key string) []string // the key must be valid for [Lookup]
}

// Completion is a shell completion candidate, which may be a partial word.
type Completion struct{ Word, Help string }

// Complete returns the completions of `begun`, a partial word of an expression. A
// completion is a key, or a value that occurs in some run. `before` holds the preceding
// words. A candidate is omitted if `plain` returns false for it, because it would need
// quoting.
func Complete(before []string, begun string, known Known, plain func(string) bool) []Completion {
	key, values, named := strings.Cut(begun, ":")
	if !named {
		return completeKey(before, begun, known, plain)
	}
	seen := map[string]bool{}
	for _, value := range ValuesOfKey(key) {
		seen[value] = true
	}
	for _, value := range relativeValues[key] {
		seen[value] = true
	}
	if _, is := Lookup(key); is && key != Started {
		for _, value := range known.Values(key) {
			if inList(value) && plain(value) {
				seen[value] = true
			}
		}
	}
	listed := values[:strings.LastIndex(values, ",")+1] // the values that are complete, with their commas
	taken := strings.Split(listed, ",")
	var found []Completion
	for _, value := range slices.Sorted(maps.Keys(seen)) {
		if strings.HasPrefix(value, values[len(listed):]) && !slices.Contains(taken, value) {
			found = append(found, Completion{Word: key + ":" + listed + value})
		}
	}
	return found
}

// relativeValues holds the short forms that are offered for a key. See [Shorthand].
var relativeValues = map[string][]string{
	experimentKey: {Last, "previous"},
	Since:         {"today", "yesterday", "7d", "30d"},
	Until:         {"yesterday", "7d", "30d"},
}

// inList reports whether a value can appear unquoted in an expression, where a comma ends
// a value and a leading slash starts a regular expression.
func inList(value string) bool {
	return value != "" && !strings.Contains(value, ",") && !strings.HasPrefix(value, "/")
}

// completeKey returns the keys and keywords that start with `begun`, including the
// parameters, options, variables and labels that occur in runs.
func completeKey(before []string, begun string, known Known, plain func(string) bool) []Completion {
	var found []Completion
	add := func(word, help string) {
		if strings.HasPrefix(word, begun) {
			found = append(found, Completion{word, help})
		}
	}
	for _, k := range Keys {
		add(k.Name+":", k.Help)
	}
	given := known.Given()
	for _, prefix := range []string{ParamPrefix, OptionPrefix, EnvPrefix, LabelPrefix} {
		if !strings.Contains(begun, ".") {
			add(prefix, "")
			continue
		}
		for _, key := range given {
			if strings.HasPrefix(key, prefix) && plain(key) && inList(key) && !strings.Contains(key, ":") {
				add(key+":", "")
			}
		}
	}
	for _, word := range []string{Since, Until, Last} {
		add(word+":", "")
	}
	if len(found) == 0 { // a name alone is also a term, but only keys are offered while any matches
		for _, key := range namedBy[0] { // stores and workloads
			for _, name := range known.Values(key) {
				if inList(name) && plain(name) && !strings.Contains(name, ":") {
					add(name, key)
				}
			}
		}
	}
	if len(before) == 0 || before[len(before)-1] != "NOT" {
		add("NOT", "")
	}
	return found
}
