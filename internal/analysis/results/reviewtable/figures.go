package reviewtable

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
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
func (r questionRows) addFigures() {
	w := r.part.Workload.Basis()
	for _, shown := range r.part.series {
		hasSameSize := func(other *comparison.Series) bool {
			return other != shown && other.Store == shown.Store && other.Rows[0].Nodes == shown.Rows[0].Nodes && other.Rows[0].Threads == shown.Rows[0].Threads
		}
		if slices.ContainsFunc(w.Series, hasSameSize) {
			r.note("of several settings, the rows show " + shown.Name)
		}
	}
	m := w.Primary()
	outages := w.AnsweringOf(workload.FigureOutage)
	if !m.Fault && len(outages) > 0 {
		r.addFigure(comparison.MetricOf(workload.FigureOutage), outages)
		if !w.Answers.Declared {
			return
		}
	}
	parts := w.AnsweringOf(workload.MetricName(m.Name))
	if !m.Fault {
		isPrimary := w.PrimaryFor(m)
		parts = moreslices.Filter(m.Parts(w.Workload), func(p comparison.Part) bool { return isPrimary(p) })
	}
	r.addFigure(m, parts)
}

func (r questionRows) addFigure(m comparison.RunMetric, parts []comparison.Part) {
	main := r.mainPart(m, parts)
	for i, part := range parts {
		if i >= maxParts && i != main {
			continue
		}
		cells := map[int]scorecard.Cell{}
		result := finding.SetupResult{Case: r.caseOf(m, part, r.part.series), Estimates: make([]stats.Estimate, len(r.claim.Stores))}
		for _, series := range r.part.series {
			cell := scorecard.ResultCell(series, m, part)
			column := r.part.columns[series.Store]
			if cell.State != scorecard.NotMeasured && (result.Case == nil || cell.Estimate.N == 0) && r.standsAlone(series) {
				cell = cell.With(comparison.Unlike) // no ranking covers the cell
			}
			cells[column] = r.qualified(cell, series.Name, m, part)
		}
		for store, column := range r.columns {
			result.Estimates[store] = cells[column].Estimate
		}
		for store, column := range r.columns {
			cells[column] = r.ranked(cells[column], m, result, store)
		}
		name := r.nameFigure(m, summary.RowName(r.part.Workload.Basis().Workload, part), part.Op)
		isAsked := m.Name == r.part.Workload.Basis().Primary().Name
		if isAsked && (m.Fault || m.Phase) && len(parts) == 1 { // the question names the fault
			name = metric.Of(m.Name).Heading
		}
		detail := secondary
		if i == main {
			detail = essential
		}
		r.addMeasured(detail, name, "", m, []comparison.Part{part}, cells)
	}
}

// mainPart returns the index of the part whose row every slide keeps. Of faults and phases, it is the one with the worst
// result, because a mild one would mislead by itself.
func (r questionRows) mainPart(m comparison.RunMetric, parts []comparison.Part) (main int) {
	if !m.Fault && !m.Phase {
		return 0
	}
	worst := absent
	for i, part := range parts {
		for _, series := range r.part.series {
			cell := scorecard.ResultCell(series, m, part)
			isResult := cell.State == scorecard.Measured || cell.State == scorecard.Failed
			if isResult && worseFirst(cell, worst, m.Better) < 0 {
				worst = cell
				main = i
			}
		}
	}
	return main
}

// standsAlone reports whether the rows have other series, none of which is like for like with this one.
func (r questionRows) standsAlone(series *comparison.Series) bool {
	var own comparison.Conditions
	own.Add(series.Rows[0].ComparedRun)
	isAlike := func(other *comparison.Series) bool {
		var theirs comparison.Conditions
		theirs.Add(other.Rows[0].ComparedRun)
		return other != series && comparison.Incomparable(own.Differ(theirs)) == ""
	}
	return len(r.part.series) > 1 && !slices.ContainsFunc(r.part.series, isAlike)
}

// caseOf returns the summary's ranking of some series in a part, or nil.
func (r questionRows) caseOf(m comparison.RunMetric, part comparison.Part, ranked []*comparison.Series) *finding.Case {
	for _, ranking := range r.summary.Ranking {
		differs := func(series *comparison.Series) bool {
			return !slices.EqualFunc(r.summary.Keys, ranking.Values, func(key, value string) bool { return series.Rows[0].Value(key) == value })
		}
		isOwn := ranking.Row.Part() == part.Key() && r.summary.MetricOf(ranking).Name == m.Name
		if isOwn && r.ranksStores() && !slices.ContainsFunc(ranked, differs) {
			return &summary.PlainCases([]summary.Ranking{ranking})[0]
		}
	}
	return nil
}

// mainSettings names the main setup's values of the varied settings, or returns "".
func (r questionRows) mainSettings() string {
	isMain := func(name string) bool { return name != "" && slices.Contains(r.claim.MainSetup().Series, name) }
	for _, variant := range r.variation.Variants {
		if len(r.claim.All) > 0 && slices.ContainsFunc(variant.Series, isMain) {
			return variant.Settings
		}
	}
	return ""
}

// addVariants adds the other values of the varied settings. Those in which the answer ranks the stores have its cells.
func (r questionRows) addVariants() {
	for _, variant := range r.variation.Variants {
		ranked := slices.IndexFunc(r.claim.All, func(setup finding.NamedSetup) bool { return slices.Equal(setup.Series, variant.Series) })
		if ranked == r.claim.Main {
			continue
		}
		settings := variant.Settings
		if ranked >= 0 {
			variant = r.claim.All[ranked]
		}
		r.addSetup(variant, settings, r.claim.OtherSharing[ranked])
		if variant.OtherRounds != nil {
			r.note(finding.SameRounds("values of the settings"))
		}
	}
}

// addSetup adds the primary metric of a setup, and that on shared connections if it was measured.
func (r questionRows) addSetup(setup finding.NamedSetup, settings string, shared *finding.Sharing) {
	own := ""
	if r.claim.Sharing != nil {
		own = r.claim.Sharing.NameOwnConnections()
	}
	r.addResults(decisive, setup, format.JoinNames(settings, own))
	if shared == nil {
		return
	}
	detail := decisive
	if r.variation.Variants != nil { // a full slide keeps the user's values instead
		detail = useful
	}
	sharing := dimension.DescribeSharing(strconv.Itoa(shared.Connections))
	r.addResults(detail, shared.NamedSetup, format.JoinNames(settings, sharing))
}

func (r questionRows) addResults(detail int, setup finding.NamedSetup, settings string) {
	m := r.summary.Metric
	sharesRows := len(r.part.Experiments) > 1 || r.withSameQuestion() != nil
	if len(setup.Results) == 1 && setup.Results[0].Combined && sharesRows { // the operations may agree in only one experiment
		setup.Results = r.resultsByUnit(setup.Series)
	}
	for _, result := range setup.Results {
		name := result.Name
		if name == "" && len(result.Operations) == 1 {
			name = result.Operations[0].Name
		}
		name = r.nameFigure(m, cmp.Or(name, "ops"), result.Operations[0].Op)
		if result.Combined {
			name += ", geometric mean"
		}
		var parts []comparison.Part
		for _, op := range result.Operations {
			parts = append(parts, comparison.Part{Phase: op.Phase, Op: op.Op})
		}
		cells := map[int]scorecard.Cell{}
		for store, column := range r.columns {
			if result.Estimates[store].N == 0 {
				continue
			}
			cell := scorecard.ValueCell(m, result.Estimates[store])
			for _, part := range parts {
				cell = r.qualified(cell, setup.Series[store], m, part)
			}
			cells[column] = r.ranked(cell, m, result, store)
		}
		r.addMeasured(detail, name, settings, m, parts, cells)
	}
}

// withSameQuestion returns the other comparisons that may share a row with this one.
func (r questionRows) withSameQuestion() (others []*reviewPart) {
	for _, other := range r.parts {
		isAsked := func(theirs *comparison.Series) bool {
			return slices.ContainsFunc(r.part.series, func(own *comparison.Series) bool {
				return r.part.subjectOf(own.Rows[0].ComparedRun) == other.subjectOf(theirs.Rows[0].ComparedRun)
			})
		}
		if other != r.part && slices.ContainsFunc(other.series, isAsked) {
			others = append(others, other)
		}
	}
	return others
}

// joinsRanking reports whether the only store of the rows is added to a ranking by setup. It then needs the figures of that ranking.
func (r questionRows) joinsRanking() bool {
	return len(r.part.series) == 1 && slices.ContainsFunc(r.withSameQuestion(), func(other *reviewPart) bool { return len(setupsOf(other.Workload).All) > 0 })
}

// resultsByUnit returns the figures that a ranking by setup has, without combining them. `names` has a series for each store.
func (r questionRows) resultsByUnit(names []string) (results []finding.SetupResult) {
	w := r.part.Workload.Basis()
	units := difference.UnitsOf(w.Workload, r.summary.Metric)
	named := moreslices.Filter(w.Series, func(series *comparison.Series) bool { return slices.Contains(names, series.Name) })
	for _, unit := range units {
		result := finding.SetupResult{Operations: unit, Name: format.If(len(units) > 1, unit[0].Phase), Estimates: make([]stats.Estimate, len(names))}
		if len(unit) == 1 {
			part := comparison.Part{Phase: unit[0].Phase, Op: unit[0].Op, Name: unit[0].Name}
			result.Name = summary.RowName(w.Workload, part)
			result.Case = r.caseOf(r.summary.Metric, part, named)
		}
		for _, series := range named {
			result.Estimates[slices.Index(names, series.Name)] = r.summary.Metric.Estimate(unit.RowsIn(series))
		}
		results = append(results, result)
	}
	return results
}

// nameFigure names a metric of an operation or a phase, such as "locks/s" or "get p99".
func (r questionRows) nameFigure(m comparison.RunMetric, name, op string) string {
	if m.Unit == metric.PerSecond {
		name = cmp.Or(metric.OpPlural(name), name)
	}
	afterAck := comparison.IsWatchDelivery(op) && m.Unit == metric.Nanoseconds && r.part.Workload.WatchStart == comparison.FromAcknowledgement
	answers := r.part.Workload.Answers
	asksPerThread := m.Unit == metric.PerSecond && answers.Declared && answers.Has(workload.FigurePerThread) && !answers.Has(workload.FigureThroughput)
	name = history.ValueHeading(metric.Of(m.Name), history.Operation{Name: name})
	return name + format.If(afterAck, ", after the ack") + format.If(asksPerThread, " of all threads")
}

func (r questionRows) addMeasured(detail int, figure, settings string, m comparison.RunMetric, parts []comparison.Part, cells map[int]scorecard.Cell) {
	last := len(r.Rows)
	r.addRow(detail, format.JoinNames(figure, settings), cells)
	if last == len(r.Rows) {
		return
	}
	row := &r.Rows[last]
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
func (r questionRows) ranked(cell scorecard.Cell, m comparison.RunMetric, result finding.SetupResult, store int) scorecard.Cell {
	c := result.Case
	switch {
	case c == nil || cell.Estimate.N == 0:
	case c.Incomparable || c.SetsApart(store):
		cell = cell.With(comparison.Unlike)
	case c.Leader != store || len(c.Rivals) == 0:
	case c.Outcome() != finding.Differs && cell.Marks.Has(comparison.TooFewRuns): // the mark says why
	case c.Outcome() != finding.Differs:
		withheld := slices.ContainsFunc(c.Rivals, func(rival finding.Rival) bool { return rival.Ratio.Flaw != "" })
		cell.Undecided = format.If(c.Outcome() != finding.NotTested && !withheld, c.WhyUndecided())
	default:
		leadsAll := len(c.Rivals) == len(r.part.columns)-1
		cell.Best = leadsAll && !cell.Invalid
		cell.BestOfAlike = len(c.Rivals)+len(c.Outsiders) == len(r.part.columns)-1 && !cell.Invalid
		next := c.Rivals[0]
		if !next.Ratio.Known() {
			break
		}
		cell.Lead = next.Ratio.Factor()
		rival := r.Columns[r.columns[next.Side]]
		cell.LeadOverNext = cell.Lead + " vs " + condition.ReviewNames(r.Review).Side(rival.Name, rival.Version)
		if !leadsAll {
			cell.Lead = cell.LeadOverNext
		}
		if !next.Ratio.Follows(cell.Estimate.Value, result.Estimates[next.Side].Value, m.Better) {
			r.UnlikeValues = true
			r.note(finding.UnlikeValues)
		}
	}
	return cell
}

// unlikeWork returns the code of the warning that a series sends other requests for an operation than the others, or "".
func unlikeWork(w *concluded.Workload, series string, part comparison.Part) string {
	for _, c := range w.Caveats {
		if warning.UnlikeWork(c.Code) && c.SeverityFor("", series, part) != "" {
			return c.Code
		}
	}
	return ""
}
