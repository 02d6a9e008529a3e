package compose

import (
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// This file decides which warnings a section shows, and which cells they mark.

// footnote is a warning that marks some cells.
type footnote struct {
	mark     string
	worst    comparison.Caveat
	bySeries map[string]comparison.Caveat // the part of the warning that names each series, or "" for none
	used     bool                         // some cell has the mark
}

func (f footnote) affects(series string, part comparison.Part) bool {
	if part.Op == comparison.AnyFault {
		part.Op = ""
	}
	return f.bySeries[series].SeverityFor("", series, part) == f.worst.Severity || f.bySeries[""].SeverityFor("", series, part) == f.worst.Severity
}

// footnotes returns the numbers of the warnings that affect a cell.
func (g *Grid) footnotes(at position, side int, m comparison.RunMetric) (marks string) {
	for i, f := range g.notes {
		hasWarning := func(r *comparison.Row) bool {
			return slices.ContainsFunc(warning.OfRun(r.Run), func(w record.Warning) bool {
				return w.Code == f.worst.Code && warning.Weight(w.Severity) >= warning.Weight(f.worst.Severity)
			})
		}
		affected := func(s *comparison.Series) bool {
			onOtherSide := g.hasCells[s] > 1 && f.worst.Runs > 0 && !slices.ContainsFunc(g.rowsAt(at, side, m), hasWarning)
			return f.affects(s.Name, at.Part) && !onOtherSide
		}
		if slices.ContainsFunc(at.setup.series[side], affected) {
			marks += f.mark
			g.notes[i].used = true
		}
	}
	return marks
}

// explainsNoCell reports whether a note only explains the mark of an operation that the finished tables omit.
func (g *Grid) explainsNoCell(n answer.Note) bool {
	return !g.detailed && slices.ContainsFunc(g.notes, func(f footnote) bool {
		return f.mark == n.Mark && !f.used && warning.KindOf(f.worst.Warning).Prominence == warning.Marked
	})
}

// mark gives a warning the next number, unless its cells have a [comparison.Mark] for it. A number on every cell
// would tell the reader nothing.
func (g *Grid) mark(n tables.Note, shown []*comparison.Series) string {
	if code := n.Caveats[0].Code; code == warning.OperationsFailed.Code || code == warning.RateNotReached.Code {
		return ""
	}
	const maxMarks = 9
	f := footnote{mark: tables.Superscript.Replace(strconv.Itoa(len(g.notes) + 1)), worst: n.Caveats[0], bySeries: map[string]comparison.Caveat{}}
	for _, caveat := range n.Caveats {
		for _, a := range caveat.Affects {
			f.bySeries[a.Series] = comparison.Caveat{Affects: append(f.bySeries[a.Series].Affects, a)}
		}
	}
	var affected, spared bool
	parts := slices.Concat(g.Answering(), g.Faults)
	if warning.KindOf(f.worst.Warning).Prominence == warning.Marked {
		parts = g.Parts
	}
	for _, s := range shown {
		// If several cells share a series, a warning about only some of its runs may spare one of the cells.
		maySpareCell := g.hasCells[s] > 1 && 0 < f.worst.Runs && f.worst.Runs < s.Runs
		for _, part := range parts {
			affected = affected || f.affects(s.Name, part)
			spared = spared || !f.affects(s.Name, part) || maySpareCell
		}
	}
	if !affected || !spared || len(g.notes) == maxMarks {
		return ""
	}
	g.notes = append(g.notes, f)
	return f.mark
}

// caveats returns the warnings about the shown results, except those that the rest of a short section makes needless.
func (g *Grid) caveats(shown []*comparison.Series) (caveats []comparison.Caveat) {
	all := g.Caveats
	if g.Sides != nil {
		all = g.Sides.Caveats
	}
	if g.detailed {
		return all
	}
	hasRow := map[string]bool{"": true}
	for _, s := range shown {
		hasRow[s.Name] = true
	}
	isShown := func(a comparison.Affected) bool {
		inPhase := a.Phase == "" || slices.Contains(g.Phases, a.Phase)
		return inPhase && (hasRow[a.Series] || a.Severity == record.SeverityInvalid)
	}
	onlyFaults := len(g.Faults) > 0 && g.Concluded.Findings.Concerns.Failures == nil
	for _, c := range all {
		c, affects := g.Narrow(c, isShown)
		kind := warning.KindOf(c.Warning)
		needless := kind.Prominence == warning.Stated || kind.FollowsFaults && onlyFaults
		if affects && (!needless || c.Severity == record.SeverityInvalid) {
			caveats = append(caveats, c)
		}
	}
	return caveats
}

// addWarnings adds the alerts, the warnings that explain a missing result and the main caveat. It names the other
// warnings, which the advice `more` leads to, and returns those on sides that are not like for like.
func (g *Grid) addWarnings(s *answer.Section, shown *concluded.Workload, more string) (unlike []comparison.Caveat) {
	notes := tables.MergeCaveats(g.caveats(shown.Series))
	main := g.mainCaveat(notes)
	isAlert := func(n tables.Note) bool {
		alert, _ := stateAlert(n, shown.Runs)
		return alert != ""
	}
	alerts := moreslices.Filter(notes, isAlert)
	others := moreslices.Filter(notes, func(n tables.Note) bool { return !isAlert(n) })
	notes = slices.Concat(alerts, others) // the alerts are printed first, so they get the first marks
	var further []string
	for _, n := range notes {
		worst := n.Caveats[0]
		prominence := warning.KindOf(worst.Warning).Prominence
		alert, invalid := stateAlert(n, shown.Runs)
		switch {
		case invalid:
			s.Alerts = append(s.Alerts, answer.Note{Text: alert, Invalid: worst.Severity == record.SeverityInvalid})
		case alert != "":
			s.Alerts = append(s.Alerts, answer.Note{Mark: g.mark(n, shown.Series), Text: alert})
		case prominence == warning.Unlike:
			unlike = append(unlike, worst)
		case prominence == warning.Marked:
			s.Warnings = append(s.Warnings, answer.Note{Mark: g.mark(n, shown.Series), Text: worst.String()})
			continue
		case g.detailed:
		case prominence == warning.Essential || worst.Code == main:
			s.Warnings = append(s.Warnings, answer.Note{Mark: g.mark(n, shown.Series), Text: n.Line()})
			if worst.Code == main {
				main = "" // only the first is the main caveat, because unrelated warnings can share a code
			}
		case worst.Severity != record.SeverityNote:
			further = append(further, worst.Code)
		}
		for i := 0; g.detailed && i < len(n.Caveats); i++ {
			s.Warnings = append(s.Warnings, answer.Note{Text: n.Caveats[i].String()})
		}
	}
	if len(further) > 0 {
		count := format.Count(len(further), format.If(len(s.Warnings) > 0, "more ")+"warning")
		s.Further = count + ": " + more + " to see " + finding.List(slices.Compact(further))
	}
	return unlike
}

// stateUnlike says why the sides of the finished tables are not like for like, unless only omitted setups are.
func (g *Grid) stateUnlike(caveats []comparison.Caveat) []answer.Note {
	found := g.Concluded.Findings
	var reasons []string
	summarized := g.isSummarized() && found.Unlike != ""
	if summarized {
		reasons = []string{found.Unlike}
	}
	for _, c := range caveats {
		stated := summarized
		if warning.UnequalPremise(c.Code) { // it concerns only some results, which the summary or the tables may omit
			stated = summarized && len(found.Conditions.Premises) > 0 || !g.shown.unlike
		}
		if !stated {
			reasons = append(reasons, c.Text)
		}
	}
	if g.shown.unlike && len(reasons) == 0 {
		reasons = []string{"the guarantees or the transports differ, or are unknown"}
	}
	if len(reasons) == 0 || g.unshared > 0 && !g.shown.unlike {
		return nil
	}
	return []answer.Note{{Mark: format.If(g.shown.unlike, answer.Unlike), Text: "Not like for like: " + strings.Join(reasons, "; ") + "."}}
}

// mainCaveat returns the code of the summary's main caveat. If the section states that anyway, or the summary is about
// other runs, the first caution takes its place.
func (g *Grid) mainCaveat(notes []tables.Note) string {
	main := g.Concluded.Caveat
	if main == nil && g.isSummarized() {
		return ""
	}
	first := ""
	for _, n := range notes {
		worst := n.Caveats[0]
		prominence := warning.KindOf(worst.Warning).Prominence
		if main != nil && worst.Code == main.Code {
			return main.Code
		}
		if first == "" && worst.Severity == record.SeverityCaution && (prominence == warning.Ordinary || prominence == warning.Essential) {
			first = worst.Code
		}
	}
	return first
}

// stateAlert returns the sentence of a warning that must precede the table, or "". It also reports whether values are invalid.
func stateAlert(n tables.Note, runs []*comparison.ComparedRun) (text string, invalid bool) {
	worst := n.Caveats[0]
	switch {
	case worst.Severity == record.SeverityInvalid:
		return "Invalid result, for reference only: " + n.Line() + "." + n.Remedy(), true
	case len(condition.Voided(runs, worst)) > 0:
		return condition.StateVoided(runs, worst, worst.Message) + " [" + worst.Code + "].", true
	case warning.KindOf(worst.Warning).Prominence == warning.NotAsAsked:
		return "Not measured as asked: " + n.Line() + ".", false
	}
	return "", false
}
