package results

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/analysis/summary"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
)

// This file adds the rows of a review that hold figures: those of each setup, operation and variant.

// maxParts is the number of operations or phases that get a row.
const maxParts = 3

// addFigures adds the rows of a workload whose answer compares no setups. If a fault was injected, its outage is
// the question, unless the workload declares another.
func (s questionRows) addFigures() {
	l := s.part.Workload.Basis()
	for _, shown := range s.part.series {
		hasSameSize := func(other *comparison.Series) bool {
			return other != shown && other.Store == shown.Store && other.Rows[0].Nodes == shown.Rows[0].Nodes && other.Rows[0].Threads == shown.Rows[0].Threads
		}
		if slices.ContainsFunc(l.Series, hasSameSize) {
			s.note("of several settings, the rows show " + shown.Name)
		}
	}
	m := l.Primary()
	outages := l.AnsweringOf(workload.FigureOutage)
	if !m.Fault && len(outages) > 0 {
		s.addFigure(comparison.MetricOf(workload.FigureOutage), outages)
		if !l.Answers.Declared {
			return
		}
	}
	parts := l.AnsweringOf(workload.Figure(m.Name))
	if !m.Fault {
		isPrimary := l.PrimaryFor(m)
		parts = moreslices.Filter(m.Parts(l.Workload), func(p comparison.Part) bool { return isPrimary(p) })
	}
	s.addFigure(m, parts)
}

func (s questionRows) addFigure(m comparison.Metric, parts []comparison.Part) {
	for i, part := range parts[:min(len(parts), maxParts)] {
		cells := map[int]scorecard.Cell{}
		r := finding.SetupResult{Case: s.caseOf(m, part), Estimates: make([]stats.Estimate, len(s.claim.Stores))}
		for _, series := range s.part.series {
			cell := scorecard.ResultCell(series, m, part)
			column := s.part.columns[series.Store]
			if cell.State != scorecard.NotMeasured && (r.Case == nil || cell.Estimate.N == 0) && s.standsAlone(series) {
				cell = cell.With(comparison.Unlike) // no ranking covers the cell
			}
			cells[column] = s.qualified(cell, series.Name, m, part)
		}
		for store, column := range s.columns {
			r.Estimates[store] = cells[column].Estimate
		}
		for store, column := range s.columns {
			cells[column] = s.ranked(cells[column], m, r, store)
		}
		name := s.nameFigure(m, summary.RowName(s.part.Workload.Basis().Workload, part), part.Op)
		if (m.Fault || m.Phase) && len(parts) == 1 { // the conditions name the fault
			name = metric.Of(m.Name).Heading
		}
		detail := secondary
		if i == 0 {
			detail = essential
		}
		s.addMeasured(detail, name, "", m, []comparison.Part{part}, cells)
	}
}

// standsAlone reports whether the rows have other series, none of which is like for like with this one.
func (s questionRows) standsAlone(series *comparison.Series) bool {
	var own comparison.Conditions
	own.Add(series.Rows[0].Run)
	isAlike := func(other *comparison.Series) bool {
		var theirs comparison.Conditions
		theirs.Add(other.Rows[0].Run)
		return other != series && comparison.Incomparable(own.Differ(theirs)) == ""
	}
	return len(s.part.series) > 1 && !slices.ContainsFunc(s.part.series, isAlike)
}

// caseOf returns the summary's ranking of the rows' series in a part, or nil.
func (s questionRows) caseOf(m comparison.Metric, part comparison.Part) *finding.Case {
	for _, r := range s.summary.Ranking {
		differs := func(series *comparison.Series) bool {
			return !slices.EqualFunc(s.summary.Keys, r.Values, func(key, value string) bool { return series.Rows[0].Value(key) == value })
		}
		isOwn := r.Row.Part() == part.Key() && s.summary.MetricOf(r).Name == m.Name
		if isOwn && s.ranksStores() && !slices.ContainsFunc(s.part.series, differs) {
			return &summary.PlainCases([]summary.Ranking{r})[0]
		}
	}
	return nil
}

// mainSettings names the main setup's values of the varied settings, or returns "".
func (s questionRows) mainSettings() string {
	isMain := func(name string) bool { return name != "" && slices.Contains(s.claim.MainSetup().Series, name) }
	for _, variant := range s.variation.Variants {
		if len(s.claim.All) > 0 && slices.ContainsFunc(variant.Series, isMain) {
			return variant.Settings
		}
	}
	return ""
}

// addVariants adds the other values of the varied settings. Those in which the answer ranks the stores have its cells.
func (s questionRows) addVariants() {
	for _, variant := range s.variation.Variants {
		ranked := slices.IndexFunc(s.claim.All, func(setup finding.Setup) bool { return slices.Equal(setup.Series, variant.Series) })
		if ranked == s.claim.Main {
			continue
		}
		settings := variant.Settings
		if ranked >= 0 {
			variant = s.claim.All[ranked]
		}
		s.addSetup(variant, settings, s.claim.OtherSharing[ranked])
		if variant.OtherRounds != nil {
			s.note(finding.SameRounds("values of the settings"))
		}
	}
}

// addSetup adds the primary metric of a setup, and that on shared connections if it was measured.
func (s questionRows) addSetup(setup finding.Setup, settings string, shared *finding.Sharing) {
	own := ""
	if s.claim.Sharing != nil {
		own = s.claim.Sharing.NameOwnConnections()
	}
	s.addResults(decisive, setup, format.JoinNames(settings, own))
	if shared == nil {
		return
	}
	detail := decisive
	if s.variation.Variants != nil { // a full slide keeps the user's values instead
		detail = useful
	}
	sharing := dimension.DescribeSharing(strconv.Itoa(shared.Connections))
	s.addResults(detail, shared.Setup, format.JoinNames(settings, sharing))
}

func (s questionRows) addResults(detail int, setup finding.Setup, settings string) {
	m := s.summary.Metric
	if len(setup.Results) == 1 && setup.Results[0].Combined && s.withSameQuestion() != nil { // the operations may agree in only one experiment
		setup.Results = s.resultsByUnit(setup.Series)
	}
	for _, r := range setup.Results {
		name := r.Name
		if name == "" && len(r.Operations) == 1 {
			name = r.Operations[0].Name
		}
		name = s.nameFigure(m, cmp.Or(name, "ops"), r.Operations[0].Op)
		if r.Combined {
			name += ", geometric mean"
		}
		var parts []comparison.Part
		for _, op := range r.Operations {
			parts = append(parts, comparison.Part{Phase: op.Phase, Op: op.Op})
		}
		cells := map[int]scorecard.Cell{}
		for store, column := range s.columns {
			if r.Estimates[store].N == 0 {
				continue
			}
			cell := scorecard.ValueCell(m, r.Estimates[store])
			for _, part := range parts {
				cell = s.qualified(cell, setup.Series[store], m, part)
			}
			cells[column] = s.ranked(cell, m, r, store)
		}
		s.addMeasured(detail, name, settings, m, parts, cells)
	}
}

// withSameQuestion returns the other comparisons that may share a row with this one.
func (s questionRows) withSameQuestion() (others []*reviewPart) {
	for _, other := range s.parts {
		isAsked := func(theirs *comparison.Series) bool {
			return slices.ContainsFunc(s.part.series, func(own *comparison.Series) bool {
				return s.part.subjectOf(own.Rows[0].Run) == other.subjectOf(theirs.Rows[0].Run)
			})
		}
		if other != s.part && slices.ContainsFunc(other.series, isAsked) {
			others = append(others, other)
		}
	}
	return others
}

// joinsRanking reports whether the only store of the rows is added to a ranking by setup. It then needs the figures of that ranking.
func (s questionRows) joinsRanking() bool {
	return len(s.part.series) == 1 && slices.ContainsFunc(s.withSameQuestion(), func(other *reviewPart) bool { return len(setupsOf(other.Workload).All) > 0 })
}

// resultsByUnit returns the figures that a ranking by setup has, without ranking them. `names` has a series for each store.
func (s questionRows) resultsByUnit(names []string) (results []finding.SetupResult) {
	l := s.part.Workload.Basis()
	units := difference.UnitsOf(l.Workload, s.summary.Metric)
	for _, unit := range units {
		r := finding.SetupResult{Operations: unit, Name: format.If(len(units) > 1, unit[0].Phase), Estimates: make([]stats.Estimate, len(names))}
		if len(unit) == 1 {
			r.Name = summary.RowName(l.Workload, comparison.Part{Phase: unit[0].Phase, Op: unit[0].Op, Name: unit[0].Name})
		}
		for _, series := range l.Series {
			store := slices.Index(names, series.Name)
			if store >= 0 {
				r.Estimates[store] = s.summary.Metric.Estimate(unit.RowsIn(series))
			}
		}
		results = append(results, r)
	}
	return results
}

// nameFigure names a metric of an operation or a phase, such as "locks/s" or "get p99".
func (s questionRows) nameFigure(m comparison.Metric, name, op string) string {
	if m.Unit == metric.PerSecond {
		name = cmp.Or(metric.OpPlural(name), name)
	}
	afterAck := comparison.IsWatchDelivery(op) && m.Unit == metric.Nanoseconds && s.part.Workload.WatchStart == comparison.FromAcknowledgement
	answers := s.part.Workload.Answers
	asksPerThread := m.Unit == metric.PerSecond && answers.Declared && answers.Has(workload.FigurePerThread) && !answers.Has(workload.FigureThroughput)
	name = history.ValueHeading(metric.Of(m.Name), history.Operation{Name: name})
	return name + format.If(afterAck, ", after the ack") + format.If(asksPerThread, " of all threads")
}

func (s questionRows) addMeasured(detail int, figure, settings string, m comparison.Metric, parts []comparison.Part, cells map[int]scorecard.Cell) {
	last := len(s.Rows)
	s.addRow(detail, format.JoinNames(figure, settings), cells)
	if last == len(s.Rows) {
		return
	}
	row := &s.Rows[last]
	row.Figure = figure
	for _, part := range parts {
		row.Parts = append(row.Parts, part.Key())
	}
	row.Metric = m.Name
	row.Unit = m.Unit
	row.Better = m.Better
	if slices.ContainsFunc(row.Cells, func(c scorecard.Cell) bool { return c.Invalid && c.Marks.VoidsLead }) {
		removeRanks(row.Cells)
	}
}

// ranked adds to a store's cell its lead, or the reason why it has no rank. It is the best only if its rivals are all
// other stores of the experiment.
func (s questionRows) ranked(cell scorecard.Cell, m comparison.Metric, r finding.SetupResult, store int) scorecard.Cell {
	c := r.Case
	switch {
	case c == nil || cell.Estimate.N == 0:
	case c.Incomparable || c.SetsApart(store):
		cell = cell.With(comparison.Unlike)
	case c.Leader != store || len(c.Rivals) == 0:
	case c.Outcome() != finding.Differs && cell.Marks.Has(comparison.TooFewRuns): // the mark says why
	case c.Outcome() != finding.Differs:
		withheld := slices.ContainsFunc(c.Rivals, func(r finding.Rival) bool { return r.Ratio.Flaw != "" })
		cell.Undecided = format.If(c.Outcome() != finding.NotTested && !withheld, c.WhyUndecided())
	default:
		leadsAll := len(c.Rivals) == len(s.part.columns)-1
		cell.Best = leadsAll && !cell.Invalid
		next := c.Rivals[0]
		if !next.Ratio.Known() {
			break
		}
		cell.Lead = next.Ratio.Factor()
		rival := s.Columns[s.columns[next.Side]]
		cell.LeadOverNext = cell.Lead + " vs " + condition.ReviewNames(s.Review).Side(rival.Name, rival.Version)
		if !leadsAll {
			cell.Lead = cell.LeadOverNext
		}
		if !next.Ratio.Follows(cell.Estimate.Value, r.Estimates[next.Side].Value, m.Better) {
			s.UnlikeValues = true
			s.note(finding.UnlikeValues)
		}
	}
	return cell
}

// unlikeWork returns the code of the warning that a series sends other requests for an operation than the others, or "".
func unlikeWork(l *conclusion.Workload, series string, part comparison.Part) string {
	for _, c := range l.Caveats {
		if warning.UnlikeWork(c.Code) && c.SeverityFor("", series, part) != "" {
			return c.Code
		}
	}
	return ""
}
