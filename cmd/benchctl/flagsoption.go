package main

import (
	"strings"

	"github.com/benchctl/benchctl/internal/values/input"
)

// parseOptions parses options of the form store.key=value,value,… into a map by store and
// key. If an option is repeated, the last occurrence wins.
func parseOptions(given []string) (map[string]map[string][]string, error) {
	options := map[string]map[string][]string{}
	for _, o := range given {
		key, values, ok := strings.Cut(o, "=")
		store, name, dotted := strings.Cut(key, ".")
		if ok && !dotted && key != "" {
			return nil, usagef("--option %q should be store.key=value or store.key=value,value,…; a workload's parameter is set with --param", o)
		}
		if !ok || !dotted || store == "" || name == "" {
			return nil, usagef("--option %q should be store.key=value or store.key=value,value,…", o)
		}
		if options[store] == nil {
			options[store] = map[string][]string{}
		}
		options[store][name] = splitSweep(values)
		if err := input.CheckList(options[store][name]); err != nil {
			return nil, usagef("--option %s: %w", key, err)
		}
	}
	return options, nil
}

// splitSweep splits a list of values at commas. A backslash escapes a literal comma.
func splitSweep(text string) []string {
	const kept = "\x00" // cannot occur in an argument
	values := strings.Split(strings.ReplaceAll(text, `\,`, kept), ",")
	for i := range values {
		values[i] = strings.ReplaceAll(values[i], kept, ",")
	}
	return values
}
