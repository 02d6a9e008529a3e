// Package nextcommand derives new command lines from the archived command line or settings of an experiment.
package nextcommand

import (
	"regexp"
	"slices"
	"strings"
)

// word matches one word of a command line that was quoted for a POSIX shell.
var word = regexp.MustCompile(`(?:\$'(?:\\.|[^'\\])*'|'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s'"\\])+`)

// withoutFlags removes some flags, each of which takes a value.
func withoutFlags(command string, names ...string) string {
	var kept []string
	words := word.FindAllString(command, -1)
	for i := 0; i < len(words); i++ {
		flag, _, joined := strings.Cut(words[i], "=")
		name, isFlag := strings.CutPrefix(flag, "--")
		if !isFlag || !slices.Contains(names, name) {
			kept = append(kept, words[i])
		} else if !joined {
			i++ // skip its value
		}
	}
	return strings.Join(kept, " ")
}
