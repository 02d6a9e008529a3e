package plot

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// sizingsChart draws the candidates of sizings over time: a row for each setup, a column for each metric, and a line for each store.
type sizingsChart struct {
	chart.Figure

	table    *history.ResultTable
	repeats  []history.Repeat
	axis     *chart.Axis
	hollow   bool
	labelled bool
}

// SizingHistory draws a table of sizings. The workload has their runs.
func SizingHistory(w *concluded.Workload, t *history.ResultTable, o Options) (chart.Figure, error) {
	b := &sizingsChart{Figure: figure("", "", w), table: t, repeats: t.Repeats()}
	candidates, lone := b.candidates()
	metrics, err := b.metrics(candidates, o)
	if err != nil {
		return chart.Figure{}, err
	}
	b.addAxis()
	var setups []string
	for _, c := range candidates {
		setups = appendOnce(setups, c.Setup)
		b.Series = appendSeries(b.Series, c)
	}
	for rows := range slices.Chunk(setups, maxGridRows) {
		for shown := range slices.Chunk(metrics, gridSide) {
			if !o.Brief || len(b.Trellises) == 0 {
				b.addPart(candidates, rows, shown)
			}
		}
	}
	if lone != nil {
		b.Missing = []string{"not shown: " + format.JoinFew(lone, ", ") + ", with a single result"}
	}
	b.describe(w)
	b.Provenance = provenance("history", w, o, w)
	return b.Figure, nil
}

// candidates returns the first result of each drawn candidate, by ascending node count, and the labels of the others.
// A candidate with a single result is drawn only if the table has a single row.
func (c *sizingsChart) candidates() (drawn []history.Candidate, lone []string) {
	for _, side := range c.table.Sides {
		var results []history.Candidate
		for _, row := range c.table.Rows {
			if candidate := row.Candidate(side); candidate != nil {
				results = append(results, *candidate)
			}
		}
		if len(results) > 1 || len(c.table.Rows) == 1 {
			drawn = append(drawn, results[0])
		} else {
			lone = append(lone, c.table.Label(side))
		}
	}
	slices.SortStableFunc(drawn, func(x, y history.Candidate) int { return x.Nodes - y.Nodes })
	return drawn, lone
}

// metricsOf returns a candidate's metrics, and its headroom if the store set that.
func metricsOf(c *history.Candidate) []history.CandidateMetric {
	if c.Headroom == nil || !c.TellsHeadroom {
		return c.Metrics
	}
	headroom := history.CandidateMetric{Name: history.MovedHeadroom, Unit: "ratio", Value: *c.Headroom, AtLeast: c.MissedAt == nil, Main: true}
	return append(slices.Clip(c.Metrics), headroom)
}

// metrics returns the names of the columns. The first target is followed by those that moved.
func (c *sizingsChart) metrics(candidates []history.Candidate, o Options) (names []string, _ error) {
	requested, err := comparison.ParseMetrics(o.Metric)
	if err != nil {
		return nil, err
	}
	moved := c.table.MovedSubjects()
	for _, row := range slices.Backward(c.table.Rows) {
		for _, drawn := range candidates {
			candidate := cmp.Or(row.Candidate(drawn.Side), &history.Candidate{})
			for _, m := range metricsOf(candidate) {
				isShown := m.Main || slices.Contains(moved, m.Name)
				if slices.Contains(requested, m.Metric) || len(requested) == 0 && isShown {
					names = appendOnce(names, m.Name)
				}
			}
		}
	}
	hasOtherAxes := o.Over != "" || o.Change != 0 || !slices.Contains([]string{"", bySetup, byStore}, o.By)
	lacksRequested := len(requested) > 0 && len(names) == 0
	if hasOtherAxes || lacksRequested {
		return nil, usererr.Errorf(ErrHistory,
			"a history of sizings has only the results of their candidates by date: for other metrics or axes, add a step to the selection with phase:NAME")
	}
	rank := func(name string) int {
		if slices.Contains(moved, name) {
			return 0
		}
		return 1
	}
	afterFirst := names[min(1, len(names)):]
	slices.SortStableFunc(afterFirst, func(x, y string) int { return rank(x) - rank(y) })
	return names, nil
}

func appendSeries(all []chart.Series, c history.Candidate) []chart.Series {
	if slices.ContainsFunc(all, func(s chart.Series) bool { return s.Store == c.Store }) {
		return all
	}
	return append(all, chart.Series{Words: []string{c.Names.Name(c.Store)}, Store: c.Store})
}

func (c *sizingsChart) addAxis() {
	c.axis = &chart.Axis{Low: 1, High: float64(len(c.table.Rows))}
	var times []time.Time
	for i, row := range c.table.Rows {
		c.axis.Places = append(c.axis.Places, float64(i+1))
		times = append(times, row.Started)
	}
	c.axis.Names = format.ShortDates(times)
}

// addPart adds the panels of some setups and metrics. Those of a column share their scale.
func (c *sizingsChart) addPart(candidates []history.Candidate, setups, metrics []string) {
	t := chart.Trellis{Set: format.Integer(len(c.Trellises)), Rows: setups, Title: "Further results of the same sizings"}
	var rules chart.Rules
	for i, row := range c.table.Rows {
		if len(row.Changed) > 0 {
			letter := string(rune('A' + len(t.Key)))
			rules.X = append(rules.X, chart.Rule{At: float64(i) + 0.5, Label: letter})
			t.Key = append(t.Key, chart.Footnote{Letter: letter, Text: c.table.Date(i) + ": " + row.StateChanged() + "."})
		}
	}
	for _, name := range metrics {
		t.Columns = append(t.Columns, nameColumn(name))
		first := len(c.Panels)
		for _, setup := range setups {
			p := c.panel(candidates, setup, name)
			p.Set = t.Set
			p.Marks = append(p.Marks, rules)
			c.Panels = append(c.Panels, p)
		}
		chart.Match(c.Panels[first:])
	}
	c.Trellises = append(c.Trellises, t)
}

func nameColumn(name string) string {
	if metric.Of(name).Percent > 0 {
		return name + " latency"
	}
	return format.Capitalize(name)
}

func (c *sizingsChart) panel(candidates []history.Candidate, setup, name string) chart.Panel {
	places := len(c.table.Rows)
	var lines chart.Trends
	for range c.Series {
		lines.Estimates = append(lines.Estimates, make([]stats.Estimate, places))
		lines.Hollow = append(lines.Hollow, make([]bool, places))
		lines.Runs = append(lines.Runs, make([][]chart.Run, places))
	}
	levels := make(chart.Levels, len(c.Series))
	var newest history.CandidateMetric
	for place, row := range c.table.Rows {
		for _, drawn := range candidates {
			candidate := cmp.Or(row.Candidate(drawn.Side), &history.Candidate{})
			i := slices.IndexFunc(metricsOf(candidate), func(m history.CandidateMetric) bool { return m.Name == name })
			if i < 0 || drawn.Setup != setup {
				continue
			}
			newest = metricsOf(candidate)[i]
			series := slices.IndexFunc(c.Series, func(s chart.Series) bool { return s.Store == candidate.Store })
			lines.Estimates[series][place] = singleValue(newest.Value)
			lines.Estimates[series][place].AtLeast = newest.AtLeast
			lines.Hollow[series][place] = !candidate.Judged || row.Incomplete
			lines.Runs[series][place] = []chart.Run{{Start: row.Started, Experiment: row.Experiment}}
			c.hollow = c.hollow || lines.Hollow[series][place] || newest.AtLeast
			if to := c.movedTo(place, candidate.Side, name); to != "" {
				levels[series] = append(levels[series], chart.Level{Place: place, Value: newest.Value, Label: to})
				c.labelled = true
			}
		}
	}
	scale := scaleFor(newest.Unit, lines.Estimates)
	p := chart.Panel{Row: setup, Column: nameColumn(name), X: c.axis, Y: scale, Marks: []chart.Mark{levels, lines}}
	p.Title = format.JoinNames(p.Row, p.Column)
	if newest.Limit != nil {
		p.Marks = append(p.Marks, chart.Target{At: *newest.Limit, Label: "target"})
	}
	return p
}

// movedTo returns a candidate's value in a row if it has moved, or else "".
func (c *sizingsChart) movedTo(row int, side, subject string) string {
	for _, r := range c.repeats {
		i := slices.IndexFunc(r.Moves, func(m history.Move) bool { return m.Side == side && m.Subject == subject })
		if r.Row == row && i >= 0 {
			return r.Moves[i].To
		}
	}
	return ""
}

func (c *sizingsChart) describe(w *concluded.Workload) {
	t := c.table
	c.Title = c.title()
	c.Subtitle = strings.TrimSpace(c.stateVerdicts() + " " + t.Newest().Load)
	c.Placeholder = len(c.repeats) == 0
	if len(c.Trellises) > 0 {
		c.Trellises[0].Title = c.Title
	}
	c.Warnings = t.SizingAlerts()
	if t.Unlike != "" {
		c.Cautions = []string{t.Unlike}
		setWording(&c.Figure, t.Unlike, t.Unlike)
	}
	c.Notes = []string{
		format.If(c.labelled, "A label marks a result that moved by more than half."),
		format.If(c.hollow, "A hollow point is a lower bound, not judged, or from an incomplete sizing."),
	}
	c.Notes = append(c.Notes, t.Limits...)
	c.SlideFooter = []string{"Each point is one sizing.", "A crash or a silence is the leader's.", "Times are in " + format.Zones(w.From, w.Until) + "."}
	useBriefFooter(&c.Figure, w, statedBySizing...)
}

// stateVerdicts returns a sentence on the newest repeat that changed a verdict, or "".
func (c *sizingsChart) stateVerdicts() string {
	i := slices.IndexFunc(c.repeats, history.Repeat.ChangesVerdict)
	if i < 0 {
		return ""
	}
	verdicts := history.Repeat{}
	for _, m := range c.repeats[i].Moves {
		if m.Subject == history.MovedVerdict {
			verdicts.Moves = append(verdicts.Moves, m)
		}
	}
	return "On " + c.table.Date(c.repeats[i].Row) + ", " + c.table.StateMoves(verdicts) + "."
}

// title covers all repeats.
func (c *sizingsChart) title() string {
	var verdicts, others int
	for _, r := range c.repeats {
		for _, m := range r.Moves {
			if m.Subject == history.MovedVerdict {
				verdicts++
			} else {
				others++
			}
		}
	}
	title := "No verdict changed"
	if verdicts > 0 {
		title = format.Count(verdicts, "verdict") + " changed"
	}
	switch {
	case len(c.repeats) == 0:
		return slide.Title(c.table.Headline, historyQuestion)
	case others == 0:
		return title + " in " + format.Count(len(c.table.Rows), "sizing")
	case verdicts == 0:
		return title + ", but " + format.Count(others, "result") + " moved"
	}
	return title + ", and " + format.Count(others, "result") + " moved"
}
