package results

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/analysis/summary"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file adds the rows on the question of a workload: its first figure in the main setup.

// mostParts is the number of operations or phases that get a row.
const mostParts = 3

// questionRows adds the rows of a comparison to a review.
type questionRows struct {
	*reviewBuilder
	part      *reviewPart
	summary   *summary.Summary
	claim     finding.Setups
	variation finding.Variation // empty if no setting varies
	columns   map[int]int       // by the index of a store in the claim
	inCells   map[string]bool   // the warnings that invalidate a cell
}

// setupsOf returns a workload's comparison of setups, which is empty if its answer makes another claim.
func setupsOf(l *conclusion.Workload) finding.Setups {
	claim, _ := l.Summarize().Findings.Claim.(finding.Setups)
	return claim
}

// variationOf omits the further points of a workload's own sweep, because only its default value decides.
func variationOf(l *conclusion.Workload) finding.Variation {
	found := l.Summarize().Findings.Variation
	if found == nil {
		return finding.Variation{}
	}
	isFurtherPoint := func(variant finding.Setup) bool {
		ranOnce := func(s *comparison.Series) bool { return s.Rows[0].Once && slices.Contains(variant.Series, s.Name) }
		return slices.ContainsFunc(l.Basis().Series, ranOnce)
	}
	variation := *found
	variation.Variants = slices.DeleteFunc(slices.Clone(found.Variants), isFurtherPoint)
	return variation
}

// questionOf returns the label of a workload's rows.
func questionOf(l *conclusion.Workload) string {
	return cmp.Or(l.Answers.Question, l.Question, l.Name)
}

func (b *reviewBuilder) addComparedColumns(p *reviewPart) {
	l := p.Workload.Basis()
	for _, g := range selection.GroupBy(l.Runs, "store") {
		b.addColumn(p, g.Values[0], g.Rows)
	}
	claim := setupsOf(p.Workload)
	var inRows, likeMain []string // the slides state the conditions of the same series
	for _, variant := range variationOf(p.Workload).Variants {
		inRows = append(inRows, variant.Series...)
	}
	for _, setup := range claim.All {
		if setup.Settings == claim.MainSetup().Settings {
			likeMain = append(likeMain, setup.Series...)
		}
	}
	if len(claim.All) > 0 {
		inRows = append(inRows, claim.MainSetup().Series...)
	}
	if inRows == nil {
		inRows = mainSeries(l)
	}
	for _, s := range l.Series {
		if slices.Contains(inRows, s.Name) {
			p.series = append(p.series, s)
		}
		if slices.Contains(inRows, s.Name) || slices.Contains(likeMain, s.Name) {
			p.runs = append(p.runs, comparison.RunsOf(s.Rows)...)
		}
	}
}

// mainSeries names the series of each store that has the main size, or else the best size that the store has.
func mainSeries(l *conclusion.Workload) (names []string) {
	stores := map[design.Size]int{}
	runs := comparison.OnePerConfiguration(l.Runs)
	for _, g := range selection.GroupBy(runs, "store", "nodes", "threads") {
		size := design.Size{Nodes: g.Rows[0].Nodes, Threads: g.Rows[0].Threads}
		stores[size]++
	}
	sizeOf := func(s *comparison.Series) design.Size {
		size := design.Size{Nodes: s.Rows[0].Nodes, Threads: s.Rows[0].Threads}
		size.Stores = stores[size]
		size.Once = s.Rows[0].Once
		return size
	}
	seen := map[string]bool{}
	mainFirst := func(a, b *comparison.Series) int { return design.MainFirst(sizeOf(a), sizeOf(b)) }
	for _, s := range slices.SortedStableFunc(slices.Values(l.Series), mainFirst) {
		if !seen[s.Store] {
			names = append(names, s.Name)
		}
		seen[s.Store] = true
	}
	return names
}

func (b *reviewBuilder) newQuestionRows(p *reviewPart) questionRows {
	s := questionRows{
		reviewBuilder: b,
		part:          p,
		summary:       p.Workload.Summarize(),
		claim:         setupsOf(p.Workload),
		variation:     variationOf(p.Workload),
		columns:       map[int]int{},
		inCells:       map[string]bool{},
	}
	if s.claim.Stores == nil {
		s.claim.Stores = s.variation.Stores
	}
	if s.claim.Stores == nil {
		s.claim.Stores = s.storesBySide()
	}
	for store, name := range s.claim.Stores {
		column, known := p.columns[name]
		if known {
			s.columns[store] = column
		}
	}
	return s
}

func (b *reviewBuilder) addComparison(p *reviewPart) {
	b.group = questionOf(p.Workload)
	if p.Workload.SearchVerdict() != nil {
		b.addCapacities(p)
		return
	}
	s := b.newQuestionRows(p)
	p.finding = s.summary.Brief
	if len(s.summary.Sentences) > 0 {
		p.finding = s.summary.Sentences[0]
	}
	if s.mainSettings() != "" && !s.variation.Emulated && s.claim.OpensWithMainSetup() { // a sentence names its hardware itself
		p.finding = finding.Within("With "+s.mainSettings(), p.finding, b.properNames())
	}
	s.addTargets()
	first := len(b.Rows)
	switch {
	case len(s.claim.All) > 0:
		s.addSetup(s.claim.MainSetup(), s.mainSettings(), s.claim.Sharing)
	case s.variation.Variants == nil:
		s.addFigures()
	}
	s.addVariants()
	if first < len(b.Rows) {
		b.Rows[first].Detail = essential
	}
	s.addDoubts()
	p.caveat = s.summary.Findings.MainLimit
	if s.summary.Caveat != nil {
		p.caveat = s.summary.Caveat.Text + "."
	}
	if s.summary.Caveat != nil && !b.hasAlike(p) {
		b.note(s.summary.Findings.MainLimit)
	}
	b.note(s.summary.Findings.StateMissedGoal())
}

// addCapacities adds the result of a workload's capacity searches in each setup.
func (b *reviewBuilder) addCapacities(p *reviewPart) {
	var setups []string
	cells := map[string]map[int]scorecard.Cell{}
	for _, c := range p.Workload.SearchVerdict().Capacities {
		column, selected := p.columns[c.Store]
		if !selected || c.Workload != p.Workload.Ref() {
			continue
		}
		name := format.JoinNames("most "+c.Param+" that passed", c.Setup)
		if cells[name] == nil {
			setups = append(setups, name)
			cells[name] = map[int]scorecard.Cell{}
		}
		text := "none"
		if c.Carries != nil {
			value := strconv.FormatFloat(*c.Carries, 'f', -1, 64)
			text = condition.WithUnit(value, c.Unit)
		}
		cells[name][column] = measured(text)
	}
	for _, name := range setups {
		b.addRow(essential, name, cells[name])
	}
}

// ranksStores reports whether the sides of the summary's rankings are the stores.
func (s questionRows) ranksStores() bool {
	return s.summary.Differences != nil && slices.Equal(s.summary.Differences.By, []string{"store"})
}

func (s questionRows) storesBySide() (stores []string) {
	if !s.ranksStores() {
		return slices.Sorted(maps.Keys(s.part.columns))
	}
	for _, side := range s.summary.Differences.Sides {
		stores = append(stores, side.RunList[0].Store)
	}
	return stores
}

// addTargets says which stores meet the targets in all series of the rows, unless a sizing judges the same targets.
func (s questionRows) addTargets() {
	p := s.part
	if condition.ReviewJudges(s.Review, p.Workload.RequiredTargets()) {
		return
	}
	var targets []string
	cells := map[int]scorecard.Cell{}
	for _, result := range p.of.own.Targets {
		i := slices.IndexFunc(p.series, func(series *comparison.Series) bool { return series.Name == result.Series })
		if i < 0 || result.Workload != p.Workload.Ref() {
			continue
		}
		target := cmp.Or(result.Required, result.Target)
		if !slices.Contains(targets, target) {
			targets = append(targets, target)
		}
		column := p.columns[p.series[i].Store]
		switch {
		case result.Result == targetcheck.Fail:
			cells[column] = measured("no")
		case result.Result != targetcheck.Pass && cells[column].Text != "no":
			cells[column] = measured("not judged")
		case cells[column].Text == "":
			cells[column] = measured("yes")
		}
	}
	if len(targets) == 0 {
		return
	}
	name := targets[0]
	if len(targets) > 1 {
		name = format.Count(len(targets), "target")
	}
	s.addRow(essential, "meets "+name, cells)
	found := targetcheck.Findings(p.Workload.Basis().Workload)
	if len(found) > 0 {
		p.finding = found[0]
		p.judged = true
	}
}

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
		parts = slices.DeleteFunc(slices.Clone(m.Parts(l.Workload)), func(p comparison.Part) bool { return !isPrimary(p) })
	}
	s.addFigure(m, parts)
}

func (s questionRows) addFigure(m comparison.Metric, parts []comparison.Part) {
	for i, part := range parts[:min(len(parts), mostParts)] {
		cells := map[int]scorecard.Cell{}
		r := finding.SetupResult{Case: s.caseOf(m, part), Estimates: make([]stats.Estimate, len(s.claim.Stores))}
		for _, series := range s.part.series {
			cell := scorecard.ResultCell(series, m, part)
			column := s.part.columns[series.Store]
			if cell.State != scorecard.NotMeasured && (r.Case == nil || cell.Estimate.N == 0) && s.standsAlone(series) {
				cell.Incomparable = notLikeForLike // no ranking covers the cell
			}
			cells[column] = s.qualified(cell, series.Name, part)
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
		s.addMeasured(detail, name, m, cells)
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
	for _, r := range setup.Results {
		name := r.Name
		if name == "" && len(r.Operations) == 1 {
			name = r.Operations[0].Name
		}
		name = s.nameFigure(m, cmp.Or(name, "ops"), r.Operations[0].Op)
		if r.Combined {
			name += ", geometric mean"
		}
		cells := map[int]scorecard.Cell{}
		for store, column := range s.columns {
			if r.Estimates[store].N == 0 {
				continue
			}
			cell := scorecard.ValueCell(m, r.Estimates[store])
			for _, op := range r.Operations {
				cell = s.qualified(cell, setup.Series[store], comparison.Part{Phase: op.Phase, Op: op.Op})
			}
			cells[column] = s.ranked(cell, m, r, store)
		}
		s.addMeasured(detail, format.JoinNames(name, settings), m, cells)
	}
}

// nameFigure names a metric of an operation or a phase, such as "locks/s" or "get p99".
func (s questionRows) nameFigure(m comparison.Metric, name, op string) string {
	if m.Unit == metric.PerSecond {
		name = cmp.Or(metric.OpPlural(name), name)
	}
	afterAck := comparison.IsWatchDelivery(op) && m.Unit == metric.Nanoseconds && s.part.Workload.WatchStart == comparison.FromAcknowledgement
	answers := s.part.Workload.Answers
	asksPerThread := m.Unit == metric.PerSecond && answers.Declared && answers.Has(workload.FigurePerThread) && !answers.Has(workload.FigureThroughput)
	name = overtime.ValueHeading(metric.Of(m.Name), overtime.Operation{Name: name})
	return name + format.If(afterAck, ", after the ack") + format.If(asksPerThread, " of all threads")
}

func (s questionRows) addMeasured(detail int, name string, m comparison.Metric, cells map[int]scorecard.Cell) {
	last := len(s.Rows)
	s.addRow(detail, name, cells)
	if last == len(s.Rows) {
		return
	}
	row := &s.Rows[last]
	row.Metric = m.Name
	row.Unit = m.Unit
	row.Better = m.Better
	if slices.ContainsFunc(row.Cells, func(c scorecard.Cell) bool { return c.Invalid }) {
		removeRanks(row.Cells)
	}
}

const notLikeForLike = "not like for like"

// ranked adds to a store's cell its lead, or the reason why it has no rank. It is the best only if its rivals are all
// other stores of the experiment.
func (s questionRows) ranked(cell scorecard.Cell, m comparison.Metric, r finding.SetupResult, store int) scorecard.Cell {
	c := r.Case
	switch {
	case c == nil || cell.Estimate.N == 0:
	case c.Incomparable || r.SetsApart(store):
		cell.Incomparable = notLikeForLike
	case c.Leader != store || len(c.Rivals) == 0:
	case c.Outcome() != finding.Differs:
		withheld := slices.ContainsFunc(c.Rivals, func(r finding.Rival) bool { return r.Ratio.Flaw != "" })
		cell.Undecided = format.If(c.Outcome() != finding.NotTested && !withheld, c.WhyUndecided())
	default:
		cell.Best = len(c.Rivals) == len(s.part.columns)-1
		next := c.Rivals[0]
		if !next.Ratio.Known() {
			break
		}
		cell.Lead = next.Ratio.Factor()
		if !cell.Best {
			cell.Lead += " vs " + storename.Label(s.claim.Stores[next.Side])
		}
		if !next.Ratio.Follows(cell.Estimate.Value, r.Estimates[next.Side].Value, m.Better) {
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
