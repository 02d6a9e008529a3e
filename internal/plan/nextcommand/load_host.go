package nextcommand

import "slices"

// WithLoadHost returns a command line that runs the same experiment with its load on a host whose name
// is a placeholder. It returns "" if the command did not start an experiment.
func WithLoadHost(command string) string {
	words := wordsOf(command)
	if !slices.Contains(words, "run") || slices.Contains(words, "--") {
		return ""
	}
	return withoutFlags(command, "hosts") + " --hosts ssh:LOAD"
}
