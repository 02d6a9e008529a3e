package nextcommand

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/plan/design"
)

// OneRepeat is the flag with which a comparison runs only once.
const OneRepeat = "--repeat 1"

// WithRepeats returns a command line that runs the same experiment with n repeats. It
// returns "" if the command did not run an experiment.
func WithRepeats(command string, n int) string {
	words := wordsOf(command)
	if !slices.Contains(words, "run") || slices.Contains(words, "--") { // a flag cannot follow --
		return ""
	}
	return fmt.Sprintf("%s --repeat %d", withoutFlags(command, "repeat"), n)
}

// Rerun returns the command line of a new experiment with n independent repeats, and with a budget that
// allows them. It lengthens the phases that the parameters `tooShort` have shortened, and says what became
// longer, if anything. It returns "" if the command did not run an experiment.
func Rerun(command string, n int, pace design.Pace, tooShort ...string) (line, longer string) {
	command = onFreshClusters(command)
	line = WithoutShort(command, tooShort...)
	if line != command {
		longer = "longer runs"
		if line == WithoutShort(command, "warmup") {
			longer = "a longer warm-up"
		}
	}
	budget := pace.BudgetFor(n, longer != "")
	if budget > pace.Budget || pace.NeedsFlag {
		line = WithBudget(line, budget)
	}
	return WithRepeats(line, n), longer
}

// onFreshClusters removes --reuse-clusters, with which all runs on a cluster count as one repeat.
func onFreshClusters(command string) string {
	reuses := func(w string) bool { return w == "--reuse-clusters" || strings.HasPrefix(w, "--reuse-clusters=") }
	return strings.Join(slices.DeleteFunc(wordsOf(command), reuses), " ")
}

// WithoutShort removes the flags that set any of the given parameters to one second or
// less, so that the workload's defaults apply. Flags with longer durations are kept,
// because those durations may exceed the defaults.
func WithoutShort(command string, params ...string) string {
	var kept []string
	words := wordsOf(command)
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
