package compose

import (
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/comparing/setupdiff"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload"
)

// Builder makes the one answer of `run`, `report`, `compare` and every gate. It judges nothing.
type Builder struct {
	Printer
	*concluded.Comparison // has the workloads that get a section

	selected           *concluded.Comparison     // has all workloads
	asked              []*difference.Differences // nil unless the user chose the sides
	scope              answer.Scope
	targets            bool    // the targets get their table
	omittedExperiments []int64 // known once the answer is built
}

// NewBuilder prepares the answer about a comparison. `asked` has the sides that the user asked to compare, and may be nil.
func (p Printer) NewBuilder(c *concluded.Comparison, asked []*difference.Differences) *Builder {
	b := &Builder{Printer: p, selected: c, asked: asked, scope: p.Scope}
	if b.detailed() {
		b.scope.Hidden = nil
	}
	shown := moreslices.Filter(c.Workloads, func(w *concluded.Workload) bool {
		if slices.Contains(b.scope.Hidden, w.Ref()) {
			return false
		}
		return asked == nil || b.askedOf(w) != nil || w.SearchVerdict() != nil
	})
	b.Comparison = c.With(shown)
	return b
}

// detailed reports whether the answer has every workload, metric and warning.
func (p Printer) detailed() bool { return p.More == "" }

func (b *Builder) askedOf(w *concluded.Workload) *difference.Differences {
	for _, d := range b.asked {
		if d.Workload == w.Workload {
			return d
		}
	}
	return nil
}

// build returns the answer. Searches are other questions, so their own answers precede the verdict.
func (b *Builder) build() (a answer.Answer) {
	searches := b.setSearchesAside()
	var grids []*Grid
	for _, w := range b.Workloads {
		g := b.GridOf(b.SubjectOf(w, b.askedOf(w)))
		g.printsVerdict = true
		grids = append(grids, g)
		a.Sections = append(a.Sections, b.Section(g))
	}
	a.Verdict = document.Document{searches, b.verdict(grids)}
	a.Alerts = b.Alerts(grids)
	a.Appendix = b.appendix(grids)
	a.Omitted = b.omitted(grids)
	a.Next = b.nextSteps(grids)
	b.omittedExperiments = b.experimentsBeyond(grids)
	return a
}

// GridOf arranges the results of a subject, with as much detail as the answer has.
func (b *Builder) GridOf(s Subject) *Grid {
	g := newGrid(s, b.asked == nil || b.detailed())
	g.detailed = b.detailed()
	return g
}

// verdict returns the verdict. If the tables show the results of a gate, the verdict does not list them again.
func (b *Builder) verdict(grids []*Grid) document.Block {
	if !slices.ContainsFunc(grids, func(g *Grid) bool { return g.gate != nil }) {
		return document.Document{VerdictWithNotes(b.Verdict), tables.ThresholdsBlock(b.Verdict)}
	}
	v := *b.Verdict
	v.Regressions = nil
	v.Suspects = nil
	v.Ungated = nil
	v.Gate = new(*v.Gate)
	v.Gate.Checked = moreslices.Map(v.Gate.Checked, func(c difference.Checked) difference.Checked {
		if len(c.Exceeded) > 0 {
			c.Exceeded = []string{format.Count(len(c.Exceeded), "result")}
		}
		return c
	})
	return document.Document{VerdictBlock(&v), tables.ThresholdsBlock(&v), document.Facts(v.Notes...)}
}

// Alerts reports a violated guarantee, unless it belongs to omitted experiments or the verdict has it.
func (b *Builder) Alerts(grids []*Grid) []answer.Note {
	violated := b.scope.Violated
	if len(grids) > 0 {
		violated = moreslices.Filter(violated, func(id int64) bool {
			return slices.ContainsFunc(grids, func(g *Grid) bool { return slices.Contains(comparison.ExperimentsOf(g.Runs), id) })
		})
	}
	where := finding.NameExperiments(violated)
	switch {
	case b.Verdict != nil && b.Verdict.Status == verdict.Violated:
		return nil
	case len(violated) > 0:
	case b.scope.Violated == nil && verdict.CountAttempts(b.Comparison.Comparison, 0).Violated > 0:
		where = format.Count(verdict.CountAttempts(b.Comparison.Comparison, 0).Violated, "run")
	default:
		return nil
	}
	return []answer.Note{{Text: "Verification failed in " + where + ": a store violated a guarantee.", Invalid: true}}
}

// Section returns the heading, the tables and the notes of one grid.
func (b *Builder) Section(g *Grid) (s answer.Section) {
	shown := g.shownRuns()
	s.Heading = condition.Heading(shown)
	s.Sides, s.Differs = g.differingSettings()
	unlike := g.addWarnings(&s, shown, b.askForMore())
	s.Tables = g.tables(b.namedMetrics())
	s.Alerts = append(s.Alerts, g.stateUnlike(unlike)...)
	s.Warnings = moreslices.Filter(s.Warnings, func(n answer.Note) bool { return !g.explainsNoCell(n) })
	s.Finding = b.finding(g)
	var facts []string
	if !g.statesVerdict() { // otherwise the verdict states the concerns
		facts = StateConcerns(g.Concluded)
	}
	if g.Sides != nil && !g.compares {
		facts = append(facts, "No side has a setup in common with the baseline, "+g.Names[0]+", so the table shows no changes.")
	}
	for _, text := range moreslices.Filter(append(facts, condition.StateFailover(shown.Runs)), isNotEmpty) {
		s.Alerts = append(s.Alerts, answer.Note{Text: text})
	}
	for i := range s.Tables {
		s.Tables[i] = g.inUserOrder(s.Tables[i])
		s.Tables[i].Bars = b.Bars
	}
	s.Footer = g.footer(s.Tables, shown)
	snapshot := *g // a copy, because the appendix adds to g.shown
	s.FooterOf = func(tables []answer.ValueTable) string { return snapshot.footer(tables, shown) }
	s.Headline = g.Ref() + ": " + strings.TrimSpace(g.Concluded.Targets+" "+WithoutContest(g.Workload, g.Concluded).Brief)
	s.Appendix = b.otherTables(g)
	overTime := b.tablesOverTime(g.Whole)
	if len(overTime) > 0 {
		s = answer.Section{Alerts: s.Alerts, Warnings: s.Warnings, Further: s.Further, Headline: s.Headline}
		s.Heading = format.If(len(b.Workloads) > 1, g.Ref())
		s.Appendix = changesDocument(b.Comparison, overTime)
		s.Footer = Paragraph(g.describeChecks(), b.askForMore()+" to compare the single runs too")
	}
	withoutIdleMark := func(n answer.Note) answer.Note {
		n.Mark = format.If(len(s.Tables) > 0, n.Mark)
		return n
	}
	s.Alerts = moreslices.Map(s.Alerts, withoutIdleMark)
	s.Warnings = moreslices.Map(s.Warnings, withoutIdleMark)
	return s
}

// StateConcerns returns the anomalies and shortfalls. It also returns the summary's claim if the primary metric is itself an anomaly.
func StateConcerns(s *summary.Summary) (sentences []string) {
	if s.Findings.Metric.Aggregation == metric.Worst && len(s.Sentences) > 0 {
		sentences = []string{s.Sentences[0]}
	}
	return slices.Concat(sentences, s.Findings.StateAnomalies(), s.Findings.StateShortfalls())
}

func (p Printer) namedMetrics() (figures []workload.MetricName) {
	for _, name := range moreslices.Filter(strings.Split(p.Metrics, ","), isNotEmpty) {
		figures = append(figures, workload.MetricName(name))
	}
	return figures
}

// differingSettings returns what differs between the sides, except for what they were selected and named by.
func (g *Grid) differingSettings() (sides []string, settings []answer.Setting) {
	if g.Sides == nil {
		return nil, nil
	}
	sides = g.Names
	selects := func(key string) bool { return key == "store" || slices.Contains(g.Sides.By, key) }
	if len(g.NamedBy) > 0 && !selects(g.NamedBy[0]) {
		sides = selectionsOf(g.Sides)
	}
	if g.NamedBy == nil && g.Sides.HasLongNames() {
		settings = []answer.Setting{{Name: "selection", Values: selectionsOf(g.Sides)}}
	}
	for _, r := range g.differs {
		if !slices.Contains(g.NamedBy, r.Key) || !selects(r.Key) {
			settings = append(settings, answer.Setting{Name: r.Name, Values: r.Values})
		}
	}
	return sides, settings
}

// finding returns who meets the targets, the verdict on the sides, and those of the shown experiments. It has no
// sentence on scaling.
func (b *Builder) finding(g *Grid) (sentences []string) {
	if g.Concluded.Targets != "" && !slices.Contains(tables.TargetsInVerdict(b.Comparison), g.Concluded.Targets) {
		sentences = append(sentences, g.Concluded.Targets)
	}
	shown := comparison.ExperimentsOf(g.Runs)
	judged := moreslices.Filter(g.Concluded.Experiments, func(e summary.ExperimentFinding) bool {
		return b.detailed() || e.Verdict != nil && slices.Contains(shown, e.Experiment)
	})
	found := g.Concluded.Findings
	for _, st := range found.Statements() {
		isScaling := st.Topic == finding.Nodes.Topic() || st.Topic == finding.Threads.Topic()
		inTable := st.Topic == finding.TopicValues || st.Topic == finding.TopicOmitted
		inHeading := st.Topic == finding.TopicConditions && len(g.setups) == 1
		isRedundant := inTable || inHeading
		if g.statesVerdict() && !isScaling && (!isRedundant || g.statesFinding()) {
			sentences = append(sentences, st.Text)
		}
	}
	if !g.statesVerdict() { // they qualify the values even without a leader
		sentences = append(sentences, found.Qualifiers()...)
	}
	sentences = append(sentences, moreslices.Filter([]string{g.stateUnequalSizes(), g.stateThreadWaits()}, isNotEmpty)...)
	return append(sentences, (&summary.Summary{Experiments: judged}).OtherFindings()...)
}

// stateUnequalSizes qualifies a verdict on stores whose clusters differ in size, or returns "".
func (g *Grid) stateUnequalSizes() string {
	i := slices.IndexFunc(g.differs, func(r setupdiff.Row) bool { return r.Key == "nodes" })
	if i < 0 || !g.statesVerdict() || !slices.Equal(g.NamedBy, []string{"store"}) {
		return ""
	}
	var sizes []string
	for side, nodes := range g.differs[i].Values {
		sizes = append(sizes, nodes+" for "+g.Names[side])
	}
	return "The numbers of nodes differ: " + finding.List(sizes) + "."
}

// stateThreadWaits names the longest waits that the outages of a workload's question hide, or returns "".
func (g *Grid) stateThreadWaits() string {
	var waits []string
	for _, s := range g.Series {
		for _, f := range s.Faults {
			wait := format.Duration(time.Duration(f.OfThread.Value)) + format.If(f.OfThreadIsTimeout, tables.TimeoutMark)
			if f.LeftThreadsWaiting() && len(g.Series) <= len(g.Names) && len(s.Faults) == 1 {
				waits = append(waits, wait+" on "+g.Workload.Names.Name(s.Store))
			}
		}
	}
	asked := g.Answers.Question != "" && g.AboutOutages() && g.gate == nil
	if asked && waits != nil {
		return "While the store accepted writes, a thread still waited for " + finding.List(waits) + "."
	}
	return ""
}

// tablesOverTime returns the tables over time that replace a workload's own tables. There are none unless the user
// has listed the experiments. A table must cover all of them, and have a control store or more than two experiments.
func (b *Builder) tablesOverTime(w *concluded.Workload) []*history.ResultTable {
	if !b.scope.Listed || b.detailed() || b.Metrics != "" {
		return nil
	}
	return moreslices.Filter(tables.OpeningOverTime(b.Comparison), func(t *history.ResultTable) bool {
		var covered []int64
		for _, row := range t.Rows {
			covered = append(covered, row.Experiment)
		}
		selected := comparison.ExperimentsOf(w.Selected().Runs)
		lacksSome := slices.ContainsFunc(selected, func(id int64) bool { return !slices.Contains(covered, id) })
		if t.Workload != w.Ref() || t.OfSizings() || lacksSome {
			return false
		}
		return t.Reference != "" || len(selected) > 2
	})
}

// nextSteps returns the most urgent command: to finish the experiment, to settle the comparison, or to draw it.
func (b *Builder) nextSteps(grids []*Grid) (steps []answer.Command) {
	var further []answer.Command
	command := func(text, line string) answer.Command {
		return answer.Command{Label: text, Line: escape.ShellLine(line)}
	}
	// The advice with the most repeats also settles the other workloads of its experiment.
	mostRepeatsFirst := func(x, y *Grid) int { return y.Concluded.RepeatsNeeded - x.Concluded.RepeatsNeeded }
	for _, g := range slices.SortedStableFunc(slices.Values(grids), mostRepeatsFirst) {
		s := g.Concluded
		if g.Whole.Unfinished != nil {
			return []answer.Command{command(g.Whole.Unfinished.Advice(), g.Whole.Unfinished.Command)}
		}
		isUseful := s.Command != "" || g.shown.tested || b.detailed()
		fitsSides := g.Sides != nil && (g.isSummarized() || !ranksAxis(s))
		if len(steps) == 0 && s.Advice() != "" && isUseful && fitsSides {
			steps = append(steps, command(s.Advice(), s.Command))
			if !g.shown.tested && s.LikeForLike() && !s.Findings.MakesFair && !b.detailed() {
				steps[0].Label = "For a verdict" + format.If(s.Findings.Longer != "", ", with "+s.Findings.Longer) + ":"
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
func (g *Grid) isWorthDrawing() bool {
	return g.compares || g.Asked == nil && len(g.Series)+len(g.faults) > 1
}

// changesDocument returns the list of changes for some tables of a comparison.
func changesDocument(c *concluded.Comparison, measured []*history.ResultTable) (doc document.Document) {
	if len(measured) > 0 {
		list := ChangesIn(c.OverTimeHistory, measured...)
		doc.Add(document.Paragraph(list.Headline+"."), list.document())
		doc.Add(optionalList(answer.RankFindings, "", list.Notes(measured...)), document.Paragraph(list.Footer()))
	}
	return doc
}

// ranksAxis reports whether the sides of a summary are the steps of a sweep.
func ranksAxis(s *summary.Summary) bool {
	return s.Differences != nil && slices.ContainsFunc(s.Differences.By, condition.IsAxis)
}

// WithoutContest returns a summary that names a sweep, instead of ranking its steps.
func WithoutContest(w *concluded.Workload, s *summary.Summary) *summary.Summary {
	if !ranksAxis(s) || len(s.Differences.Workload.Faults) > 0 || s.Findings.BySetup.All != nil && s.Findings.Decided() {
		return s
	}
	found := *s.Findings
	found.Concerns.Regressions = nil
	stated := *s
	stated.Sentences = moreslices.Filter([]string{
		"A sweep over " + SideKeys(s.Differences) + ", whose steps are not ranked.", found.StateConcerns(),
	}, isNotEmpty)
	stated.Brief = strings.Join(stated.Sentences, " ")
	stated.Ranking = nil
	if w.Part(s.Differences.Workload).Unfinished == nil && s.LikeForLike() {
		stated.RepeatsNeeded = 0
		stated.Command = ""
	}
	return &stated
}
