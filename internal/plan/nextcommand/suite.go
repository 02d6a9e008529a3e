package nextcommand

import (
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/plan/suitefile"
)

// ComparisonSuite is the suite that compares stores until its headline is decided.
const ComparisonSuite = "compare-stores"

// SizingSuite is the suite that measures which clusters carry a load.
const SizingSuite = "sizing"

// Comparison returns the command line that compares some stores.
func Comparison(stores []string) string {
	return "benchctl suite run " + ComparisonSuite + " --store " + strings.Join(stores, ",")
}

// Sizing returns the command line that sizes some stores, with a placeholder for the target.
func Sizing(stores []string) string {
	return "benchctl suite run " + SizingSuite + " --store " + strings.Join(stores, ",") + " --require TARGET"
}

// SuiteFlags are the flags of `run` that [AsComparisonSuite] passes on. Each takes a value.
var SuiteFlags = []string{"store", "nodes", "threads", "option", "env", "reads", "hardware", "disk", "fsync", "distance",
	"node-hosts", "node-cores", "node-cpu", "node-memory", "log-dir", "clients", "label", "seed", "data-dir", "archive"}

// AsComparisonSuite returns the command line that compares the same stores and setups with the
// suite, which has its own workload and repeats. It returns "" if the command chooses a workload or
// parameters, or has a flag whose effect the suite would lose.
func AsComparisonSuite(command string) string {
	words := word.FindAllString(command, -1)
	if len(words) < 2 || words[1] != "run" {
		return ""
	}
	kept := []string{words[0], "suite", "run", ComparisonSuite}
	for i := 2; i < len(words); i++ {
		flag, _, joined := strings.Cut(words[i], "=")
		end := i + 1
		if !joined {
			end = min(i+2, len(words))
		}
		name, isFlag := strings.CutPrefix(flag, "--")
		switch {
		case slices.Contains([]string{"--paired", "--notes", "--verbose", "-v"}, words[i]):
			continue
		case isFlag && slices.Contains(SuiteFlags, name):
			kept = append(kept, words[i:end]...)
		case flag != "--repeat":
			return ""
		}
		i = end - 1
	}
	return strings.Join(kept, " ")
}

// WithBudget returns a command line whose only --budget is the given one.
func WithBudget(command string, budget time.Duration) string {
	text := budget.String()
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return withoutFlags(command, "budget") + " --budget " + text
}

// WithShippedSuite returns an archived command line in which the newest version of its suite replaces one
// that has been removed. Advice must start from this form, because it has to be executable.
func WithShippedSuite(command string) string {
	arguments, _ := splitCommand(command)
	if len(arguments) < 3 || arguments[0] != "suite" {
		return command
	}
	ref := arguments[2]
	successor := suitefile.Successor(ref)
	if successor == "" {
		return command
	}
	return word.ReplaceAllStringFunc(command, func(w string) string {
		if unquoter.Replace(w) == ref {
			return successor
		}
		return w
	})
}
