package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/warning"
	"github.com/benchctl/benchctl/internal/views/document"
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
		if kind == warning.Unclassified.Code {
			kind += c.Message
		}
		if _, is := known[kind]; !is {
			known[kind], notes = len(notes), append(notes, note{})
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
	same, similar := false, map[string]bool{}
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

const (
	// mostNotes is the maximum number of note lines in the terminal, including the line
	// that counts the omitted notes.
	mostNotes = 5
	// longestNote is the number of characters after which a note loses its later clauses.
	longestNote = 130
)

// superscripts link table cells to notes.
var superscripts = [mostNotes - 1]string{"¹", "²", "³", "⁴"}

// footnotes are the few notes that the terminal shows below its tables.
type footnotes struct {
	warnings  []footnote
	facts     []string
	hidden    int
	unshown   int // the hidden notes that are warnings
	brevity   brevity
	several   bool // there are several workloads
	oneCaveat bool // see keepOnly

	onlyMeans bool // omits the operations behind a mean
}

// footnote is a warning with the results that it marks.
type footnote struct {
	note
	aside    bool                         // it affects no result of the main setup
	mark     string                       // empty if no cell is marked
	bySeries map[string]comparison.Caveat // the part of the note that names each series, or "" for none
}

// newFootnotes chooses at most `room` notes: warnings by severity, and then facts.
// `details` counts further notes that only the full output has.
func newFootnotes(c *comparison.Comparison, caveats []comparison.Caveat, facts []string, details, room int) *footnotes {
	f := &footnotes{hidden: details, several: len(c.Workloads) > 1}
	marks := superscripts[:]
	for _, n := range merged(caveats) {
		if len(f.warnings) == room {
			f.hidden++
			f.unshown++
			continue
		}
		one := footnote{note: n, bySeries: map[string]comparison.Caveat{}}
		for _, caveat := range n.caveats {
			for _, a := range caveat.Affects {
				part := one.bySeries[a.Series]
				part.Affects = append(part.Affects, a)
				one.bySeries[a.Series] = part
			}
		}
		// A mark on every cell would tell the reader nothing, unless the note invalidates
		// the results.
		if some, all := one.reach(c); some && len(marks) > 0 && (!all || n.caveats[0].Severity == record.SeverityInvalid) {
			one.mark, marks = marks[0], marks[1:]
		}
		f.warnings = append(f.warnings, one)
	}
	f.facts = facts[:min(len(facts), room-len(f.warnings))]
	f.hidden += len(facts) - len(f.facts)
	return f
}

// line returns the warning with its mark and its code.
func (f footnote) line(nameWorkload bool) string {
	worst := f.caveats[0].Warning
	worst.Text = strings.TrimSpace(f.mark + " " + shortened(f.text(nameWorkload)))
	return warning.Line(worst)
}

// affects reports whether the note applies to a result with the severity of the note's
// worst caveat.
func (f footnote) affects(l *comparison.Workload, series string, part comparison.Part) bool {
	if part.Op == comparison.AnyFault {
		part.Op = ""
	}
	ref, severity := l.Ref(), f.caveats[0].Severity
	return f.bySeries[series].SeverityFor(ref, series, part) == severity || f.bySeries[""].SeverityFor(ref, series, part) == severity
}

// reach reports whether the note affects some of the results, and whether it affects all.
func (f footnote) reach(c *comparison.Comparison) (some, all bool) {
	all = true
	for _, l := range c.Workloads {
		parts := slices.Concat(l.Answering(), l.Faults)
		for _, s := range l.Series {
			for _, part := range parts {
				affected := f.affects(l, s.Name, part)
				if some, all = some || affected, all && affected; some && !all {
					return true, false
				}
			}
		}
	}
	return some, all
}

// marked appends footnote marks to the last of a result's cells. It adds the mark of each
// note that affects the result in any of the given series. A nil receiver marks nothing.
func (f *footnotes) marked(cells []string, l *comparison.Workload, part comparison.Part, series ...string) []string {
	if f == nil || cells[0] == "" || cells[0] == "–" {
		return cells
	}
	marks := f.marksOf(l, []comparison.Part{part}, series...)
	last := len(cells) - 1
	cells[last] = strings.TrimSpace(cells[last] + " " + marks)
	return cells
}

// marksOf returns the marks of the notes that affect any of the parts in any of the series. The
// receiver may be nil.
func (f *footnotes) marksOf(l *comparison.Workload, parts []comparison.Part, series ...string) (marks string) {
	if f == nil {
		return ""
	}
	for _, w := range f.warnings {
		affected := func(name string) bool {
			return slices.ContainsFunc(parts, func(part comparison.Part) bool { return w.affects(l, name, part) })
		}
		if w.mark != "" && slices.ContainsFunc(series, affected) {
			marks += w.mark
		}
	}
	return marks
}

// brevityOrNone returns 0 for a nil receiver, which stands for the full output.
func (f *footnotes) brevityOrNone() brevity {
	if f == nil {
		return 0
	}
	return f.brevity
}

// setAside marks the warnings that are only about other series than those of the headline.
func (f *footnotes) setAside(main []string) {
	for i, w := range f.warnings {
		f.warnings[i].aside = w.caveats[0].Severity != record.SeverityInvalid && !w.concerns(main)
	}
}

func (n note) concerns(series []string) bool {
	named := func(a comparison.Affected) bool { return a.Series == "" || slices.Contains(series, a.Series) }
	return slices.ContainsFunc(n.caveats, func(c comparison.Caveat) bool {
		return len(c.Affects) == 0 || slices.ContainsFunc(c.Affects, named)
	})
}

// keepOnly leaves every note but the main caveat to the full output, and the findings on nodes and threads too.
func (f *footnotes) keepOnly(main *comparison.Caveat) {
	f.oneCaveat = true
	f.brevity = withoutReplication
	f.hidden += len(f.facts)
	f.facts = nil
	for i, w := range slices.Backward(f.warnings) {
		if w.caveats[0].Severity != record.SeverityInvalid && (main == nil || w.caveats[0].Code != main.Code) {
			f.omitWarning(i)
		}
	}
	if main != nil && !slices.ContainsFunc(f.warnings, func(w footnote) bool { return w.caveats[0].Code == main.Code }) {
		f.warnings = append(f.warnings, footnote{note: note{[]comparison.Caveat{*main}}})
		f.unshown--
	}
}

// shorten leaves the least important note or finding to the full output, and reports whether there was
// one. It keeps the most severe warning about the main setup, and all that invalidate a result.
func (f *footnotes) shorten() bool {
	last := len(f.warnings) - 1
	below := func(severity record.Severity) bool {
		return last > 0 && warning.Weight(f.warnings[last].caveats[0].Severity) < warning.Weight(severity)
	}
	aside := -1
	for i, w := range f.warnings {
		if w.aside {
			aside = i
		}
	}
	switch {
	case len(f.facts) > 0:
		f.facts = f.facts[:len(f.facts)-1]
		f.hidden++
	case below(record.SeverityCaution):
		f.omitWarning(last)
	case f.brevity < withoutThreads:
		f.brevity++
	case aside >= 0:
		f.omitWarning(aside)
	case below(record.SeverityInvalid):
		f.omitWarning(last)
	case f.brevity < withoutReplication:
		f.brevity++
	default:
		return false
	}
	return true
}

// omitWarning leaves a warning to the full output, and numbers the marks of the others without a gap.
func (f *footnotes) omitWarning(i int) {
	f.warnings = slices.Delete(slices.Clone(f.warnings), i, i+1) // copies of f share the slice
	f.unshown++
	f.hidden++
	marks := superscripts[:]
	for i, w := range f.warnings {
		if w.mark != "" {
			f.warnings[i].mark = marks[0]
			marks = marks[1:]
		}
	}
}

// block returns the notes. A page that is too short omits the facts, and then the warnings that
// [footnotes.shorten] would omit, unless they mark a cell.
func (f *footnotes) block(more string) document.Block {
	fewer := *f
	fewer.warnings = slices.Clone(f.warnings)
	for i := range fewer.warnings {
		fewer.warnings[i].aside = false // the table already has its marks
	}
	for len(fewer.facts) > 0 {
		fewer.shorten()
	}
	warnings := fewer.list(more)
	for len(fewer.warnings) > 0 && fewer.warnings[len(fewer.warnings)-1].mark == "" {
		if !fewer.shorten() {
			break
		}
	}
	short := document.Optional{Rank: rankFurtherFindings, Full: warnings, Short: fewer.list(more)}
	return document.Optional{Rank: rankBackground, Full: f.list(more), Short: short}
}

// list returns the notes. The last item tells the reader to use the option `more` to see
// all notes.
func (f *footnotes) list(more string) document.List {
	var warnings, facts []string
	for _, n := range f.warnings {
		warnings = append(warnings, n.line(f.several))
	}
	for _, fact := range f.facts {
		facts = append(facts, shortened(fact))
	}
	last := fmt.Sprintf("add %s to see all tables and notes", more)
	switch {
	case f.unshown > 0:
		last = format.Count(f.unshown, "more warning") + ": " + last
	case f.hidden > 0:
		last = format.Count(f.hidden, "more note") + ": " + last
	}
	return slices.Concat(document.Warnings(warnings...), document.Facts(facts...), document.Facts(last))
}

// shortened returns text as one line. It drops whole clauses from the end of a long text,
// but never cuts the first clause or a parenthesis.
func shortened(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	end, depth, n := 0, 0, 0
	for i, r := range text {
		if n++; n > longestNote && end > 0 {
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

// fitNotes returns as many of the notes as let a result fit on one screen. If the table is too
// long for that anyway, it returns all of them. The operations behind a mean do not count.
func fitNotes(notes *footnotes, result func(*footnotes) document.Block) (_ *footnotes, fits bool) {
	fewer := *notes
	fewer.onlyMeans = true
	for document.Lines(result(&fewer), screenColumns) > screenLines {
		if !fewer.shorten() {
			return notes, false
		}
	}
	fewer.onlyMeans = false
	return &fewer, true
}

// footnotes chooses the notes that fit in the given number of lines. It returns nil if all
// notes are to be printed. `details` is the number of the caller's own notes that appear
// only in the full output.
func (t Terminal) footnotes(c *comparison.Comparison, caveats []comparison.Caveat, details, lines int) *footnotes {
	if t.More == "" {
		return nil
	}
	concluded := !slices.ContainsFunc(c.Workloads, func(l *comparison.Workload) bool { return l.Summary == nil || len(l.Summary.Ranking) == 0 })
	shown := slices.DeleteFunc(slices.Clone(caveats), func(caveat comparison.Caveat) bool {
		return concluded && caveat.Code == warning.UnequalGuarantees.Code || caveat.Code == warning.FewRepeats.Code && hasIntervals(c, caveat.Workload)
	})
	return newFootnotes(c, shown, slices.Concat(c.Verified, c.Machines), details+len(c.Guarantees)+min(1, len(caveats)-len(shown)), lines-1)
}
