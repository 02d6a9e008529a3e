package plot

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// tradeoff plots latency against throughput, with one point per load level, joined in order. The
// load level is the thread count or a parameter such as the rate. If neither varies, each series
// is a single point.
func tradeoff(b *briefing, f *chart.Figure) error {
	key, err := swept(b.l.Runs, b.o.Over)
	if errors.Is(err, ErrNothingSwept) || err == nil && b.o.Over == "" && key == "nodes" {
		key = "threads" // one point per series
	} else if err != nil {
		return err
	}
	if slices.ContainsFunc(b.requested, func(of workload.Figure) bool { return !of.OfLatency() }) {
		return fmt.Errorf("a tradeoff shows only latencies, such as p99: plot a sweep for %s", b.o.Metric)
	}
	b.chooseLines(f, withMainSetup(b.l, key), b.l, key)
	figures := b.lineLatencies(workload.FigureP99, b.l.Parts)
	over := b.linesOver(f, key)
	f.XLabel = "requests per second"
	f.Subtitle = joinSentences("lower right is better", format.If(len(over.values) > 1, "a point's label is "+keyPhrase(key)))
	b.explain(f, figures, b.l.Parts)
	for _, of := range figures {
		for _, values := range b.known(of, b.source.separately(of, b.l.Parts)) {
			points, apart := b.pointsOf(over, values)
			panel := b.panel(of, values, points)
			if len(slices.Concat(apart.Series...)) > 0 {
				panel.Marks = append(panel.Marks, apart)
			}
			panel = withOwnScale(panel)
			panel.X = throughputAxis(slices.Concat(points.Series, apart.Series))
			addVerticalTargets(&panel, b.l, workload.FigureThroughput, answered(workload.FigureThroughput, values.parts...)[0])
			f.Panels = append(f.Panels, panel)
		}
	}
	return nil
}

// pointsOf returns a part's latency against the throughput of its client group or phase. The series that skip a
// load level are in a mark without lines.
func (b *briefing) pointsOf(over lines, values panelValues) (joined, apart chart.Points) {
	joined.Joined = len(over.values) > 1
	joined.Series = each(over, b.shown, func(s *comparison.Series) chart.Point {
		throughput := chart.WithRange(b.source.ofPart(s, workload.FigureThroughput, values.parts[0]))
		latency := chart.WithRange(values.of(s))
		alert := values.alert(s)
		name := joinWords(format.If(joined.Joined, valueOf(b.l, s, over.key)), alert)
		return chart.Point{X: throughput.Value, Y: latency.Value, Across: throughput, Up: latency, Flagged: alert != "", Label: name}
	})
	apart.Series = make([][]chart.Point, len(joined.Series))
	missing := func(p chart.Point) bool { return p.Across.N == 0 || p.Up.N == 0 }
	for i, line := range joined.Series {
		first := slices.IndexFunc(line, func(p chart.Point) bool { return !missing(p) })
		joined.Series[i] = slices.DeleteFunc(slices.Clone(line), missing)
		if first >= 0 && slices.ContainsFunc(line[first:first+len(joined.Series[i])], missing) {
			apart.Series[i] = joined.Series[i]
			joined.Series[i] = nil
		}
	}
	return joined, apart
}

// throughputAxis starts at 0, or is logarithmic if the values span a wide range.
func throughputAxis(series [][]chart.Point) *chart.Axis {
	low, high := math.Inf(1), 0.0
	for _, p := range slices.Concat(series...) {
		low, high = min(low, p.X), max(high, p.X, p.Across.Max)
	}
	if low > 0 && high > wideRange*low {
		return &chart.Axis{Log: true, Low: low / 1.5, High: high * 1.5}
	}
	return &chart.Axis{Low: 0, High: max(high*1.08, 1)}
}
