// Package rerun derives new command lines from the archived command line of an experiment.
package rerun

import (
	"fmt"
	"regexp"
	"strings"
)

// word matches one word of a command line that was quoted for a POSIX shell.
var word = regexp.MustCompile(`(?:\$'(?:\\.|[^'\\])*'|'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s'"\\])+`)

// WithRepeats returns a command line that runs the same experiment with n repeats. It
// returns "" if the command did not run an experiment.
func WithRepeats(command string, n int) string {
	var kept []string
	words, runs := word.FindAllString(command, -1), false
	for i := 0; i < len(words); i++ {
		switch w := words[i]; {
		case w == "--":
			return "" // a flag cannot be appended
		case w == "--repeat":
			i++ // skip its value
		case !strings.HasPrefix(w, "--repeat="):
			kept, runs = append(kept, w), runs || w == "run"
		}
	}
	if !runs {
		return ""
	}
	return fmt.Sprintf("%s --repeat %d", strings.Join(kept, " "), n)
}
