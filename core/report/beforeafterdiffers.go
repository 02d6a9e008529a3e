package report

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/setupdiff"
	"github.com/benchctl/benchctl/internal/views/document"
)

// differs returns what differs between the sides, except for what their names already say.
func (t changeTable) differs() []setupdiff.Row {
	return without(setupdiff.Of(t.Differences), func(r setupdiff.Row) bool {
		return r.Kind == setupdiff.Store || len(t.Sides) > 2 && slices.Equal(t.By, []string{r.Key})
	})
}

func differsTable(rows []setupdiff.Row, sides []string) document.Block {
	if len(rows) == 0 {
		return nil
	}
	t := Table{Columns: []Column{{Name: "differs"}}}
	for _, side := range sides {
		t.Columns = append(t.Columns, Column{Name: side})
	}
	for _, r := range rows {
		t.Rows = append(t.Rows, append([]string{r.Name}, r.Values...))
	}
	return t.unsplit()
}

// shortNames names the sides by the setting that selects them, and experiments by a label or a version.
func (t changeTable) shortNames(differs []setupdiff.Row) []string {
	const longest = 12
	for _, r := range slices.Backward(differs) {
		namesExperiments := slices.Contains(t.By, "experiment") && (r.Kind == setupdiff.Label || r.Kind == setupdiff.Version)
		unfit := slices.ContainsFunc(r.Raw, func(value string) bool { return value == "" || len(value) > longest })
		if len(t.Sides) == 2 && !unfit && (namesExperiments || slices.Contains(t.By, r.Key)) {
			return r.Values
		}
	}
	return t.sides
}
