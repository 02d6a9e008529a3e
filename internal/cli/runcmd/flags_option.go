package runcmd

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/input"
)

// parseOptions parses options of the form store.key=value,value,… into a map by store and
// key. If an option is repeated, the last occurrence wins.
func parseOptions(given []string) (map[string]map[string][]string, error) {
	options := map[string]map[string][]string{}
	for _, o := range given {
		key, values, ok := strings.Cut(o, "=")
		store, name, dotted := strings.Cut(key, ".")
		if ok && !dotted && key != "" {
			return nil, cmdenv.Usagef("--option %q should be store.key=value or store.key=value,value,…; a workload's parameter is set with --param", o)
		}
		if !ok || !dotted || store == "" || name == "" {
			return nil, cmdenv.Usagef("--option %q should be store.key=value or store.key=value,value,…", o)
		}
		if options[store] == nil {
			options[store] = map[string][]string{}
		}
		options[store][name] = splitSweep(values)
		if err := input.CheckList(options[store][name]); err != nil {
			return nil, cmdenv.Usagef("--option %s: %w", key, err)
		}
	}
	return options, nil
}

// splitSweep splits a list of values at its commas, except those after a backslash or inside balanced brackets or braces.
func splitSweep(text string) (values []string) {
	var commas, open []int // offsets of the separating commas, and of the brackets that are not closed yet
	for i, c := range text {
		last := len(open) - 1
		switch {
		case c == ',' && !strings.HasSuffix(text[:i], `\`):
			commas = append(commas, i)
		case c == '[' || c == '{':
			open = append(open, i)
		case last >= 0 && closesBracket(c, text[open[last]]):
			commas = slices.DeleteFunc(commas, func(at int) bool { return at > open[last] })
			open = open[:last]
		}
	}
	start := 0
	for _, end := range append(commas, len(text)) {
		values = append(values, strings.ReplaceAll(text[start:end], `\,`, ","))
		start = end + 1
	}
	return values
}

func closesBracket(c rune, opening byte) bool {
	return opening == '[' && c == ']' || opening == '{' && c == '}'
}
