package kinds

import (
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	measured "github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/warning"
)

// mostNotes is the number of notes that a footer has room for.
const mostNotes = 2

// footer orders a figure's warnings by severity, starting with the warnings that
// invalidate the plotted values. Notes that do not fit move to the caption. The chart
// file's description has the full caption.
func (k Kind) footer(f *chart.Figure, l *comparison.Workload) {
	var first []string
	for _, c := range l.Caveats { // the most severe first
		if invalidates(c, l) {
			first = append(first, c.String())
		}
	}
	invalid := len(first)
	for _, c := range l.Caveats {
		if line := c.String(); slices.Contains(f.Warnings, line) && c.Severity != measured.SeverityNote && !slices.Contains(first, line) &&
			!slices.Contains(l.FewRepeats, line) { // the subtitle gives the number of runs, so other warnings matter more
			first = append(first, line)
		}
	}
	rest := slices.DeleteFunc(slices.Clone(f.Warnings), func(w string) bool { return slices.Contains(first, w) })
	f.Warnings = slices.Concat(first, rest)
	for i := range invalid {
		f.Warnings[i] = "Invalid result: " + f.Warnings[i]
	}
	if k.omits != nil {
		f.Warnings = slices.DeleteFunc(f.Warnings, func(w string) bool { return slices.Contains(k.omits(l), w) })
	}
	for _, c := range l.Caveats {
		if c.Code == warning.StoppedEarly.Code { // the footer shows only the first warning
			f.Notes = slices.Insert(f.Notes, 0, c.Message)
		}
	}
	if len(f.Notes) > mostNotes {
		f.Notes, f.Caption = f.Notes[:mostNotes], slices.Concat(f.Caption, f.Notes[mostNotes:])
	}
}

// invalidates reports whether a caveat makes any result of the workload unusable.
func invalidates(c comparison.Caveat, l *comparison.Workload) bool {
	return c.Severity == measured.SeverityInvalid && slices.ContainsFunc(l.Series, func(s *comparison.Series) bool {
		return slices.ContainsFunc(l.Parts, func(p comparison.Part) bool { return c.SeverityFor(l.Ref(), s.Name, p) == measured.SeverityInvalid })
	})
}
