package nextcommand

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// WithRepeats returns a command line that runs the same experiment with n repeats. It
// returns "" if the command did not run an experiment.
func WithRepeats(command string, n int) string {
	words := word.FindAllString(command, -1)
	if !slices.Contains(words, "run") || slices.Contains(words, "--") { // a flag cannot follow --
		return ""
	}
	return fmt.Sprintf("%s --repeat %d", withoutFlags(command, "repeat"), n)
}

// WithoutShort removes the flags that set any of the given parameters to one second or
// less, so that the workload's defaults apply. Flags with longer durations are kept,
// because those durations may exceed the defaults.
func WithoutShort(command string, params ...string) string {
	var kept []string
	words := word.FindAllString(command, -1)
	for i := 0; i < len(words); i++ {
		flag := words[i]
		last := i
		if !strings.Contains(flag, "=") && i+1 < len(words) {
			flag += "=" + words[i+1]
			last = i + 1
		}
		setting, isFlag := strings.CutPrefix(flag, "--")
		name, value, _ := strings.Cut(strings.TrimPrefix(setting, "param="), "=")
		if d, err := time.ParseDuration(value); isFlag && err == nil && d <= time.Second && slices.Contains(params, name) {
			i = last
			continue
		}
		kept = append(kept, words[i])
	}
	return strings.Join(kept, " ")
}
