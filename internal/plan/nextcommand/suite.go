package nextcommand

import (
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/plan/design"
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
	successor := design.SuiteSuccessor(ref)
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
