package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/analysis/historygate"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/view/timeseries"
)

// The limits of one part of a grid.
const (
	maxGridPanels   = 9
	maxGridRows     = 5
	gridSide        = 3 // of the largest square
	maxHistoryLines = 6 // in a panel
)

// historyChart builds every chart over time. The options only choose its lines and their cells.
type historyChart struct {
	chart.Figure
	load     *conclusion.Workload
	trends   *timeseries.Trends
	axis     *timeseries.Axis
	names    storename.Names
	cells    map[*timeseries.Line]gridCell
	oneSetup bool
	oneScale bool // the columns are stores, which a reader compares
	changed  bool // the history lists a change, if only of lines that are not drawn

	oneChange bool // the user asked for a change by its number

	hollow  bool
	notched []string // the keys of the events without a letter
}

// drawGrid draws the history of the workload l.
func drawGrid(l *conclusion.Workload, h *historygate.History, o Options) (chart.Figure, error) {
	filter, err := historyFilter(l, h, o)
	if err != nil {
		return chart.Figure{}, err
	}
	b := &historyChart{Figure: figure(historyQuestion, "", l), load: l, trends: timeseries.TrendsOf(l.Workload, h, filter)}
	b.names = storename.Of(l.Runs)
	lines := slices.Concat(b.trends.Groups...)
	if len(lines) == 0 {
		b.Missing = b.omissions(h, lines)
		return b.Figure, nil
	}
	b.changed = len(h.Changes) > 0
	b.oneChange = filter.Change > 0
	b.axis = timeseries.AxisOf(h, filter.Over, lines)
	parts := b.arrange(lines, o.By, filter.Over)
	if o.Brief {
		parts = parts[:1]
	}
	for _, part := range parts {
		b.addPart(part)
	}
	b.Figure, _ = b.WithoutEmpty()
	if !lines.HasHistory() && filter.Over == "" {
		b.Trellises[0].Title, b.Subtitle = stateNoHistory(l)
		b.Placeholder = true
	}
	b.Title = b.Trellises[0].Title
	b.describe(h, slices.Concat(parts...))
	return b.Figure, nil
}

// addPart adds the panels of some lines. Those of a column share their scale.
func (b *historyChart) addPart(part timeseries.Group) {
	t := chart.Trellis{Set: format.Integer(len(b.Trellises))}
	t.Rows, t.Columns = b.headings(part)
	claims := b.trends.Claims(part)
	var marks []chart.Mark
	marks, t.Key = b.letter(part, claims)
	var values, ratios []chart.Panel
	for _, column := range t.Columns {
		first := len(values)
		for _, row := range t.Rows {
			lines := part.Where(func(l *timeseries.Line) bool { return b.cells[l].row == row && b.cells[l].column == column })
			if len(lines) > 0 {
				panels := b.panelsOf(lines)
				values = append(values, panels[0])
				ratios = append(ratios, panels[1:]...)
			}
		}
		chart.Match(values[first:])
	}
	if b.oneScale {
		chart.Match(values)
	}
	chart.Align(ratios)
	for _, p := range slices.Concat(values, ratios) {
		p.Set = t.Set
		p.Marks = append(p.Marks, marks...)
		b.Panels = append(b.Panels, p)
		t.Rows = appendOnce(t.Rows, p.Row)
	}
	var detail string
	t.Title, detail = b.stateFinding(part, claims)
	t.Shows = joinSentences(b.cells[part[0]].shows, format.If(len(t.Columns) > 1 && !b.oneSetup && !b.oneScale, "each column has its own scale"))
	t.Subtitle = strings.TrimSpace(detail + " " + t.Shows)
	b.Trellises = append(b.Trellises, t)
}

// stateFinding returns the title of some lines and its details, in the words of the list.
func (b *historyChart) stateFinding(part timeseries.Group, claims []history.Claim) (title, detail string) {
	list := b.trends.List(part)
	topic := format.Capitalize(part[0].Noun()) + " over time"
	switch {
	case len(claims) > 0:
		c := claims[0]
		if !b.oneChange {
			c = c.Headline()
		}
		title = slide.Title(c.Title, c.Clause, c.What, historyQuestion)
		detail = format.If(c.Typical.End == 0, "That was ") + format.If(c.Typical.End > 0, "That happened ") + c.Detail
		if title != c.Title || c.Typical.Undone > 0 { // the date must not pass for that of the recovery
			detail = c.Sentence
		}
	case len(list.Lines) == 0 || !part.HasHistory():
		return slide.Title(topic, historyQuestion), asSentence(list.Ignored)
	case len(b.Trellises) > 0 || b.changed:
		title = slide.Title(topic+": "+strings.ToLower(list.Title[:1])+list.Title[1:], topic, historyQuestion)
		detail = list.Detail
	default:
		title = slide.Title(list.Title, historyQuestion)
		detail = list.Detail
	}
	return title, strings.TrimSpace(format.If(detail != "", detail+". ") + joinSentences(list.Ignored, list.Unusual))
}
