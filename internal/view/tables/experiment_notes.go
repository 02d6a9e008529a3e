package tables

import (
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/view/document"
)

// leadingNotes is the number of notes in a short answer and below a page's title. A history may have hundreds.
const leadingNotes = 3

// NotedExperiments returns the newest experiments with a note that an answer uses, and the number of earlier ones.
// An answer without a review does not use the `omitted` ones.
func NotedExperiments(c *concluded.Comparison, omitted ...int64) (newest []int64, earlier int) {
	if len(c.ExperimentNotes) == 0 {
		return nil, 0
	}
	used := slices.DeleteFunc(c.Experiments(), func(id int64) bool { return slices.Contains(omitted, id) })
	if c.Review != nil {
		used = slices.Sorted(slices.Values(c.Review.Experiments))
	} else if len(c.SelectedOf()) == 1 { // it may have no complete run
		used = slices.Collect(maps.Keys(c.ExperimentNotes))
	}
	noted := slices.DeleteFunc(used, func(id int64) bool { return c.ExperimentNotes[id] == "" })
	earlier = max(0, len(noted)-leadingNotes)
	return noted[earlier:], earlier
}

// NoteLines returns a line with the user's note on each of the experiments.
func NoteLines(c *concluded.Comparison, experiments []int64) (lines []string) {
	for _, id := range experiments {
		lines = append(lines, fmt.Sprintf("Note on experiment %d: %s", id, c.ExperimentNotes[id]))
	}
	return lines
}

// LiteralLines returns a [document.Literal] for each line.
func LiteralLines(lines []string) (block document.Compact) {
	for _, line := range lines {
		block = append(block, document.Literal(line))
	}
	return block
}
