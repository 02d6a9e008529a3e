package results

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/analysis/summary"
	"github.com/benchctl/benchctl/internal/analysis/verdict"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// speedRows adds the rows of a comparison to a review.
type speedRows struct {
	*reviewBuilder
	part      *reviewPart
	summary   *summary.Summary
	claim     finding.Setups
	variation finding.Variation // empty if no setting varies
	series    map[string]*comparison.Series
	columns   map[int]int // by the index of a store in the claim
}

// setupsOf returns a workload's comparison of setups, which is empty if its answer makes another claim.
func setupsOf(l *conclusion.Workload) finding.Setups {
	claim, _ := l.Summarize().Findings.Claim.(finding.Setups)
	return claim
}

func variationOf(l *conclusion.Workload) finding.Variation {
	return *cmp.Or(l.Summarize().Findings.Variation, &finding.Variation{})
}

func (b *reviewBuilder) addComparedColumns(p *reviewPart) {
	l := p.Workload.Basis()
	for _, g := range selection.GroupBy(l.Runs, "store") {
		b.addColumn(p, g.Values[0], g.Rows)
	}
	claim := setupsOf(p.Workload)
	variants := variationOf(p.Workload).Variants
	if len(claim.All)+len(variants) == 0 {
		p.runs = l.Runs
		return
	}
	var likeMain []string // the slides state the conditions of the same series
	for _, setup := range claim.All {
		if setup.Settings == claim.MainSetup().Settings {
			likeMain = append(likeMain, setup.Series...)
		}
	}
	var inRows []string
	for _, variant := range variants {
		inRows = append(inRows, variant.Series...)
	}
	if len(claim.All) > 0 {
		inRows = append(inRows, claim.MainSetup().Series...)
	}
	likeMain = append(likeMain, inRows...)
	for _, s := range l.Series {
		if slices.Contains(inRows, s.Name) {
			p.series = append(p.series, s)
		}
		for _, row := range s.Rows {
			if slices.Contains(likeMain, s.Name) && !slices.Contains(p.runs, row.Run) {
				p.runs = append(p.runs, row.Run)
			}
		}
	}
}

func (b *reviewBuilder) addComparison(p *reviewPart) {
	l := p.Workload
	s := speedRows{reviewBuilder: b, part: p, summary: l.Summarize(), claim: setupsOf(l), variation: variationOf(l)}
	if s.claim.Stores == nil {
		s.claim.Stores = s.variation.Stores
	}
	s.series = map[string]*comparison.Series{}
	s.columns = map[int]int{}
	for _, one := range l.Basis().Series {
		s.series[one.Name] = one
	}
	for store, name := range s.claim.Stores {
		column, known := p.columns[name]
		if known {
			s.columns[store] = column
		}
	}
	p.finding = slices.Concat(s.summary.Sentences, []string{s.summary.Brief})[0]
	if s.mainSettings() != "" && !s.variation.Emulated && s.claim.OpensWithMainSetup() { // a sentence names its hardware itself
		p.finding = finding.Within("With "+s.mainSettings(), p.finding, b.properNames())
	}
	if b.hasAlike(p) {
		p.finding = b.within(p, p.finding)
	} else {
		p.decides = format.JoinNames(topicSpeed, s.mainSettings())
	}
	s.addDoubts()
	b.topic = topicSpeed
	first := len(b.Rows)
	switch {
	case len(s.claim.All) > 0:
		s.beginSetup(s.claim.MainSetup(), s.mainSettings())
		s.addPrimary(s.claim.MainSetup(), s.claim.Sharing)
		s.addLatency(s.claim.MainSetup(), s.claim.Latency)
		s.addReplication()
	case len(p.columns) == 1 && s.variation.Variants == nil:
		s.addOnlyStore()
	}
	if s.variation.Variants == nil { // a store's variants are compared with each other
		s.omitLoneCells(first)
	}
	s.addVariants()
	firstOfSizes := len(b.Rows)
	s.addSizes()
	s.omitLoneCells(firstOfSizes)
	if !slices.ContainsFunc(b.Rows[first:], func(row scorecard.Row) bool { return !row.Omitted }) {
		p.doubts = append(p.doubts, fmt.Sprintf("Experiment %d has no speeds to set side by side: see `benchctl report %[1]d`.", p.Experiment))
		return
	}
	found := s.summary.Findings
	p.caveat = found.MainLimit
	if s.summary.Caveat != nil {
		p.caveat = s.summary.Caveat.Text + "."
		b.note(found.MainLimit)
	}
	b.note(found.StateMissedGoal())
}

// omitLoneCells omits the rows from `first` on that have only one of several stores.
func (s speedRows) omitLoneCells(first int) {
	for i := first; i < len(s.Rows); i++ {
		s.Rows[i].Omitted = s.Rows[i].Omitted || len(s.stores()) > 1 && countMeasured(s.Rows[i]) == 1
	}
}

func countMeasured(row scorecard.Row) (n int) {
	for _, cell := range row.Cells {
		if cell.State != scorecard.NotMeasured {
			n++
		}
	}
	return n
}

// addDoubts collects whatever the experiment's own answer warns of.
func (s speedRows) addDoubts() {
	p := s.part
	for _, c := range s.summary.Invalid {
		if c.Code == warning.RunsIncomplete.Code && len(p.of.violated) > 0 {
			continue // the violation names its store
		}
		p.invalid = append(p.invalid, "In "+p.name+", the speeds are invalid: "+c.Text+".")
		for name, column := range p.columns {
			if s.invalidates(c, name) {
				p.distrusted = append(p.distrusted, column)
			}
		}
	}
	add := func(text string) { p.doubts = append(p.doubts, s.within(p, strings.TrimSuffix(text, ".")+".")) }
	var stated []string // a code can have several caveats
	for _, c := range p.Workload.Caveats {
		voided := condition.Voided(p.runs, c)
		if len(voided) == 0 || slices.Contains(stated, c.Code) {
			continue
		}
		stated = append(stated, c.Code)
		add(condition.StateVoided(voided, c.Message))
		for _, r := range voided {
			p.voided = append(p.voided, s.columnsOf(p, r.Store)...)
		}
	}
	if p.Workload.Unfinished != nil {
		p.doubts = append(p.doubts, fmt.Sprintf("The speeds are provisional, because experiment %d is unfinished.", p.Experiment))
	}
	attempts := verdict.CountAttempts(p.of.own.Comparison.Comparison, 0)
	attempts.Violated = 0
	for _, obstacle := range attempts.Obstacles() {
		p.doubts = append(p.doubts, fmt.Sprintf("Experiment %d is incomplete: %s.", p.Experiment, obstacle))
	}
	failures := s.summary.Findings.Concerns.Failures
	if failures != nil {
		add(failures.String())
	}
	if !s.summary.LikeForLike() {
		sides := "stores"
		if len(p.columns) == 1 {
			sides = "setups"
		}
		add("the " + sides + " are not like for like" + s.explainUnlike())
	}
	v := p.of.own.Verdict
	switch {
	case v == nil:
		return
	case v.Experiment == 0: // the verdict on a query's targets precedes the review
	case v.Status == verdict.Pass:
		s.note(s.within(p, v.Lines()[0]))
	default:
		add(v.Lines()[0])
	}
	p.Status = v.Status
}

// explainUnlike names a difference that the conditions do not state, after a colon.
func (s speedRows) explainUnlike() string {
	for _, c := range s.part.Workload.Caveats {
		if c.Code == warning.DifferentTransports.Code || c.Code == warning.MixedTLS.Code || warning.UnequalPremise(c.Code) {
			return ": " + c.Text
		}
	}
	return ", because their guarantees differ or are unknown"
}

// invalidates reports whether a warning is about some series of a store, or about none in particular.
func (s speedRows) invalidates(c comparison.Caveat, store string) bool {
	return len(c.Affects) == 0 || slices.ContainsFunc(c.Affects, func(a comparison.Affected) bool {
		series := s.series[a.Series]
		return a.Severity == record.SeverityInvalid && (series == nil || series.Store == store)
	})
}

func (s speedRows) addResults(detail int, setup finding.Setup, connections string) {
	m := metric.Of(s.summary.Metric.Name)
	for _, r := range setup.Results {
		name := overtime.ValueHeading(m, overtime.Operation{Name: cmp.Or(r.Name, format.If(len(r.Operations) == 1, r.Operations[0].Name), "ops")})
		cells := map[int]scorecard.Cell{}
		for store, column := range s.columns {
			cells[column] = s.marked(s.cell(m, r, store), setup, store, r)
		}
		s.addRow(detail, format.JoinNames(name, connections), cells)
	}
}

// addPrimary adds the primary metric of a setup, and that on shared connections if it was measured.
func (s speedRows) addPrimary(setup finding.Setup, shared *finding.Sharing) {
	s.addResults(decisive, setup, s.nameOwnConnections())
	if shared == nil {
		return
	}
	detail := decisive
	if s.variation.Variants != nil { // a full slide keeps the user's values instead
		detail = useful
	}
	s.addResults(detail, shared.Setup, dimension.DescribeSharing(strconv.Itoa(shared.Connections)))
}

// addOnlyStore adds the primary metric of a store that had nothing to be ranked against. Of too many series, it
// keeps those of the main size.
func (s speedRows) addOnlyStore() {
	const mostRows = 8
	l := s.part.Workload.Basis()
	m := metric.Of(s.summary.Metric.Name)
	parts := l.ResultsOf(workload.Figure(m.Name))
	shown := l.Series
	if len(shown)*len(parts) > mostRows {
		shown = ofMainSize(shown)
	}
	if len(shown)*len(parts) > mostRows {
		return
	}
	for _, series := range shown {
		s.group = "Speed of " + condition.NameSeries(l, series)
		s.topic = "Speed, " + condition.NameSeries(l, series, "store")
		for _, part := range parts {
			e := series.Answer(workload.Figure(m.Name), part)
			cell := measured(format.If(e.N > 0, m.Unit.Format(e.Value)))
			cell.Estimate = e
			name := overtime.ValueHeading(m, overtime.Operation{Name: part.Phase})
			s.addRow(decisive, name, map[int]scorecard.Cell{s.part.columns[series.Store]: cell})
		}
	}
}

func ofMainSize(all []*comparison.Series) []*comparison.Series {
	sizeOf := func(s *comparison.Series) design.Size {
		return design.Size{Nodes: s.Rows[0].Nodes, Threads: s.Rows[0].Threads, Stores: 1, Once: s.Rows[0].Once}
	}
	main := slices.MinFunc(all, func(a, b *comparison.Series) int { return design.MainFirst(sizeOf(a), sizeOf(b)) })
	return slices.DeleteFunc(slices.Clone(all), func(s *comparison.Series) bool { return sizeOf(s) != sizeOf(main) })
}

// nameOwnConnections names the connections of the main setup, if other rows have shared ones.
func (s speedRows) nameOwnConnections() string {
	if s.claim.Sharing == nil {
		return ""
	}
	return s.claim.Sharing.NameOwnConnections()
}

// cell gives the lead of a store that is clearly ahead of its rivals. It is the best only if those are all other stores of the experiment.
func (s speedRows) cell(m metric.Metric, r finding.SetupResult, store int) scorecard.Cell {
	e := r.Estimates[store]
	if e.N == 0 {
		return scorecard.Cell{}
	}
	cell := measured(m.Unit.Format(e.Value))
	cell.Estimate = e
	c := r.Case
	if c == nil {
		return cell
	}
	if len(s.summary.Invalid) > 0 || c.Incomparable || c.Leader != store || len(c.Rivals) == 0 {
		return cell
	}
	next := c.Rivals[0]
	if c.Outcome() != finding.Differs {
		cell.Undecided = c.Outcome() != finding.NotTested
		return cell
	}
	cell.Best = len(c.Rivals) == len(s.part.columns)-1
	if next.Ratio.Known() {
		cell.Lead = next.Ratio.Factor() + format.If(!cell.Best, " vs "+storename.Label(s.claim.Stores[next.Side]))
		s.note(format.If(!next.Ratio.Follows(e.Value, r.Estimates[next.Side].Value, m.Better), finding.UnlikeValues))
	}
	return cell
}

// marked adds to a store's cell whatever keeps some results of a setup from being read as the same work.
func (s speedRows) marked(cell scorecard.Cell, setup finding.Setup, store int, results ...finding.SetupResult) scorecard.Cell {
	if cell.Text == "" {
		return cell
	}
	for _, r := range results {
		if r.SetsApart(store) || r.Case != nil && r.Case.Incomparable {
			cell.Incomparable = notLikeForLike
		}
		for _, op := range r.Operations {
			cell.Caution = cmp.Or(cell.Caution, unlikeWork(s.part.Workload.Basis(), setup.Series[store], comparison.Part{Phase: op.Phase, Op: op.Op}))
		}
	}
	return cell
}

const notLikeForLike = "not like for like"

// unlikeWork returns the code of the warning that a series sends other requests for an operation than the others, or "".
func unlikeWork(l *conclusion.Workload, series string, part comparison.Part) string {
	for _, c := range l.Caveats {
		if warning.UnlikeWork(c.Code) && c.SeverityFor("", series, part) != "" {
			return c.Code
		}
	}
	return ""
}

// addLatency adds the p99 of each operation in a setup, with the marks of the latency's own ranking if there is one.
func (s speedRows) addLatency(setup finding.Setup, ranked *finding.MainLatency) {
	p99 := metric.Of(workload.FigureP99)
	if s.summary.Metric.Name == p99.Name {
		return
	}
	for _, op := range operationsOf(setup) {
		r := finding.SetupResult{Operations: []finding.Operation{op}}
		for _, series := range setup.Series {
			r.Estimates = append(r.Estimates, answerOf(s.series[series], workload.FigureP99, op))
		}
		if ranked != nil && ranked.Metric.Name == p99.Name {
			for _, own := range ranked.Setup.Results {
				if len(own.Operations) == 1 && own.Operations[0].Phase == op.Phase && own.Operations[0].Op == op.Op {
					r.Case = own.Case
				}
			}
		}
		primary := slices.IndexFunc(setup.Results, func(own finding.SetupResult) bool { return slices.Contains(own.Operations, op) })
		judged := r
		judged.Case = cmp.Or(r.Case, setup.Results[primary].Case) // a p99 that is not ranked is as comparable as the primary metric
		cells := map[int]scorecard.Cell{}
		for store, column := range s.columns {
			cells[column] = s.marked(s.cell(p99, r, store), setup, store, judged)
		}
		s.addRow(secondary, format.JoinNames("p99 of "+op.Name, s.nameOwnConnections()), cells)
	}
}

func operationsOf(setup finding.Setup) (all []finding.Operation) {
	const most = 3
	for _, r := range setup.Results {
		all = append(all, r.Operations...)
	}
	return all[:min(len(all), most)]
}

func answerOf(s *comparison.Series, f workload.Figure, op finding.Operation) stats.Estimate {
	if s == nil {
		return stats.Estimate{}
	}
	return s.Answer(f, comparison.Part{Phase: op.Phase, Op: op.Op})
}

// addReplication adds what the main setup keeps of a smaller cluster's result. Reads are not replicated.
func (s speedRows) addReplication() {
	for _, scaling := range s.claim.Scalings {
		if scaling.Dimension != finding.Nodes {
			continue
		}
		operation := scaling.Pairs[0].Operation
		if slices.ContainsFunc(scaling.Pairs, func(p finding.Pair) bool { return p.Operation == finding.Writes }) {
			operation = finding.Writes
		}
		cells := map[int]scorecard.Cell{}
		for _, p := range scaling.Pairs {
			store := slices.Index(s.claim.Stores, p.At[finding.Stores])
			column, known := s.columns[store]
			if known && p.Operation == operation && p.Ratio.Known() && p.Ratio.Flaw == "" {
				cells[column] = s.cellOfSizes(scaling.FormatGain(s.summary.Findings, p), store)
			}
		}
		first := len(s.Rows)
		s.addRow(minor, format.JoinNames(operation, finding.Nodes.Name(scaling.More)+" against "+finding.Nodes.Name(scaling.Fewer)), cells)
		sizes := s.claim.Replication
		if first < len(s.Rows) && sizes != nil && sizes.ByCost { // on shared cores, the costs take its place
			s.Rows[first].Omitted = sizes.Results[0].Stores() >= len(cells)
		}
	}
}

// cellOfSizes returns a cell on several cluster sizes, which is as comparable as the main setup.
func (s speedRows) cellOfSizes(text string, store int) scorecard.Cell {
	main := s.claim.MainSetup()
	cell := measured(text)
	cell.Incomparable = s.marked(cell, main, store, main.Results...).Incomparable
	return cell
}

// addSizes adds a row for each result that was measured on several cluster sizes.
func (s speedRows) addSizes() {
	sizes := s.claim.Replication
	if sizes == nil {
		return
	}
	const then = " → "
	voters := slices.ContainsFunc(s.claim.All, func(setup finding.Setup) bool { return setup.Voters })
	counts := finding.NameVoters(strings.Join(sizes.Nodes, then)+" nodes", voters)
	s.group = "Replication: " + counts + ", with " + format.JoinNames(finding.Threads.Name(sizes.Threads), s.mainSettings())
	s.topic = format.JoinNames(counts, s.mainSettings())
	for _, result := range sizes.Results {
		cells := map[int]scorecard.Cell{}
		for store, column := range s.columns {
			var texts []string
			for size := range sizes.Nodes {
				texts = append(texts, result.Format(store, size))
			}
			cells[column] = s.cellOfSizes(format.If(result.Known(store), strings.Join(texts, then)), store)
		}
		s.addRow(minor, result.Name(), cells)
	}
	s.note(format.If(sizes.ByCost, sizes.Explanation()))
	once := slices.ContainsFunc(slices.Concat(sizes.Results[0].Values...), func(e stats.Estimate) bool { return e.N == 1 })
	s.note(cmp.Or(format.If(once, "the cluster sizes are compared in one round"), sizes.StateRounds()))
}
