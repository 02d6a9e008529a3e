package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/calendar"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/answer"
	"github.com/benchctl/benchctl/internal/views/document"
)

// This file prints the tables that say what changed between experiments.

// overTimeDocument returns the comparisons of each question, each below its sentence. With `whole`, a line for each
// experiment follows. Of many tables, those without a mark are reduced to their sentence.
func overTimeDocument(tables []*overtime.Table, whole bool, comparisonBlock func(oldAndNew) document.Block) (doc document.Document) {
	const mostInFull = 2
	for i, t := range tables {
		title := phrase.If(len(tables) > 1, t.Title()+": ")
		if i >= mostInFull && !t.Marked() && !t.OfSizings() {
			doc.Add(optional(answer.RankFurtherFindings, document.Paragraph(title+t.Sentences[0])))
			continue
		}
		rank := answer.RankMainTable
		if i > 0 {
			rank = answer.RankFurtherFindings
		}
		if len(t.Comparisons) == 0 {
			sentences := document.Sentences(slices.Clone(t.Sentences))
			sentences[0] = title + sentences[0]
			doc.Add(optional(answer.RankHeadline, sentences))
		}
		for n, o := range t.Comparisons {
			sentence, table := answer.RankHeadline, rank
			if n > 0 {
				sentence, table = answer.RankFindings, answer.RankFurtherFindings
			}
			doc.Add(optional(sentence, document.Paragraph(title+o.Sentence)), optional(table, comparisonBlock(oldAndNew{o, t})))
		}
		if len(t.Comparisons) > 0 {
			rank = max(rank, answer.RankTable)
		}
		rows := optional(rank, overTimeBlock(t, t.NotableRows()))
		switch {
		case whole && hasTimeline(t):
			doc.Add(document.Optional{Rank: rank, Full: overTimeBlock(t, t.AllRows()), Short: rows})
		case len(t.Comparisons) == 0:
			doc.Add(rows)
		}
		doc.Add(optional(answer.RankFindings, document.Facts(t.Limits...)))
	}
	return doc
}

// hasTimeline reports whether a line for each experiment adds to the comparisons.
func hasTimeline(t *overtime.Table) bool { return len(t.Rows) > 2 || len(t.Comparisons) == 0 }

// openingTables omits the tables of experiments that merely have too few repeats, because the conclusion pools those.
func openingTables(c *comparison.Comparison) []*overtime.Table {
	return slices.DeleteFunc(slices.Clone(overtime.TablesOf(c.OverTime)), func(t *overtime.Table) bool {
		flawed := slices.ContainsFunc(t.Rows, func(row overtime.Row) bool { return row.Invalid != "" || row.Incomplete })
		return overtime.IsOfSuite(c.OverTime) || !t.Tested() && !flawed
	})
}

// sincePrevious returns the sentence that ends the answer of a suite that has run before. Of several
// workloads, it is about the worst change of a newest result, if there is one.
func sincePrevious(c *comparison.Comparison) document.Block {
	if c == nil || len(overtime.TablesOf(c.OverTime)) == 0 || !overtime.IsOfSuite(c.OverTime) {
		return nil
	}
	tables := overtime.TablesOf(c.OverTime)
	moved := slices.DeleteFunc(slices.Clone(tables), func(t *overtime.Table) bool { return !t.Marked() || t.Comparisons[0].After < len(t.Rows)-1 })
	t := tables[0]
	if len(moved) > 0 {
		t = slices.MinFunc(moved, func(a, b *overtime.Table) int { return overtime.WorstFirst(a.Comparisons[0], b.Comparisons[0]) })
	}
	return document.Paragraph(phrase.If(len(tables) > 1, t.Workload+": ") + t.SincePrevious)
}

// overTimeBlock returns the widest layout of some rows that fits, with its caption.
func overTimeBlock(t *overtime.Table, rows []int) document.Block {
	caption := document.Paragraph(overTimeCaption(t, len(rows)) + ".")
	if t.OfSizings() {
		return document.Compact{sizingsOverTime(t, rows).keyedBlock(2), caption}
	}
	whole := overTimeLayout{Table: t, rows: rows, values: t.Operations, leads: t.Operations}
	layouts := document.Layouts{document.Compact{whole.text(), caption}}
	if t.Reference != "" && len(t.Operations) > 1 {
		narrow := whole
		narrow.values = t.Operations[:1]
		var stacked document.Document
		for _, op := range t.Operations {
			own := []overtime.Operation{op}
			stacked.Add(overTimeLayout{Table: t, rows: rows, values: own, leads: own}.text())
		}
		titled := narrow
		titled.titled = true
		layouts = append(layouts, document.Compact{narrow.text(), caption}, document.Compact{titled.text(), caption}, document.Compact{stacked, caption})
	}
	return document.Alternative{Text: layouts, Markdown: tablesDocument([]Named{namedOverTime(t, rows)})}
}

// namedOverTime returns some rows for a page.
func namedOverTime(t *overtime.Table, rows []int) Named {
	named := Named{Name: overTimeCaption(t, len(rows)), Folds: true}
	if t.OfSizings() {
		named.Table = sizingsOverTime(t, rows)
		return named
	}
	named.Table = flatTable(overTimeLayout{Table: t, rows: rows, values: t.Operations, leads: t.Operations}.table(" ").Flat())
	return named
}

func overTimeCaption(t *overtime.Table, shown int) string {
	text := strings.TrimSpace("Each line has the figures of one experiment's own answer " + t.Setup.String())
	text += phrase.If(t.Reference != "", ", with confidence intervals")
	text += ". Dates are in " + calendar.Zones(t.Rows[0].Started, t.Newest().Started)
	if versions := t.Rows[0].Marker(); versions != "" && !t.OfSizings() {
		text += ". The first has " + versions
	}
	if shown < len(t.Rows) {
		text += ". Showing " + format.Integer(shown) + " of " + format.Count(len(t.Rows), "experiment")
	}
	return text
}

// overTimeLayout is one arrangement of a table with a line for each experiment.
type overTimeLayout struct {
	*overtime.Table
	rows          []int
	values, leads []overtime.Operation
	titled        bool // the changes stand above their rows, instead of in a column
}

// table returns the table. `between` separates the two lines of a heading.
func (y overTimeLayout) table(between string) *document.Columns[int] {
	t := document.ColumnsOf(y.rows)
	t.AddNumbers("date", y.ShortDate)
	t.AddNumbers("exp", func(i int) string { return format.Integer(y.Rows[i].Experiment) })
	for _, op := range y.values {
		for _, side := range y.Sides {
			t.AddNumbers(storename.Label(side)+between+overtime.ValueHeading(y.Metric, op), func(i int) string {
				return estimateCells(comparison.Unit(y.Metric.Unit), y.Rows[i].Case(y.Setup, op).Value(side))[0]
			})
		}
	}
	for _, op := range y.leads {
		for _, rival := range y.Rivals() {
			t.AddText(y.leadHeading(op, rival)+between+"in "+op.Name, func(i int) string { return y.leadCell(y.Rows[i], op, rival) })
		}
	}
	t.AddText("changed", func(i int) string { return phrase.If(!y.titled, y.remarks(i)) })
	return t
}

func (y overTimeLayout) text() document.Table {
	out := y.table("\n").Text(func(int) string { return "" })
	out.NoRule = false
	out.Keys = 2
	for at, i := range y.rows {
		out.Titles[at] = phrase.If(y.titled && y.remarks(i) != "", y.remarks(i)+":")
	}
	return out
}

// soleLeader returns the side that is clearly ahead in every row that has a lead, or "".
func (y overTimeLayout) soleLeader(op overtime.Operation, rival string) (leader string) {
	for _, row := range y.Rows {
		r := row.Case(y.Setup, op).Lead(y.Reference, rival)
		ahead := y.Reference
		if r.Value < 1 {
			ahead = rival
		}
		switch {
		case !r.Known():
		case r.Outcome != finding.Differs && r.Bounded(), leader != "" && leader != ahead:
			return ""
		default:
			leader = ahead
		}
	}
	return leader
}

func (y overTimeLayout) leadHeading(op overtime.Operation, rival string) string {
	leader := y.soleLeader(op, rival)
	several := len(y.Sides) > 2
	switch {
	case leader == "" && several:
		return storename.Label(y.Reference) + " or " + storename.Label(rival)
	case leader == "":
		return "lead"
	case leader == rival:
		rival = y.Reference
	}
	return storename.Label(leader) + "'s lead" + phrase.If(several, " over "+storename.Label(rival))
}

func (y overTimeLayout) remarks(i int) string {
	row := y.Rows[i]
	if i == 0 {
		row.Joined = nil // the caption has them
	}
	return remarksOn(row)
}

func (y overTimeLayout) leadCell(row overtime.Row, op overtime.Operation, rival string) string {
	r := row.Case(y.Setup, op).Lead(y.Reference, rival)
	if !r.Known() {
		return unknownCell
	}
	ahead := y.Reference
	if r.Value < 1 {
		r = r.Inverse()
		ahead = rival
	}
	text := phrase.If(y.soleLeader(op, rival) == "", storename.Label(ahead)+" ") + r.Factor()
	interval := r.ShortInterval()
	switch {
	case !r.Bounded():
		return text + " (too few runs)"
	case r.Outcome == finding.Equivalent:
		return "tied"
	case r.Outcome != finding.Differs:
		return text + interval + ", unclear"
	}
	return text + interval
}

func remarksOn(row overtime.Row) string {
	return phrase.JoinNames(
		phrase.If(row.Invalid != "", "invalid"),
		phrase.If(row.Incomplete, "incomplete"),
		phrase.If(row.Failures != "", "failed requests"),
		row.Marker(),
	)
}

// sizingsOverTime has a line for each candidate of each sizing.
func sizingsOverTime(t *overtime.Table, rows []int) Table {
	measure := t.Newest().Candidates
	name := "value"
	if len(measure) > 0 {
		name = cmp.Or(measure[0].Measure, name)
	}
	table := Table{Columns: []Column{
		{"candidate", false}, {"date", true}, {"exp", true}, {"meets", false}, {name, true}, {"headroom", true}, {"failover", true}, {"changed", false},
	}}
	for _, side := range t.Sides {
		label := storename.Label(side)
		for _, i := range rows {
			row := t.Rows[i]
			at := slices.IndexFunc(row.Candidates, func(c overtime.Candidate) bool { return c.Side == side })
			if at < 0 {
				continue
			}
			c := row.Candidates[at]
			value := strings.TrimSpace(phrase.If(c.Measure != name, c.Measure) + " " + c.Cells.Value)
			remarks := remarksOn(row.Of(c.Store))
			cells := []string{label, t.ShortDate(i), format.Integer(row.Experiment), c.Cells.Meets, value, c.Cells.Headroom, c.Cells.Failover, remarks}
			table.Rows = append(table.Rows, cells)
			label = ""
		}
	}
	return table
}
