package nextcommand

import (
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// SafeThreads is the most threads that benchctl chooses on its own. Their connections fit into the 4,096
// files that Linux lets a process open by default.
const SafeThreads = 2048

// MoreThreads returns the thread counts that continue a curve, or nil if there are none. It returns at
// least two, so that they show whether the curve still rises.
func MoreThreads(highest int) []int {
	counts := []int{2 * highest, 4 * highest, 8 * highest}
	switch {
	case counts[2] > limits.Threads.Int():
		return nil
	case counts[1] <= SafeThreads && counts[2] > SafeThreads:
		return counts[:2]
	}
	return counts
}

// WithThreads returns a command line that runs the same experiment with other thread counts. It returns
// "" if there are none, or if the command did not start an experiment.
func WithThreads(command string, counts []int) string {
	words := wordsOf(command)
	if len(counts) == 0 || !slices.Contains(words, "run") || slices.Contains(words, "--") {
		return ""
	}
	return withoutFlags(command, "threads") + " --threads " + strings.Join(moreslices.Map(counts, strconv.Itoa), ",")
}
