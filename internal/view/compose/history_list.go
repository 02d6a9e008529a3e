package compose

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ChangeList prints the list of changes, as far as it concerns some lines of a history.
type ChangeList struct {
	*history.List
	of       *historygate.History
	detailed bool
}

// ChangesIn returns the list for some tables. The history is nil if all tables are about sizings.
func ChangesIn(h *historygate.History, tables ...*history.ResultTable) ChangeList {
	h = cmp.Or(h, &historygate.History{})
	inTables := func(l *history.Line) bool {
		return slices.ContainsFunc(tables, func(t *history.ResultTable) bool { return t.List != nil && slices.Contains(t.List.Lines, l) })
	}
	return ChangeList{List: h.List(inTables), of: h}
}

// document returns everything below the headline. Only the first change gets a table, unless the list is detailed.
func (l ChangeList) document() (doc document.Document) {
	if l.Ignored != "" {
		doc.Add(document.Warnings(l.Ignored + "."))
	}
	doc.Add(optionalTable(answer.RankFindings, columnsBlock(l.overview())))
	for _, c := range l.tables() {
		doc.Add(optionalTable(answer.RankMainTable, columnsBlock(c)))
	}
	for i := 0; l.detailed && i < len(l.Entries); i++ {
		e := l.Entries[i]
		if i > 0 || e.Claims[0].Total != nil {
			levels := l.levels(e.Claims[0].Shifts, "change "+strconv.Itoa(e.Number), "before", "after")
			doc.Add(document.Paragraph(e.Claims[0].Sentence+"."), columnsBlock(levels))
		}
		doc.Add(detailsOfChange(e.Change))
	}
	return doc
}

// command compares the levels in the headline's table, with the flags that the caller added to the first change's command.
func (l ChangeList) command() string {
	if len(l.Entries) == 0 {
		return ""
	}
	own := l.of.CommandFor(l.Lead)
	if own == "" {
		return ""
	}
	return own + l.Entries[0].Flags
}

// detailsOfChange lists the effects of a change with their intervals, and the command that compares its runs.
func detailsOfChange(c *history.Change) document.Block {
	var effects []string
	for _, e := range c.Effects {
		effects = append(effects, e.Text)
	}
	return document.Compact{document.Bullets("  ·", effects...), document.Command(c.Command)}
}

func columnsBlock[R any](c *document.Columns[R]) document.Block {
	if len(c.Rows) == 0 {
		return nil
	}
	text := c.Text(func(R) string { return "" })
	text.Keys = 2
	return document.Alternative{Text: text, Markdown: c.Flat()}
}

// numberedClaim is a row of the overview. Only the first claim of a change has its number and suspect.
// A further claim has a date if that differs from the one above, as when its workload got the same upgrade later.
type numberedClaim struct {
	history.Claim
	number, since, recorded string
}

func (l ChangeList) dateOf(c history.Claim) string {
	return l.of.ShortDate(c.Typical.Line.TimeFrom(c.Typical.At))
}

// overview has a row for each claim, unless the headline is the only one.
func (l ChangeList) overview() *document.Columns[numberedClaim] {
	var rows []numberedClaim
	for _, e := range l.Entries {
		s := e.Claims[0].Typical
		first := numberedClaim{Claim: e.Claims[0], number: strconv.Itoa(e.Number), since: l.dateOf(e.Claims[0])}
		if len(e.Events) > 0 {
			first.recorded = e.Events[0].Label(s.Line.Series.Names, s.Line.Series.Store)
		}
		rows = append(rows, first)
		since := first.since
		for _, c := range e.Claims[1:] {
			own := l.dateOf(c)
			rows = append(rows, numberedClaim{Claim: c, since: format.If(own != since, own)})
			since = own
		}
	}
	if len(rows) == 1 {
		rows = nil
	}
	columns := document.ColumnsOf(rows)
	columns.AddNumbers("#", func(c numberedClaim) string { return c.number })
	columns.AddNumbers("since", func(c numberedClaim) string { return c.since })
	columns.AddText("what", func(c numberedClaim) string { return c.What })
	columns.AddNumbers("setups", func(c numberedClaim) string { return c.Setups })
	columns.AddNumbers("change", func(c numberedClaim) string { return c.Largest })
	columns.AddNumbers("others", func(c numberedClaim) string { return c.Others })
	columns.AddText("recorded", func(c numberedClaim) string { return c.recorded })
	return columns
}

// tables returns the table of the headline. Without entries, it compares the first and newest results of each workload and metric.
func (l ChangeList) tables() (tables []*document.Columns[levelsRow]) {
	if len(l.Entries) > 0 {
		title := "change " + strconv.Itoa(l.Entries[0].Number)
		if l.Entries[0].Claims[0].Total != nil {
			title = "in total"
		}
		return append(tables, l.levels(l.Lead.Shifts, title, "before", "after"))
	}
	subject := func(s *history.Shift) [2]string { return [2]string{s.Line.Series.Workload, s.Line.Metric.Name} }
	groups := selection.Partition(l.Ends, subject)
	compare := l.of.CompareWorkloads()
	slices.SortStableFunc(groups, func(a, b []*history.Shift) int { return compare(a[0].Line.Series.Workload, b[0].Line.Series.Workload) })
	for _, own := range groups {
		after := "newest"
		if slices.ContainsFunc(own, func(s *history.Shift) bool { return s.Until < len(s.Line.Measured) }) {
			after = "later" // the newest result is invalid, or was measured under other conditions
		}
		tables = append(tables, l.levels(own, format.If(len(own) < len(l.Ends), own[0].Line.Series.Workload), "first", after))
	}
	return tables
}

// levels has a row for each setup and operation of some shifts of one metric, with the measured values on both sides.
func (l ChangeList) levels(shifts []*history.Shift, title, before, after string) *document.Columns[levelsRow] {
	var rows []levelsRow
	var controls []*history.Shift
	byLine := func(a, b *history.Shift) int { return slices.Index(l.Lines, a.Line) - slices.Index(l.Lines, b.Line) }
	for _, s := range slices.SortedFunc(slices.Values(shifts), byLine) {
		i := slices.IndexFunc(rows, func(r levelsRow) bool { return r.Series.Setup == s.Line.Series.Setup && r.Part == s.Line.Part })
		if i < 0 || rows[i].shifts[s.Line.Series.Side] != nil {
			i = len(rows)
			rows = append(rows, levelsRow{s.Line, map[string]*history.Shift{}, map[string]*history.Shift{}})
		}
		rows[i].shifts[s.Line.Series.Side] = s
		for _, moved := range l.of.Controls(s) {
			controls = append(controls, moved)
			rows[i].controls[moved.Line.Series.Side] = moved
		}
	}
	m := rows[0].Metric
	heading := answer.Heading(metric.Of(m.Name))
	c := document.ColumnsOf(rows)
	corner := "nodes ×\nthreads"
	if title != "" {
		corner = title + "\nnodes × threads"
	}
	c.AddText(corner, func(r levelsRow) string { return r.Series.Setup })
	ofChange := shifts[0].Change != nil
	values := heading
	if ofChange { // it has one operation
		values = history.ValueHeading(metric.Of(m.Name), history.Operation{Name: rows[0].Operation()})
	} else {
		c.AddText("op", levelsRow.Operation)
	}
	withP99 := m.Name != "p99" && (l.detailed || len(history.SidesOf(shifts)) == 1) // otherwise the lead would not fit
	for _, side := range history.SidesOf(shifts) {
		add := func(name string, cell func(*history.Shift) string) {
			c.AddNumbers(name, func(r levelsRow) string {
				if r.shifts[side] == nil {
					return ""
				}
				return cell(r.shifts[side])
			})
		}
		c.Span(side+" "+values, func() {
			add(before, func(s *history.Shift) string { return m.Unit.Format(s.In(s.Line).Before) })
			add(after, func(s *history.Shift) string { return m.Unit.Format(s.In(s.Line).After) })
			add("change", func(s *history.Shift) string { return s.In(s.Line).Signed() })
			add("relative", func(s *history.Shift) string {
				if s.Line.Relative && s.Change != nil {
					return s.Signed()
				}
				return ""
			})
		})
		add("p99", func(s *history.Shift) string {
			p99 := s.Along(s.Line.Series, "p99")
			if withP99 && p99 != nil && !math.IsNaN(p99.Before) {
				return p99.Signed()
			}
			return ""
		})
	}
	for _, side := range moreslices.Filter(history.SidesOf(controls), func(s string) bool { return !slices.Contains(history.SidesOf(shifts), s) }) {
		c.AddNumbers(side+"\n"+heading, func(r levelsRow) string { return r.controls[side].Signed() })
	}
	namesRival := len(history.SidesOf(slices.Concat(shifts, controls))) > 2 // two such leads would not fit
	switch {
	case !ofChange:
		addLaterLead(c, after+"\nlead")
	case namesRival && !l.detailed:
		addLaterLead(c, "lead\nafter")
	default:
		addLeads(c)
	}
	return c
}

// levelsRow holds the movements in the setup and operation of a line, by side.
type levelsRow struct {
	*history.Line
	shifts, controls map[string]*history.Shift
}

// Notes returns the doubts about the changes, the outliers, and the limits of some tables.
func (l ChangeList) Notes(tables ...*history.ResultTable) (notes []string) {
	for i, e := range l.Entries {
		own := moreslices.Filter(append([]string{format.If(i > 0, e.Claims[0].Typical.Doubt())}, e.Notes...), isNotEmpty)
		notes = append(notes, format.If(len(own) > 0, fmt.Sprintf("Change %d: %s.", e.Number, strings.Join(own, "; "))))
	}
	notes = append(notes, format.If(l.Unusual != "", l.Unusual+"."))
	if len(l.Entries) > 0 && len(l.Entries[0].Events) == 0 && len(l.of.Controls(l.Entries[0].Claims[0].Typical)) == 0 {
		notes = append(notes, "No other store is a control, so a change may be the machine's.")
	}
	for _, t := range tables {
		for _, limit := range t.Limits {
			notes = append(notes, format.If(len(tables) > 1, t.Title()+": ")+limit)
		}
	}
	return moreslices.Filter(notes, isNotEmpty)
}

// Footer states the period of the list, and how to read it.
func (l ChangeList) Footer() string {
	recorded := slices.ContainsFunc(l.Entries, func(e history.Entry) bool { return len(e.Events) > 0 })
	several := slices.ContainsFunc(l.overview().Rows, func(c numberedClaim) bool { return len(c.Shifts) > 1 })
	zones := format.Zones(l.of.From, l.of.Until)
	return format.If(len(l.Entries) > 0, strings.ReplaceAll(l.Period, " "+zones, "")+" ("+zones+").") +
		format.If(several, " The list has each change where it is largest.") +
		format.If(recorded, " What was recorded is a suspect, and not a proven cause.")
}
