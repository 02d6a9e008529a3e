package kinds

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
)

// tradeoff plots latency against throughput, with one point per load level, joined in order. The
// load level is the thread count or a parameter such as the rate. If neither varies, each series
// is a single point.
func tradeoff(l *comparison.Workload, o Options) (chart.Figure, error) {
	key, err := swept(l.Runs, o.Over)
	if errors.Is(err, ErrNothingSwept) || err == nil && o.Over == "" && key == "nodes" {
		key, err = "threads", nil // one point per series
	}
	if err != nil {
		return chart.Figure{}, err
	}
	over := linesOver(l, key)
	parts := l.Parts
	figures := []workload.Figure{workload.FigureP50, workload.FigureP99}
	if len(parts) > mostPanels {
		figures = figures[1:]
	}
	if o.Metric != "" {
		figures, err = requestedMetrics(l, o.Metric)
		if err != nil {
			return chart.Figure{}, err
		}
	}
	isOther := func(of workload.Figure) bool { return !of.OfLatency() }
	if len(figures) == 0 || slices.ContainsFunc(figures, isOther) {
		return chart.Figure{}, fmt.Errorf("a tradeoff shows only latencies, such as p99: plot a sweep for %s", o.Metric)
	}
	f := figure("latency against throughput", "lower right is better; latency is "+measuredFrom(l, parts), l)
	f.Series, f.XLabel = over.legend(), label(l, workload.FigureThroughput)
	f.OnePerStore = isMatrix(l)
	if len(parts) > 1 {
		f.Columns = min(len(parts), mostPanels)
	}
	if len(over.values) > 1 {
		f.Notes = []string{"point labels: " + keyLabel(l, key)}
	}
	var without missing
	for _, of := range figures {
		var row []chart.Panel
		for _, part := range parts {
			points, flagged := pointsOf(l, over, of, part)
			if len(slices.Concat(points.Series...)) == 0 {
				without.add(l, of, part)
			} else {
				without.addSparse(l, of, part)
			}
			if flagged {
				addRingNote(&f, chart.Flags{{true}})
			}
			row = append(row, chart.Panel{
				YLabel: part.Name + ", " + label(l, of), Set: string(of), Y: chart.Scale{Unit: chart.Time, Log: true}, Marks: []chart.Mark{points},
			})
			addTargets(&row[len(row)-1], l, of, part)
		}
		if slices.ContainsFunc(row, func(p chart.Panel) bool { return len(slices.Concat(p.Marks[0].(chart.Points).Series...)) > 0 }) {
			chart.Align(row)
			f.Panels = append(f.Panels, row...)
		}
	}
	axis := throughputAxis(f.Panels)
	for i := range f.Panels {
		f.Panels[i].X = axis
		addVerticalTargets(&f.Panels[i], l, workload.FigureThroughput, answered(workload.FigureThroughput, parts[i%len(parts)])[0])
	}
	f.Missing = without.lines()
	observe(&f, l, tradeoffOf(l, over, figures[0]), rangeOf(l, workload.FigureP99, workload.FigureP50), rangeOf(l, figures...))
	return f, nil
}

// pointsOf returns a part's latency against the throughput of its client group or phase.
func pointsOf(l *comparison.Workload, over lines, of workload.Figure, part comparison.Part) (points chart.Points, flagged bool) {
	points.Joined = len(over.values) > 1
	type pair struct {
		throughput, latency stats.Estimate
		saturated           bool
	}
	pairs := each(over, l, func(s *comparison.Series) pair {
		return pair{s.Answer(workload.FigureThroughput, part), answer(s, of, part), isSaturated(s, part)}
	})
	for _, along := range pairs {
		var line []chart.Point
		for i, p := range along {
			if p.throughput.N == 0 || p.latency.N == 0 {
				continue
			}
			point := chart.Point{X: p.throughput.Value, Y: p.latency.Value, Across: p.throughput, Up: p.latency, Flagged: p.saturated}
			if points.Joined {
				point.Label = over.values[i]
			}
			flagged = flagged || p.saturated
			line = append(line, point)
		}
		points.Series = append(points.Series, line)
	}
	return points, flagged
}

// throughputAxis returns a throughput axis for all panels. It starts at 0, or is logarithmic if the
// values span a wide range.
func throughputAxis(panels []chart.Panel) *chart.Axis {
	low, high := math.Inf(1), 0.0
	for _, panel := range panels {
		for _, p := range slices.Concat(panel.Marks[0].(chart.Points).Series...) {
			low, high = min(low, p.X), max(high, p.X)
			if p.Across.Known() {
				high = max(high, min(p.Across.High, 1.2*p.X))
			}
		}
	}
	if low > 0 && high/low > 100 && high > 0 {
		return &chart.Axis{Log: true, Low: low / 1.5, High: high * 1.5}
	}
	return &chart.Axis{Low: 0, High: max(high*1.08, 1)}
}
