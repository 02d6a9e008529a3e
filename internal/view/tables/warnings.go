package tables

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Line returns a warning on one line, with its severity and its code.
func (n Note) Line() string {
	worst := n.Caveats[0].Warning
	worst.Text = strings.Join(strings.Fields(n.Text(false)), " ")
	return warning.Line(worst)
}

// Remedy returns the suggested remedy for the note's warning, preceded by a space, or "".
func (n Note) Remedy() string {
	if kind := warning.Lookup(n.Caveats[0].Code); kind != nil && kind.Remedy != "" {
		return " " + kind.Remedy
	}
	return ""
}

// Note holds the caveats of one kind, the most severe first.
type Note struct{ Caveats []comparison.Caveat }

// MergeCaveats groups caveats by kind. The most severe note comes first.
func MergeCaveats(caveats []comparison.Caveat) (notes []Note) {
	caveats = slices.Clone(caveats)
	slices.SortStableFunc(caveats, func(a, b comparison.Caveat) int { return warning.Weight(b.Severity) - warning.Weight(a.Severity) })
	kindOf := func(c comparison.Caveat) string {
		return c.Code + format.If(c.Code == warning.Unclassified.Code || warning.KindOf(c.Warning).Prominence == warning.Marked, c.Message)
	}
	for _, alike := range selection.Partition(caveats, kindOf) {
		notes = append(notes, Note{alike})
	}
	return notes
}

// Text describes the note's worst caveat briefly. For a run warning, it omits the list of
// affected series.
func (n Note) Text(nameWorkload bool) string {
	worst := n.Caveats[0]
	text := worst.Text
	if worst.Runs > 0 {
		text = worst.Message
	}
	ofThem := ""
	if 0 < worst.InvalidRuns && worst.InvalidRuns < worst.Runs {
		ofThem = ", " + format.Integer(worst.InvalidRuns) + " of them invalid"
	}
	if worst.Runs > 1 && worst.Numbers != nil {
		where := ""
		if nameWorkload && worst.Workload == "" {
			where = " in all workloads"
		}
		text += " (in the worst run; " + format.Count(worst.Runs, "run") + " were affected" + where + ofThem + ")"
	} else if worst.Runs > 0 {
		text += ", in " + format.Count(worst.Runs, "run") + ofThem
	}
	inOtherWorkloads := false
	similar := map[string]bool{}
	for _, c := range n.Caveats[1:] {
		if c.Message != worst.Message {
			similar[c.Message] = true
		} else if c.Workload != worst.Workload {
			inOtherWorkloads = true
		}
	}
	if nameWorkload && worst.Workload != "" && !inOtherWorkloads {
		text = worst.Workload + ": " + text
	}
	if len(similar) > 0 {
		text += " (and " + format.Count(len(similar), "similar warning") + ")"
	}
	return text
}
