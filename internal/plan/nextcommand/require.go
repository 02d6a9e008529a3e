package nextcommand

import (
	"slices"

	"github.com/benchctl/benchctl/internal/text/escape"
)

// WithTargets returns a command line that runs the same experiment with other targets. It returns "" if the
// command did not run an experiment.
func WithTargets(command string, targets []string) string {
	words := wordsOf(command)
	if !slices.Contains(words, "run") || slices.Contains(words, "--") {
		return ""
	}
	return withoutFlags(command, "require") + RequireFlags(targets)
}

// RequireFlags returns a flag for each target, each after a space.
func RequireFlags(targets []string) (flags string) {
	for _, target := range targets {
		flags += " --require " + escape.Shell(target)
	}
	return flags
}
