package report

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// note holds the caveats of one kind, the most severe first.
type note struct{ caveats []comparison.Caveat }

// merged groups caveats by kind. The most severe note comes first.
func merged(caveats []comparison.Caveat) []note {
	caveats = slices.Clone(caveats)
	slices.SortStableFunc(caveats, func(a, b comparison.Caveat) int { return warning.Weight(b.Severity) - warning.Weight(a.Severity) })
	var notes []note
	known := map[string]int{}
	for _, c := range caveats {
		kind := c.Code
		if kind == warning.Unclassified.Code || warning.KindOf(c.Warning).Prominence == warning.Marked {
			kind += c.Message
		}
		if _, is := known[kind]; !is {
			known[kind] = len(notes)
			notes = append(notes, note{})
		}
		notes[known[kind]].caveats = append(notes[known[kind]].caveats, c)
	}
	return notes
}

// text describes the note's worst caveat briefly. For a run warning, it omits the list of
// affected series.
func (n note) text(nameWorkload bool) string {
	worst := n.caveats[0]
	text := worst.Text
	if worst.Runs > 0 {
		text = worst.Message
	}
	if worst.Runs > 1 && worst.Numbers != nil {
		where := ""
		if nameWorkload && worst.Workload == "" {
			where = " in all workloads"
		}
		text += " (in the worst run; " + format.Count(worst.Runs, "run") + " were affected" + where + ")"
	} else if worst.Runs > 0 {
		text += ", in " + format.Count(worst.Runs, "run")
	}
	same := false
	similar := map[string]bool{}
	for _, c := range n.caveats[1:] {
		if c.Message != worst.Message {
			similar[c.Message] = true
		} else if c.Workload != worst.Workload {
			same = true
		}
	}
	if nameWorkload && worst.Workload != "" && !same {
		text = worst.Workload + ": " + text
	}
	if len(similar) > 0 {
		text += " (and " + format.Count(len(similar), "similar warning") + ")"
	}
	return text
}

// shortened returns text as one line. It drops whole clauses from the end of a long text,
// but never cuts the first clause or a parenthesis.
func shortened(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	const longestNote = 130
	var end, depth, n int
	for i, r := range text {
		n++
		if n > longestNote && end > 0 {
			return text[:end]
		}
		switch {
		case r == '(':
			depth++
		case r == ')':
			depth--
		case r == ';' && depth == 0:
			end = i
		}
	}
	return text
}
