package reviewtable

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/question"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file joins the rows of comparisons that ask the same question. Sizings are joined before they get their rows.

// sharedRow is a row with the results of one or more experiments.
type sharedRow struct {
	scorecard.Row // of the first of them
	subject       string
	results       [][]experimentCell // by column
	isShared      bool
	joint         []scorecard.Cell // by column, as the joint answer of the experiments has them; nil if that lacks the row
}

// experimentCell is a cell as its own experiment has it.
type experimentCell struct {
	scorecard.Cell
	experiment int64
}

// sharedHeading holds the rows of some sources that are printed below one heading.
type sharedHeading struct {
	parts []*reviewPart
	rows  []*sharedRow
}

// shareRows joins the rows in the order of the experiments, so that the order of a list only moves whole questions.
// Where equal headings remain, they name their experiments. `read` sets the result of some selected runs.
func (b *reviewBuilder) shareRows(read func(*reviewedExperiment) error) error {
	olderFirst := func(x, y *reviewPart) int { return cmp.Compare(x.Experiment, y.Experiment) }
	var headings []*sharedHeading
	headingOf := map[*reviewPart]*sharedHeading{}
	for _, p := range slices.SortedStableFunc(slices.Values(b.parts), olderFirst) {
		rows := p.ownRows(b.Rows[p.firstRow:p.endRow])
		i := slices.IndexFunc(headings, func(h *sharedHeading) bool { return h.answers(rows) })
		if i < 0 {
			i = len(headings)
			headings = append(headings, &sharedHeading{})
		}
		headings[i].add(p, rows)
		headingOf[p] = headings[i]
	}
	for _, h := range headings {
		err := b.rankTogether(h, read)
		if err != nil {
			return err
		}
	}
	b.Rows = nil
	var sources [][]int64 // by row
	for _, parts := range selection.Partition(b.parts, func(p *reviewPart) *sharedHeading { return headingOf[p] }) {
		h := headingOf[parts[0]]
		for _, row := range h.finish() {
			b.Rows = append(b.Rows, row)
			sources = append(sources, h.experiments())
		}
	}
	unnamed := slices.Clone(b.Rows)
	for i, row := range unnamed {
		isMistakable := func(other scorecard.Row) bool { return row.SharesHeading(other) && row.Experiment != other.Experiment }
		if slices.ContainsFunc(unnamed, isMistakable) {
			b.Rows[i].SetConditions(append(slices.Clone(row.Facts), finding.NameExperiments(sources[i])))
		}
	}
	return nil
}

// ownRows prepares the rows of a source for sharing.
func (p *reviewPart) ownRows(rows []scorecard.Row) (own []*sharedRow) {
	for _, row := range rows {
		shared := &sharedRow{Row: row, subject: p.subjectOfRow(row), results: make([][]experimentCell, len(row.Cells))}
		for column, cell := range row.Cells {
			if cell != absent {
				shared.results[column] = []experimentCell{{cell, p.Experiment}}
			}
		}
		own = append(own, shared)
	}
	return own
}

// subjectOf returns a text that is equal for runs of comparisons with the same question, cluster size and machine.
func (p *reviewPart) subjectOf(runs ...*comparison.ComparedRun) string {
	return fmt.Sprint(question.Of(runs, p.Workload.RequiredTargets()), selection.ValuesOf(runs, "nodes"), selection.ValuesOf(runs, history.MachineKey))
}

// subjectOfRow adds the row's figure to the subject of its runs. It returns "" for a row that cannot be shared.
func (p *reviewPart) subjectOfRow(row scorecard.Row) string {
	runs := runsOfCells(row.Cells)
	if row.Metric != "" && runs != nil {
		return fmt.Sprint(p.subjectOf(runs...), row.Metric, row.Parts, slices.ContainsFunc(runs, (*comparison.ComparedRun).SharesConnections))
	}
	if p.series == nil {
		return ""
	}
	runs = nil
	for _, s := range p.series { // the row covers them all
		runs = append(runs, s.Rows[0].ComparedRun)
	}
	return p.subjectOf(runs...) + row.Name
}

func runsOfCells(cells []scorecard.Cell) (runs []*comparison.ComparedRun) {
	for _, c := range cells {
		if c.Run != nil {
			runs = append(runs, c.Run)
		}
	}
	return runs
}

// about returns those of `rows` that have the same subject as `row`.
func about(rows []*sharedRow, row *sharedRow) (same []*sharedRow) {
	for _, other := range rows {
		if row.subject != "" && other.subject == row.subject {
			same = append(same, other)
		}
	}
	return same
}

// answers reports whether the heading already has a row with the subject of one of `rows`.
func (h *sharedHeading) answers(rows []*sharedRow) bool {
	return slices.ContainsFunc(rows, func(row *sharedRow) bool { return about(h.rows, row) != nil })
}

func (h *sharedHeading) experiments() (ids []int64) {
	for _, p := range h.parts {
		ids = append(ids, p.Experiments...)
	}
	return ids
}

// add places the cells of a source in the rows of the earlier ones.
func (h *sharedHeading) add(p *reviewPart, rows []*sharedRow) {
	earlier := slices.Clone(h.rows)
	h.parts = append(h.parts, p)
	for _, row := range rows {
		if about(earlier, row) == nil {
			if slices.ContainsFunc(earlier, func(other *sharedRow) bool { return other.Name == row.Name }) {
				row.Name = format.JoinNames(row.Name, finding.NameExperiments(p.Experiments))
			}
			h.rows = append(h.rows, row)
			continue
		}
		for column, results := range row.results {
			for _, result := range results {
				target := h.rowFor(row, column, result)
				target.results[column] = append(target.results[column], result)
				target.isShared = true
			}
		}
	}
}

// rowFor returns the row that has the setup of a result, or else one that lacks its store. If all have another setup
// of that store, it returns a row whose name says what differs.
func (h *sharedHeading) rowFor(row *sharedRow, column int, result experimentCell) *sharedRow {
	same := about(h.rows, row)
	var free []*sharedRow
	var setups []*comparison.ComparedRun
	for _, other := range same {
		taken := other.results[column]
		if taken == nil {
			free = append(free, other)
			continue
		}
		isOther := func(c experimentCell) bool {
			return c.experiment == result.experiment || c.Run != nil && result.Run != nil && question.Differences(c.Run, result.Run) != nil
		}
		if !slices.ContainsFunc(taken, isOther) {
			return other
		}
		setups = append(setups, runsOfCells([]scorecard.Cell{taken[0].Cell})...)
	}
	name := row.Name
	if len(free) < len(same) {
		settings := ""
		if result.Run != nil {
			settings = question.NameSetup(result.Run, append(setups, result.Run))
		}
		name = format.JoinNames(cmp.Or(same[0].Figure, same[0].Name), cmp.Or(settings, fmt.Sprintf("experiment %d", result.experiment)))
	}
	i := slices.IndexFunc(free, func(other *sharedRow) bool { return other.Name == name })
	if i >= 0 || len(free) == len(same) {
		return free[max(i, 0)]
	}
	added := &sharedRow{Row: same[0].Row, subject: row.subject, results: make([][]experimentCell, len(row.results))}
	added.Name = name
	h.rows = slices.Insert(h.rows, slices.Index(h.rows, same[len(same)-1])+1, added)
	return added
}

// finish returns the rows. Their heading keeps only the conditions that all sources have.
func (h *sharedHeading) finish() (rows []scorecard.Row) {
	for _, shared := range h.rows {
		row := shared.Row
		if len(h.parts) > 1 {
			row.Experiment = h.parts[0].Experiment
			row.SetConditions(h.commonFacts())
		}
		if shared.isShared {
			row.Cells = shared.joinCells()
		}
		rows = append(rows, row)
	}
	for _, p := range h.parts {
		if len(h.parts) > 1 {
			p.SharesRows = h.experiments()
		}
	}
	return rows
}

func (h *sharedHeading) commonFacts() (common []string) {
	for _, fact := range h.parts[0].facts {
		if !slices.ContainsFunc(h.parts, func(p *reviewPart) bool { return !slices.Contains(p.facts, fact) }) {
			common = append(common, fact)
		}
	}
	return common
}

// joinCells returns the cells of a row with several experiments.
func (r *sharedRow) joinCells() (cells []scorecard.Cell) {
	for _, own := range r.results {
		cells = append(cells, joinResults(own, r.Better))
	}
	removeRanks(cells)
	if r.Metric != "" {
		r.markUnlike(cells)
		r.rank(cells)
	}
	return cells
}

// markUnlike decides again which cells are like for like, because each experiment has only compared its own.
func (r *sharedRow) markUnlike(cells []scorecard.Cell) {
	runs := runsOfCells(cells)
	m := comparison.MetricOf(workload.MetricName(r.Metric))
	isAlike := func(a, b *comparison.ComparedRun) bool {
		return question.Comparable(a, b) && a.Premise(m, r.Parts...).Against(b.Premise(m, r.Parts...)) == ""
	}
	for i, cell := range cells {
		if cell.Run == nil || cell.State != scorecard.Measured {
			continue
		}
		cell.Marks = cell.Marks.Without(comparison.Marks{}.With(comparison.Unlike))
		cell.Incomparable = ""
		cells[i] = cell
		if question.StandsApart(cell.Run, runs, isAlike) {
			cells[i] = cell.With(comparison.Unlike)
		}
	}
}

// The cells of a row on targets, the worst first.
var (
	missesTargets   = measured("no")
	unjudgedTargets = measured("not judged")
	meetsTargets    = measured("yes")
	verdictOrder    = []string{missesTargets.Text, unjudgedTargets.Text, meetsTargets.Text}
)

// joinResults returns the cell of some results of one setup. It has the estimate of the worst valid result, and the marks of all valid ones.
func joinResults(own []experimentCell, better string) scorecard.Cell {
	switch len(own) {
	case 0:
		return absent
	case 1:
		return own[0].Cell
	}
	var results []question.Result
	var valid []experimentCell
	for _, c := range own {
		result := question.Result{Experiment: c.experiment, Text: c.Text, Invalid: c.Invalid || c.State == scorecard.Failed && c.Run == nil}
		if c.Estimate.N > 0 {
			result.Value = &c.Estimate.Value
		}
		results = append(results, result)
		if !result.Invalid {
			valid = append(valid, c)
		}
	}
	if valid == nil {
		valid = own
	}
	cell := slices.MinFunc(valid, func(x, y experimentCell) int { return worseFirst(x.Cell, y.Cell, better) }).Cell
	for _, c := range valid {
		cell.Caution = cmp.Or(cell.Caution, c.Caution)
		cell.Remark = cmp.Or(cell.Remark, c.Remark)
		for _, mark := range c.Marks.List() {
			cell = cell.With(mark)
		}
	}
	if !slices.Contains(verdictOrder, cell.Text) {
		cell.Text = question.Range(results)
	}
	cell.Results = &results
	return cell
}

func worseFirst(x, y scorecard.Cell, better string) int {
	rank := func(c scorecard.Cell) int {
		return slices.Index([]scorecard.State{scorecard.Failed, scorecard.Measured, scorecard.NotMeasured}, c.State)
	}
	byVerdict := slices.Index(verdictOrder, x.Text) - slices.Index(verdictOrder, y.Text)
	return cmp.Or(rank(x)-rank(y), byVerdict, metric.Order(better, y.Estimate.Value, x.Estimate.Value))
}
