package report

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/escape"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/views/answer"
	"github.com/benchctl/benchctl/internal/views/document"
)

// builder makes the one answer of `run`, `report`, `compare` and every gate. It judges nothing.
type builder struct {
	Terminal
	*conclusion.Comparison // has the workloads that get a section

	selected *conclusion.Comparison    // has all workloads
	asked    []*comparison.Differences // nil unless the user chose the sides
	scope    answer.Scope
	targets  bool // the targets get their table
	rename   document.Renamer
}

func (t Terminal) builderOf(c *conclusion.Comparison, asked []*comparison.Differences) *builder {
	b := &builder{Terminal: t, selected: c, asked: asked, scope: t.Scope, rename: renamerOf(c)}
	if b.detailed() {
		b.scope.Hidden = nil
	}
	shown := without(c.Workloads, func(l *conclusion.Workload) bool {
		return slices.Contains(b.scope.Hidden, l.Ref()) || asked != nil && b.askedOf(l) == nil && l.SearchVerdict() == nil
	})
	b.Comparison = c.With(shown)
	return b
}

// detailed reports whether the answer has every workload, metric and warning.
func (t Terminal) detailed() bool { return t.More == "" }

func (b *builder) askedOf(l *conclusion.Workload) *comparison.Differences {
	for _, d := range b.asked {
		if d.Workload == l.Workload {
			return d
		}
	}
	return nil
}

// build returns the answer. Searches are other questions, so their own answers precede the verdict.
func (b *builder) build() (a answer.Answer) {
	searches := b.setSearchesAside()
	var grids []*grid
	for _, l := range b.Workloads {
		g := b.gridOf(b.subjectOf(l, b.askedOf(l)))
		grids = append(grids, g)
		a.Sections = append(a.Sections, b.section(g))
	}
	a.Verdict = b.rename.Document(searches, b.verdict(grids))
	a.Alerts = b.alerts(grids)
	a.Appendix = b.rename.Document(b.appendix(grids))
	a.Omitted = b.omitted(grids)
	a.Next = b.nextSteps(grids)
	return a
}

func (b *builder) gridOf(s subject) *grid {
	g := newGrid(s, b.asked == nil || b.detailed())
	g.detailed = b.detailed()
	return g
}

// verdict omits the lists of results that the tables have.
func (b *builder) verdict(grids []*grid) document.Block {
	if !slices.ContainsFunc(grids, func(g *grid) bool { return g.gate != nil }) {
		return document.Document{verdictWithNotes(b.Verdict), markdownThresholds(b.Verdict)}
	}
	v := *b.Verdict
	v.Regressions = nil
	v.Suspects = nil
	v.Ungated = nil
	v.Gate = new(*v.Gate)
	v.Gate.Checked = document.Map(v.Gate.Checked, func(c comparison.Checked) comparison.Checked {
		if len(c.Exceeded) > 0 {
			c.Exceeded = []string{format.Count(len(c.Exceeded), "result")}
		}
		return c
	})
	return document.Document{verdictBlock(&v), markdownThresholds(&v), document.Facts(v.Notes...)}
}

// alerts reports a violated guarantee, unless it belongs to omitted experiments or the verdict has it.
func (b *builder) alerts(grids []*grid) []answer.Note {
	violated := b.scope.Violated
	if len(grids) > 0 {
		violated = without(violated, func(id int64) bool {
			return !slices.ContainsFunc(grids, func(g *grid) bool { return slices.Contains(experimentsOf(g.Runs), id) })
		})
	}
	where := finding.NameExperiments(violated)
	switch {
	case b.Verdict != nil && b.Verdict.Status == comparison.StatusViolated:
		return nil
	case len(violated) > 0:
	case b.scope.Violated == nil && b.Attempts(0).Violated > 0:
		where = format.Count(b.Attempts(0).Violated, "run")
	default:
		return nil
	}
	return []answer.Note{{Text: "Verification failed in " + where + ": a store violated a guarantee.", Invalid: true}}
}

func (b *builder) section(g *grid) (s answer.Section) {
	shown := g.shownRuns()
	s.Heading = condition.Heading(shown)
	s.Sides, s.Differs = g.differingSettings()
	unlike := g.addWarnings(&s, shown, b.More)
	s.Tables = g.tables(b.namedMetrics())
	s.Alerts = append(s.Alerts, g.stateUnlike(unlike)...)
	s.Warnings = without(s.Warnings, g.explainsNoCell)
	s.Finding = b.finding(g)
	var facts []string
	if !g.statesFinding() { // which has the anomalies
		facts = stateAnomalies(g.summary)
	}
	facts = append(facts, phrase.If(g.sides != nil && !g.compares, "The sides have no setup in common, so nothing is compared."))
	for _, text := range without(append(facts, condition.StateFailover(shown.Runs)), is("")) {
		s.Alerts = append(s.Alerts, answer.Note{Text: text})
	}
	for i := range s.Tables {
		s.Tables[i] = g.inUserOrder(s.Tables[i])
		s.Tables[i].Bars = b.Bars
	}
	s.Footer = g.footer(s.Tables, shown)
	ofTables := *g // the appendix adds to g.shown
	s.FooterOf = func(tables []answer.Table) string { return b.rename.Note(ofTables.footer(tables, shown)) }
	s.Headline = g.Ref() + ": " + strings.TrimSpace(g.summary.Targets+" "+withoutContest(g.Workload, g.summary).Brief)
	s.Appendix = b.rename.Document(b.otherTables(g))
	overTime := b.tablesOverTime(g.selected)
	if len(overTime) > 0 {
		s = answer.Section{Alerts: s.Alerts, Warnings: s.Warnings, Further: s.Further, Headline: s.Headline}
		s.Heading = phrase.If(len(b.Workloads) > 1, g.Ref())
		s.Appendix = b.rename.Document(changesDocument(b.Comparison, overTime))
		s.Footer = paragraph(g.describeChecks(), "add "+b.More+" to compare the single runs too")
	}
	renameNote := func(n answer.Note) answer.Note {
		n.Text = b.rename.Note(n.Text)
		n.Mark = phrase.If(len(s.Tables) > 0, n.Mark)
		return n
	}
	s.Alerts = document.Map(s.Alerts, renameNote)
	s.Warnings = document.Map(s.Warnings, renameNote)
	s.Finding = b.rename.Each(s.Finding)
	s.Footer = b.rename.Note(s.Footer)
	s.Headline = b.rename.Text(s.Headline)
	return s
}

// stateAnomalies also returns the summary's claim if the primary metric is itself an anomaly.
func stateAnomalies(s *comparison.Summary) (sentences []string) {
	if s.Findings.Metric.Aggregation == metric.Worst && len(s.Sentences) > 0 {
		sentences = []string{s.Sentences[0]}
	}
	return append(sentences, s.Findings.StateAnomalies()...)
}

func (t Terminal) namedMetrics() (figures []workload.Figure) {
	for _, name := range without(strings.Split(t.Metrics, ","), is("")) {
		figures = append(figures, workload.Figure(name))
	}
	return figures
}

// differingSettings returns what differs between the sides, except for what they were selected and named by.
func (g *grid) differingSettings() (sides []string, settings []answer.Setting) {
	if g.sides == nil {
		return nil, nil
	}
	sides = g.names
	selects := func(key string) bool { return key == "store" || slices.Contains(g.sides.By, key) }
	if len(g.namedBy) > 0 && !selects(g.namedBy[0]) {
		sides = selectionsOf(g.sides)
	}
	if g.namedBy == nil && g.sides.HasLongNames() {
		settings = []answer.Setting{{Name: "selection", Values: selectionsOf(g.sides)}}
	}
	for _, r := range g.differs {
		if !slices.Contains(g.namedBy, r.Key) || !selects(r.Key) {
			settings = append(settings, answer.Setting{Name: r.Name, Values: r.Values})
		}
	}
	return sides, settings
}

// finding returns who meets the targets, the verdicts of the shown experiments, and the summary's sentences
// without those on scaling.
func (b *builder) finding(g *grid) (sentences []string) {
	if g.summary.Targets != "" && !slices.Contains(targetsInVerdict(b.Comparison), g.summary.Targets) {
		sentences = append(sentences, g.summary.Targets)
	}
	shown := experimentsOf(g.Runs)
	judged := without(g.summary.Experiments, func(e comparison.ExperimentFinding) bool {
		return !b.detailed() && (e.Verdict == nil || !slices.Contains(shown, e.Experiment))
	})
	for _, st := range g.summary.Findings.Statements() {
		isScaling := st.Topic == finding.Nodes.Topic() || st.Topic == finding.Threads.Topic()
		if g.statesFinding() && !isScaling {
			sentences = append(sentences, st.Text)
		}
	}
	rising := setupsOf(g.summary).StateRising()
	if rising != "" && !g.statesFinding() { // it qualifies the values even without a leader
		sentences = append(sentences, rising+".")
	}
	return append(sentences, (&comparison.Summary{Experiments: judged}).OtherFindings()...)
}

// tablesOverTime returns the tables that replace a workload's own. These need listed experiments, which have a
// control store or number more than two.
func (b *builder) tablesOverTime(l *conclusion.Workload) []*overtime.Table {
	if !b.scope.Listed || b.detailed() || b.Metrics != "" {
		return nil
	}
	return without(openingTables(b.Comparison), func(t *overtime.Table) bool {
		var covered []int64
		for _, row := range t.Rows {
			covered = append(covered, row.Experiment)
		}
		lacksSome := len(without(experimentsOf(l.Selected().Runs), among(covered))) > 0
		return t.Workload != l.Ref() || lacksSome || t.Reference == "" && len(experimentsOf(l.Selected().Runs)) <= 2
	})
}

// nextSteps returns the most urgent command: to finish the experiment, to settle the comparison, or to draw it.
func (b *builder) nextSteps(grids []*grid) (steps []answer.Command) {
	var further []answer.Command
	command := func(text, line string) answer.Command {
		return answer.Command{Label: b.rename.Text(text), Line: escape.ShellLine(line)}
	}
	// The advice with the most repeats also settles the other workloads of its experiment.
	for _, g := range slices.SortedStableFunc(slices.Values(grids), func(x, y *grid) int { return y.summary.RepeatsNeeded - x.summary.RepeatsNeeded }) {
		s := g.summary
		if g.selected.Unfinished != nil {
			return []answer.Command{command(g.selected.Unfinished.Advice(), g.selected.Unfinished.Command)}
		}
		isUseful := s.Command != "" || g.shown.tested || b.detailed()
		if len(steps) == 0 && s.Advice() != "" && isUseful && g.sides != nil && (g.isSummarized() || !ranksAxis(s)) {
			steps = append(steps, command(s.Advice(), s.Command))
			if !g.shown.tested && s.LikeForLike() && !s.Findings.MakesFair && !b.detailed() {
				steps[0].Label = "For a verdict" + phrase.If(s.Findings.Lengthens, ", with longer phases") + ":"
			}
		}
		for _, suggestion := range s.Suggestions {
			if b.detailed() || suggestion.Command == s.Findings.MoreThreads {
				further = append(further, command(suggestion.Text, suggestion.Command))
			}
		}
	}
	steps = slices.Compact(append(steps, further...))
	if len(steps) == 0 && b.Plot != "" && len(grids) == 1 && grids[0].isWorthDrawing() {
		steps = append(steps, answer.Command{Label: "To draw it:", Line: b.Plot})
	}
	return steps
}

// isWorthDrawing reports whether the asked sides could be compared, or else there are several series or a fault.
func (g *grid) isWorthDrawing() bool {
	return g.compares || g.asked == nil && len(g.Series)+len(g.faults) > 1
}
