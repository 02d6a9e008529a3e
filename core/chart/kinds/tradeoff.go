package kinds

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/phrase"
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
	f.Subtitle = joinSentences("lower right is better", phrase.If(len(over.values) > 1, "a point's label is "+keyPhrase(key)))
	b.explain(f, figures, b.l.Parts)
	for _, of := range figures {
		for _, values := range b.known(of, b.source.separately(of, b.l.Parts)) {
			panel := withOwnScale(b.panel(of, values, b.pointsOf(over, values)))
			panel.X = throughputAxis(panel.Marks[0].(chart.Points))
			panel.Marks = append(panel.Marks, unjoinGaps(over, panel.Marks[0].(chart.Points))...)
			addVerticalTargets(&panel, b.l, workload.FigureThroughput, answered(workload.FigureThroughput, values.parts...)[0])
			f.Panels = append(f.Panels, panel)
		}
	}
	return nil
}

// pointsOf returns a part's latency against the throughput of its client group or phase.
func (b *briefing) pointsOf(over lines, values panelValues) chart.Points {
	points := chart.Points{Joined: len(over.values) > 1}
	points.Series = each(over, b.shown, func(s *comparison.Series) chart.Point {
		throughput := withoutInterval(b.source.ofPart(s, workload.FigureThroughput, values.parts[0]))
		latency := withoutInterval(values.of(s))
		name := phrase.If(points.Joined, valueOf(b.l, s, over.key))
		return chart.Point{X: throughput.Value, Y: latency.Value, Across: throughput, Up: latency, Flagged: values.saturates(s), Label: name}
	})
	for i, line := range points.Series {
		points.Series[i] = slices.DeleteFunc(line, func(p chart.Point) bool { return p.Across.N == 0 || p.Up.N == 0 })
	}
	b.noteSaturation(each(over, b.shown, values.saturates))
	return points
}

// unjoinGaps moves the series that skip a load level to a mark without lines.
func unjoinGaps(over lines, joined chart.Points) (marks []chart.Mark) {
	apart := chart.Points{Series: make([][]chart.Point, len(joined.Series))}
	for i, line := range joined.Series {
		if len(line) > 1 && slices.Index(over.values, line[len(line)-1].Label)-slices.Index(over.values, line[0].Label) >= len(line) {
			apart.Series[i] = line
			joined.Series[i] = nil
			marks = []chart.Mark{apart}
		}
	}
	return marks
}

// throughputAxis starts at 0, or is logarithmic if the values span a wide range.
func throughputAxis(points chart.Points) *chart.Axis {
	low, high := math.Inf(1), 0.0
	for _, p := range slices.Concat(points.Series...) {
		low, high = min(low, p.X), max(high, p.X)
	}
	if low > 0 && high > wideRange*low {
		return &chart.Axis{Log: true, Low: low / 1.5, High: high * 1.5}
	}
	return &chart.Axis{Low: 0, High: max(high*1.08, 1)}
}
