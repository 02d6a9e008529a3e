package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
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
	load     *concluded.Workload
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

func drawGrid(w *concluded.Workload, h *historygate.History, o Options) (chart.Figure, error) {
	filter, err := historyFilter(w, h, o)
	if err != nil {
		return chart.Figure{}, err
	}
	c := &historyChart{Figure: figure(historyQuestion, "", w), load: w, trends: timeseries.TrendsOf(w.Workload, h, filter)}
	c.names = storename.Of(w.Runs)
	lines := slices.Concat(c.trends.Groups...)
	if len(lines) == 0 {
		c.Missing = c.omissions(h, lines)
		return c.Figure, nil
	}
	c.changed = len(h.Changes) > 0
	c.oneChange = filter.Change > 0
	c.axis = timeseries.AxisOf(h, filter.Over, lines)
	parts := c.arrange(lines, o.By, filter.Over)
	if o.Brief {
		parts = parts[:1]
	}
	for _, part := range parts {
		c.addPart(part)
	}
	c.Figure, _ = c.WithoutEmpty()
	if !lines.HasHistory() && filter.Over == "" {
		c.Trellises[0].Title, c.Subtitle = stateNoHistory(w)
		c.Placeholder = true
	}
	c.Title = c.Trellises[0].Title
	c.describe(h, slices.Concat(parts...))
	return c.Figure, nil
}

// addPart adds the panels of some lines. Those of a column share their scale.
func (c *historyChart) addPart(part timeseries.Group) {
	t := chart.Trellis{Set: format.Integer(len(c.Trellises))}
	t.Rows, t.Columns = c.headings(part)
	claims := c.trends.Claims(part)
	var marks []chart.Mark
	marks, t.Key = c.letter(part, claims)
	var values, ratios []chart.Panel
	for _, column := range t.Columns {
		first := len(values)
		for _, row := range t.Rows {
			lines := part.Where(func(l *timeseries.Line) bool { return c.cells[l].row == row && c.cells[l].column == column })
			if len(lines) > 0 {
				panels := c.panelsOf(lines)
				values = append(values, panels[0])
				ratios = append(ratios, panels[1:]...)
			}
		}
		chart.Match(values[first:])
	}
	if c.oneScale {
		chart.Match(values)
	}
	chart.Align(ratios)
	for _, p := range slices.Concat(values, ratios) {
		p.Set = t.Set
		p.Marks = append(p.Marks, marks...)
		c.Panels = append(c.Panels, p)
		t.Rows = appendOnce(t.Rows, p.Row)
	}
	var detail string
	t.Title, detail = c.stateFinding(part, claims)
	t.Shows = joinSentences(c.cells[part[0]].shows, format.If(len(t.Columns) > 1 && !c.oneSetup && !c.oneScale, "each column has its own scale"))
	t.Subtitle = strings.TrimSpace(detail + " " + t.Shows)
	c.Trellises = append(c.Trellises, t)
}

// stateFinding returns the title of some lines and its details, in the words of the list.
func (c *historyChart) stateFinding(part timeseries.Group, claims []history.Claim) (title, detail string) {
	list := c.trends.List(part)
	topic := format.Capitalize(part[0].Noun()) + " over time"
	switch {
	case len(claims) > 0:
		claim := claims[0]
		if !c.oneChange {
			claim = claim.Headline()
		}
		title = slide.Title(claim.Title, claim.Clause, claim.What, historyQuestion)
		detail = "That was " + claim.Detail
		if claim.Typical.End > 0 { // a drift has a period in place of a date
			detail = "That happened " + claim.Detail
		}
		if title != claim.Title || claim.Typical.Undone > 0 { // the date must not pass for that of the recovery
			detail = claim.Sentence
		}
	case len(list.Lines) == 0 || !part.HasHistory():
		return slide.Title(topic, historyQuestion), asSentence(list.Ignored)
	case len(c.Trellises) > 0 || c.changed:
		title = slide.Title(topic+": "+strings.ToLower(list.Title[:1])+list.Title[1:], topic, historyQuestion)
		detail = list.Detail
	default:
		title = slide.Title(list.Title, historyQuestion)
		detail = list.Detail
	}
	return title, strings.TrimSpace(format.If(detail != "", detail+". ") + joinSentences(list.Ignored, list.Unusual))
}
