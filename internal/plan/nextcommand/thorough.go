package nextcommand

import (
	"slices"
	"strings"
)

// Thorough returns the command line that runs the thorough form of a suite. It returns "" unless the
// command runs a quick form with the suite's own duration, because only then would it measure for longer.
func Thorough(command string) string {
	words := wordsOf(command)
	prevents := func(w string) bool {
		return w == "--" || w == "--duration" || strings.HasPrefix(w, "--thorough") || strings.Contains(w, "duration=")
	}
	if !slices.Contains(words, "suite") || slices.ContainsFunc(words, prevents) {
		return ""
	}
	return command + " --thorough"
}
