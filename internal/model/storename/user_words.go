package storename

import (
	"regexp"
	"strings"
)

// SourceKey is the key whose value is the file or publication from which a run was imported.
const SourceKey = "import-source"

// subject is something to which the user gave a value: a setting, the workload or the source of an import.
type subject struct {
	name   string // as a text has it before the value
	varies bool
}

const workloadKey = "workload"

var sizeOfSeries = regexp.MustCompile(`^(?:, | \()\d`)

// mayOwn reports whether a word between two parts of a warning may be the subject's value. The value follows the
// subject's name, as in "config redis". It stands alone if it names a side, or the workload of a gate's result.
func (s subject) mayOwn(before, after string) bool {
	switch {
	case strings.Contains(strings.ToLower(before), strings.ToLower(s.name)):
		return true
	case s.name == workloadKey:
		return before == "" && strings.HasPrefix(after, ":")
	}
	beginsSeries := sizeOfSeries.MatchString(after) || strings.HasPrefix(after, ", "+s.name)
	return s.varies && !beginsSeries
}

// userWords returns the words in the values of some runs' subjects, each with the subjects that have it.
func userWords[R Run[S], S ~settings](runs []R) map[string][]subject {
	words := map[string][]subject{}
	for name, values := range userValues(runs) {
		for value := range values {
			for _, word := range wordOrLiteral.FindAllString(value, -1) {
				parts := mention.FindStringSubmatch(word)
				if parts != nil {
					words[parts[1]] = append(words[parts[1]], subject{name, len(values) > 1})
				}
			}
		}
	}
	return words
}

// userValues returns the values of each subject, by its name. An option counts only if it varies within a store,
// because a text otherwise has it as name=value, and a default such as user=postgres is common.
func userValues[R Run[S], S ~settings](runs []R) map[string]map[string]bool {
	values := map[string]map[string]bool{}
	add := func(name, value string) {
		if values[name] == nil {
			values[name] = map[string]bool{}
		}
		values[name][value] = true
	}
	firstOptions := map[string]map[string]string{} // by store
	for _, r := range runs {
		add(workloadKey, r.Value(workloadKey))
		source := r.Value(SourceKey)
		if source != "" {
			add("import", source)
			add(r.Value("origin"), source)
		}
		given := settings(r.Given())
		for _, named := range []map[string]string{given.Labels, given.Params, given.Env} {
			for name, value := range named {
				add(name, value)
			}
		}
		first, seen := firstOptions[r.Value("store")]
		if !seen {
			firstOptions[r.Value("store")] = given.Options
			continue
		}
		for _, options := range []map[string]string{first, given.Options} {
			for name := range options {
				if first[name] != given.Options[name] {
					add(name, first[name])
					add(name, given.Options[name])
				}
			}
		}
	}
	return values
}
