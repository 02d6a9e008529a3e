package report

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/views/document"
)

// The notes on experiments are the user's own words, so they are added after the stores have been renamed.

// leadingNotes is the number of notes in a short answer and below a page's title. A history may have hundreds.
const leadingNotes = 3

// notedExperiments returns the newest experiments with a note that an answer uses, and the number of earlier ones.
func notedExperiments(c *conclusion.Comparison) (newest []int64, earlier int) {
	if len(c.ExperimentNotes) == 0 {
		return nil, 0
	}
	used := c.Experiments()
	if c.Review != nil {
		used = slices.Sorted(slices.Values(c.Review.Experiments))
	} else if len(c.SelectedOf()) == 1 { // it may have no complete run
		used = slices.Collect(maps.Keys(c.ExperimentNotes))
	}
	noted := slices.DeleteFunc(used, func(id int64) bool { return c.ExperimentNotes[id] == "" })
	earlier = max(0, len(noted)-leadingNotes)
	return noted[earlier:], earlier
}

func noteLines(c *conclusion.Comparison, experiments []int64) (lines []string) {
	for _, id := range experiments {
		lines = append(lines, fmt.Sprintf("Note on experiment %d: %s", id, c.ExperimentNotes[id]))
	}
	return lines
}

func literalLines(lines []string) (block document.Compact) {
	for _, line := range lines {
		block = append(block, document.Literal(line))
	}
	return block
}

// experimentNotes returns the leading notes, or all notes in the full output.
func (t Terminal) experimentNotes(c *conclusion.Comparison) document.Block {
	if t.More == "" {
		return literalLines(noteLines(c, slices.Sorted(maps.Keys(c.ExperimentNotes))))
	}
	newest, earlier := notedExperiments(c)
	lines := noteLines(c, newest)
	if earlier > 0 {
		lines = append(lines, "Add "+t.More+" for the notes on earlier experiments.")
	}
	return literalLines(lines)
}

// addExperimentNotes puts the leading notes below the title, and any others into a last section.
func (p *Page) addExperimentNotes(c *conclusion.Comparison) {
	newest, _ := notedExperiments(c)
	p.notes = noteLines(c, newest)
	others := Table{Columns: []Column{{Name: "experiment", Right: true}, {Name: "note"}}}
	for _, id := range slices.Sorted(maps.Keys(c.ExperimentNotes)) {
		if !slices.Contains(newest, id) {
			others.Rows = append(others.Rows, []string{strconv.FormatInt(id, 10), c.ExperimentNotes[id]})
		}
	}
	if len(others.Rows) > 0 {
		p.Sections = append(p.Sections, Section{ID: "notes", Title: "Notes on other experiments", Tables: []Named{{Table: others}}})
	}
}
