package plot

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// ServerMetricsReader gives access to the archive's server metrics.
type ServerMetricsReader interface {
	ServerMetrics(ctx context.Context, ids ...int64) ([]record.ServerMetric, error)
	ServerPhases(ctx context.Context, ids ...int64) ([]record.ServerPhase, error)
	ServerSeconds(ctx context.Context, ids ...int64) ([]record.ServerSecond, error)
}

// Read reads the data that the options add to a chart of the workload. Call it before
// Kind.Make if ServerMetric is set.
func (o *Options) Read(ctx context.Context, from ServerMetricsReader, w *concluded.Workload) (err error) {
	if o.ServerMetric == "" {
		return nil
	}
	s := &servers{}
	id := w.Runs[0].ID
	if s.metrics, err = from.ServerMetrics(ctx, id); err != nil {
		return err
	}
	if s.phases, err = from.ServerPhases(ctx, id); err != nil {
		return err
	}
	s.seconds, err = from.ServerSeconds(ctx, id)
	o.servers = s
	return err
}

// servers holds the curated server metrics of one run.
type servers struct {
	metrics []record.ServerMetric
	phases  []record.ServerPhase
	seconds []record.ServerSecond // in time order
}

// nodes returns the nodes that were scraped.
func (s *servers) nodes() []string {
	var nodes []string
	for _, second := range s.seconds {
		nodes = appendOnce(nodes, second.Node)
	}
	slices.Sort(nodes)
	return nodes
}

// published reports whether a node has a metric. A counter that never changed has
// per-phase rows but no per-second rows.
func (s *servers) published(node, metric string) bool {
	return slices.ContainsFunc(s.phases, func(p record.ServerPhase) bool { return p.Node == node && p.Metric == metric }) ||
		slices.ContainsFunc(s.seconds, func(second record.ServerSecond) bool { return second.Node == node && second.Metric == metric })
}

// named returns the metrics in a comma-separated list, among those that a node published.
func (s *servers) named(list string, run int64) ([]record.ServerMetric, error) {
	if s == nil || len(s.seconds) == 0 {
		return nil, fmt.Errorf("run %d has no server metrics: collection was off, the driver has none, or `benchctl show %d` gives the reason", run, run)
	}
	nodes := s.nodes()
	var known, chosen []record.ServerMetric
	var names []string
	for _, m := range s.metrics {
		if slices.ContainsFunc(nodes, func(node string) bool { return s.published(node, m.Name) }) {
			known, names = append(known, m), append(names, m.Name)
		}
	}
	for name := range strings.SplitSeq(list, ",") {
		i := slices.Index(names, name)
		if i < 0 {
			return nil, fmt.Errorf("run %d has no server metric %q%s; choose from %s", run, name, usererr.DidYouMean(name, names), strings.Join(names, ", "))
		}
		chosen = appendOnce(chosen, known[i])
	}
	return chosen, nil
}

// panel returns a metric's empty panel, and a line for each node up to the time `end`.
func (s *servers) panel(m record.ServerMetric, end float64) (_ chart.Panel, lines [][]chart.Point) {
	p, scale := chart.Panel{YLabel: m.Label}, 1.0
	switch m.Kind {
	case record.Counter:
		p.YLabel += " per second"
	case record.Histogram:
		p.YLabel = "mean " + p.YLabel
	case record.Gauge:
	}
	p.Y.Of = cmp.Or(m.Unit, "count")
	switch m.Unit {
	case "seconds":
		p.Y.Unit = chart.Time
		scale = float64(time.Second)
	case "bytes":
		p.YLabel += ", MiB"
		scale = 1.0 / mebi
		p.Y.Of = "MiB"
	}
	if m.Kind == record.Counter {
		p.Y.Of += "/s"
	}
	p.YLabel = format.Capitalize(p.YLabel)
	for _, node := range s.nodes() {
		lines = append(lines, s.line(node, m, scale, end))
	}
	return p, lines
}

// line returns a point for each interval between two scrapes of a node.
func (s *servers) line(node string, m record.ServerMetric, scale, end float64) []chart.Point {
	if !s.published(node, m.Name) {
		return nil
	}
	unchanged := math.NaN() // the value of an interval that has rows only for other metrics
	if m.Kind == record.Counter {
		unchanged = 0
	}
	var line []chart.Point
	last := time.Duration(-1)
	longest := s.longestRegularInterval()
	for _, second := range s.seconds {
		to := float64(second.At)
		from := max(to-second.Seconds*float64(time.Second), 0)
		if second.Node != node || from >= end {
			continue
		}
		if second.At != last {
			x := min(to, end) // a gauge is read at the end of the interval
			if m.Kind != record.Gauge {
				x = (from + x) / 2
			}
			line = append(line, chart.Point{X: x, Y: unchanged})
			last = second.At
		}
		switch {
		case second.Seconds > longest: // a line would suggest that the node was working
			line[len(line)-1].Y = math.NaN()
		case second.Metric == m.Name:
			line[len(line)-1].Y = scale * serverValue(m.Kind, second)
		}
	}
	return line
}

// longestRegularInterval returns the seconds between two scrapes beyond which a node must have missed some.
func (s *servers) longestRegularInterval() float64 {
	var lengths []float64
	for _, second := range s.seconds {
		lengths = append(lengths, second.Seconds)
	}
	slices.Sort(lengths)
	median := lengths[len(lengths)/2]
	return 3 * max(median, 1)
}

// serverValue returns a counter's rate, a histogram's mean or a gauge's value.
func serverValue(kind record.MetricKind, s record.ServerSecond) float64 {
	switch {
	case kind == record.Counter:
		return s.Value / s.Seconds
	case kind == record.Gauge:
		return s.Value
	case s.Count == 0:
		return math.NaN()
	}
	return s.Value / s.Count
}
