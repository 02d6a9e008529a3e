package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/views/document"
)

// DifferenceSections returns the tables and notes of a comparison of two selections, for a web
// page. It calls the sides "before" and "after", because selections are too long for names. The
// table of the metric `first` comes first.
func DifferenceSections(all []*comparison.Differences, c *comparison.Comparison, first string) (sections []Section) {
	if len(all) == 0 {
		return nil
	}
	before, after := all[0].Sides[0].Name, all[0].Sides[1].Name
	names, roles := renameSides(before, after), renameSides("baseline", "candidate")
	for i, d := range all {
		labels := renameSides(d.Label(0), d.Label(1))
		s := Section{ID: "difference-" + strconv.Itoa(i+1), Title: d.Ref + ": after against before", Text: []string{"Before: " + before, "After: " + after}}
		if note := pipeliningNote(d.Workload); note != "" {
			s.Text = append(s.Text, note)
		}
		changes := changeTableOf(d, nil)
		changes.sides = []string{"before", "after"}
		for _, t := range d.Tables {
			table := namedDifference(changes, t)
			for j, row := range table.Rows {
				table.Rows[j] = document.Map(row, func(cell string) string { return roles.Replace(labels.Replace(cell)) })
			}
			at := len(s.Tables)
			if t.Name == cmp.Or(first, d.Primary) {
				at = 0
			}
			s.Tables = slices.Insert(s.Tables, at, table)
		}
		sections = append(sections, s)
	}
	facts, warnings := allNotes(all, c)
	for i, text := range warnings {
		warnings[i] = names.Replace(text)
	}
	notes := Section{ID: "notes", Title: "Caveats and notes", Groups: []Group{{Notes: append(warnings, facts...)}}}
	return append(sections, notes)
}

// renameSides replaces the names of two sides by "before" and "after".
func renameSides(before, after string) *strings.Replacer {
	if len(after) > len(before) { // one name may be the start of the other
		return strings.NewReplacer(after, "after", before, "before")
	}
	return strings.NewReplacer(before, "before", after, "after")
}
