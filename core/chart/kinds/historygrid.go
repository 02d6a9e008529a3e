package kinds

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/analysis/trend"
	"github.com/benchctl/benchctl/internal/values/calendar"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/timeseries"
)

// The limits of one part of a grid.
const (
	mostGridPanels = 9
	mostGridRows   = 5
	mostLettered   = 8 // events
)

// gridView gives each cluster size a row, each thread count a column, and each store a line.
type gridView struct {
	*historyChart
	history *comparison.History
	trends  *trend.Trends
}

// drawGrid draws all setups of the workload l.
func drawGrid(l *comparison.Workload, h *comparison.History, o Options) (chart.Figure, error) {
	metrics, err := comparison.ParseMetrics(o.Metric)
	if err != nil {
		return chart.Figure{}, err
	}
	trends := trend.Of(l, h, metrics, o.Margin != "")
	if len(trends.Groups) == 0 {
		return drawSeries(l, h, o) // which says why there is no value
	}
	axis := timeseries.AxisOf(h, "", trends.Series)
	axis.NameShortly()
	day := axis.OmitSharedDay()
	v := &gridView{newHistoryChart(l, axis, severalStores(trends.Series)), h, trends}
	for _, group := range trends.Groups {
		for _, line := range group {
			v.entry(timeseries.SeriesOfTrend(line))
		}
	}
	for _, group := range trends.Groups {
		for _, part := range divideGroup(group) {
			v.addPart(part)
		}
	}
	claim, advice := stateNoHistory(l, trends.Series)
	v.Trellises[0].Title = cmp.Or(claim, v.Trellises[0].Title)
	v.Title = v.Trellises[0].Title
	v.Subtitle = advice
	v.explainMarks(
		phrase.If(day != "", "All results are from "+day+"."),
		phrase.If(trends.Changed(), "A percentage compares a line with its own earlier level."),
		phrase.If(!axis.Calendar && len(axis.Places) > 1, "Results are evenly spaced in time order."),
	)
	v.SlideFooter = []string{v.statePoints(), "Times are in " + calendar.Zones(l.From, l.Until) + "."}
	v.Missing = historyDoubts(doubtsOf(h, trends), trends.Valueless)
	useBriefFooter(&v.Figure, v.load)
	return v.Figure, nil
}

// doubtsOf returns a history with the caveats of one workload. A table's mark may confirm the newest results.
func doubtsOf(h *comparison.History, trends *trend.Trends) *comparison.History {
	own := *h
	if len(trends.Series) < len(h.Series) { // its sentences may be about other workloads
		return &comparison.History{}
	}
	if trends.MarksNewestLevel() {
		own.Unconfirmed = nil
	}
	return &own
}

// divideGroup divides lines among parts, of which those with the largest changes come first.
func divideGroup(group trend.Group) (parts []trend.Group) {
	const square = 3
	nodes, threads := group.Nodes(), group.Threads()
	columns := min(len(threads), mostGridPanels/min(len(nodes), square))
	rows := min(mostGridPanels/columns, mostGridRows)
	var names []string
	numbers := map[[3]int]int{}
	for _, line := range group {
		name := timeseries.SeriesOfTrend(line).Name()
		names = appendOnce(names, name)
		key := [3]int{slices.Index(nodes, line.Nodes) / rows, slices.Index(threads, line.Threads) / columns, slices.Index(names, name) / mostHistoryLines}
		if _, known := numbers[key]; !known {
			numbers[key] = len(parts)
			parts = append(parts, nil)
		}
		parts[numbers[key]] = append(parts[numbers[key]], line)
	}
	slices.SortStableFunc(parts, trend.MostImportantFirst)
	return parts
}

// addPart adds the panels of some lines. Those of a column share their scale.
func (v *gridView) addPart(part trend.Group) {
	first := part[0]
	shows := label(v.load, workload.Figure(first.Metric.Name)) + " of " + first.Operation.Name
	if metric.Of(first.Metric.Name).Group == metric.Throughput {
		shows = first.Operation.Name + " per second"
	}
	shows = phrase.JoinNames(shows, first.Settings)
	t := chart.Trellis{Set: format.Integer(len(v.Trellises))}
	var tracks []*timeseries.Track
	for _, line := range part {
		tracks = append(tracks, timeseries.OfTrend(v.axis, line, v.trends.Doubtful))
	}
	var marks []chart.Mark
	marks, t.Key = v.letter(tracks)
	for _, nodes := range part.Nodes() {
		t.Rows = append(t.Rows, nameCount(nodes, "node"))
	}
	for _, threads := range part.Threads() {
		var column []chart.Panel
		for _, nodes := range part.Nodes() {
			p, drawn := v.gridPanel(part, tracks, overtime.Setup{Nodes: nodes, Threads: threads, Settings: first.Settings})
			if drawn {
				p.Title = phrase.JoinNames(shows, p.Row, p.Column)
				p.Set = t.Set
				p.Marks = append(p.Marks, marks...)
				column = append(column, p)
			}
		}
		chart.Match(column)
		v.Panels = append(v.Panels, column...)
		t.Columns = append(t.Columns, nameCount(threads, "thread"))
	}
	titles, remark := v.trends.Describe(part, len(v.Trellises) == 0)
	t.Title = slideTitle(v.load, append(titles, phrase.If(len(v.Trellises) > 0, phrase.Capitalize(first.Subject())+" over time"), historyQuestion)...)
	t.Subtitle = joinSentences(shows, phrase.If(len(t.Columns) > 1, "each column has its own scale"), remark)
	v.Trellises = append(v.Trellises, t)
}

// gridPanel draws those of a part's lines that have a setup, and reports whether there are any.
func (v *gridView) gridPanel(part trend.Group, tracks []*timeseries.Track, setup overtime.Setup) (chart.Panel, bool) {
	var own []*timeseries.Track
	var findings []string
	for i, line := range part {
		if line.Setup != setup {
			continue
		}
		own = append(own, tracks[i])
		for _, s := range line.Steps {
			findings = append(findings, storename.Label(line.Name())+" "+s.Label+" on "+v.history.Date(line.Series.Points[s.At].Time))
		}
	}
	p, lines, levels := v.panel(own, v.axis.All(), metric.Unit(part[0].Metric.Unit))
	p.Row, p.Column = nameCount(setup.Nodes, "node"), nameCount(setup.Threads, "thread")
	p.Findings = findings
	p.Marks = []chart.Mark{levels, chart.Trends{Estimates: lines.Estimates, Hollow: lines.Unjudged}}
	op := part[0].Operation
	addTargets(&p, v.load, workload.Figure(part[0].Metric.Name), comparison.Part{Phase: op.Phase, Group: op.Group, Op: op.Op})
	return p, own != nil
}

// letter returns the marks of some tracks' events, and their key. Each event is named once, on the first date at which a
// track has it, and the events of a date share a letter.
func (v *gridView) letter(tracks []*timeseries.Track) (marks []chart.Mark, key []chart.Footnote) {
	const mostNames = 3
	events := v.eventsOf(tracks)
	slices.SortStableFunc(events, func(a, b timeseries.Event) int { return a.Place - b.Place })
	firstOfDate := map[string]int{}
	named := map[timeseries.Event]int{}
	for i, e := range events {
		date := v.history.Date(v.axis.Places[e.Place].First)
		if _, known := firstOfDate[date]; !known {
			firstOfDate[date] = e.Place
		}
		events[i].Place = firstOfDate[date]
		if e.Occurrence == 0 {
			continue
		}
		same := timeseries.Event{Text: e.Text, Occurrence: e.Occurrence}
		if _, known := named[same]; !known {
			named[same] = events[i].Place
		}
		events[i].Place = named[same]
	}
	rename := storename.Of(v.load.Runs).ProseRenamer()
	marked, notches := v.markers(events, mostLettered)
	var rules chart.Rules
	for i, m := range marked {
		if slices.ContainsFunc(m.events, func(e timeseries.Event) bool { return e.Key == timeseries.NoteKey }) {
			m.events = slices.DeleteFunc(m.events, func(e timeseries.Event) bool { return e.Key == timeseries.UnexplainedKey })
		}
		names := m.names(mostNames, func(e timeseries.Event) string {
			if e.Key == timeseries.NoteKey {
				return e.Text
			}
			return rename(e.Text)
		})
		text := v.history.Date(v.axis.Places[m.place].First) + ": " + cmp.Or(strings.Join(names, "; "), "the first result at a new level") + "."
		key = append(key, chart.Footnote{Letter: string(rune('A' + i)), Text: text})
		rules.X = append(rules.X, chart.Rule{At: (v.axis.X(max(m.place-1, 0)) + v.axis.X(m.place)) / 2, Label: key[i].Letter})
	}
	return []chart.Mark{rules, notches}, key
}
