package plot

import (
	"errors"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/workload"
)

// ErrSeveralRuns marks errors for a timeline of more than one run.
var ErrSeveralRuns = errors.New("timeline of several runs")

// oneRun returns an error if the workload has more than one run. The events and nodes of
// several runs could not be distinguished in one chart, and a median would smooth away the
// interesting events.
func oneRun(w *concluded.Workload) error {
	if w.Compared == 1 {
		return nil
	}
	return usererr.Errorf(ErrSeveralRuns, "a timeline shows one run, but %d are selected: select one, such as run:%d, or last:1 for the newest",
		w.Compared, w.Runs[len(w.Runs)-1].ID)
}

// timeline shows one run over time, in strips that share the time axis. The upper strips show the load, and
// the lower strips the processes' resource usage, or the requested server metrics.
func timeline(w *concluded.Workload, o Options) (chart.Figure, error) {
	run, c := w.Runs[0], w.Details.Courses[w.Series[0]]
	t := timed{runTimeline: c, nodes: nodesOf(c), faults: run.Faults}
	f := figure("", "", w)
	f.Columns = 1
	f.Tables = t.tables()
	drawn := &strips{store: run.Store}
	t.addLoad(drawn, w)
	if o.ServerMetric == "" {
		t.addUsage(drawn)
	} else {
		metrics, err := o.servers.named(o.ServerMetric, run.ID)
		if err != nil {
			return f, err
		}
		for _, m := range metrics {
			p, lines := o.servers.panel(m, float64(t.end()))
			if !drawn.add(p, t.processCurves(o.servers.nodes(), lines)...) {
				f.Missing = append(f.Missing, "no value was measured for "+m.Label)
			}
		}
	}
	rules, happened, unmarked := t.events()
	f.Series = drawn.series
	f.Panels = drawn.finish(&chart.Axis{Unit: chart.Time, High: float64(t.end())}, t.phases(), t.outages(), rules)
	f.Caption = append(f.Caption, happened...)
	f.Missing = append(f.Missing, withoutSamples(w.Runs[:1])...)
	if unmarked > 0 {
		f.Missing = append(f.Missing, "not marked: "+format.Count(unmarked, "event"))
	}
	t.describe(&f, w)
	return f, nil
}

// timed builds the parts of a timeline.
type timed struct {
	runTimeline *comparison.Course
	nodes       []string
	faults      []record.Fault
}

func (t timed) end() time.Duration {
	return t.runTimeline.Width * time.Duration(t.runTimeline.Columns)
}

// flow is some operations that share a line.
type flow struct {
	name     string
	includes func(comparison.Part) bool
}

var (
	allRequests = flow{"served", func(comparison.Part) bool { return true }}
	allWrites   = flow{"writes", func(p comparison.Part) bool { return isWrite(p.Op) }}
)

func isWrite(operation string) bool {
	op, err := sample.ParseOp(operation)
	return err == nil && op.Writes() && !op.Ends()
}

// flowsOf adds up the operations of a run. Each keeps its own line if a sum would mislead: client groups have
// loads of their own, watch events are not requests, and a target applies to each operation.
func flowsOf(w *concluded.Workload) (flows []flow) {
	var targets chart.Panel
	addLatencyTargets(&targets, w, workload.FigureP50, workload.FigureP99)
	for _, part := range w.Parts {
		if !slices.ContainsFunc(flows, func(f flow) bool { return f.includes(part) }) {
			flows = append(flows, flow{part.Label(), func(p comparison.Part) bool { return p.Label() == part.Label() }})
		}
	}
	if len(flows) > 1 && (w.Grouped() || len(w.Executed()) < len(w.Parts) || hasTarget(targets)) {
		return flows
	}
	if len(w.Counted()) < len(w.Executed()) {
		return []flow{{allRequests.name, func(p comparison.Part) bool { return !metric.OpEnds(p.Op) }}}
	}
	return []flow{allRequests}
}

// addLoad adds the strips of throughput and latency.
func (t timed) addLoad(to *strips, w *concluded.Workload) {
	rate := func(c *comparison.Tally, seconds float64) float64 { return float64(c.Latency.N()) / seconds }
	var rates, latencies []curve
	flows := flowsOf(w)
	for i, of := range flows {
		served := curve{name: of.name, points: t.load(of, rate)}
		tail := curve{name: "p99", points: t.load(of, tailLatency), thin: true}
		median := curve{name: "median", points: t.load(of, percentile(50))}
		if len(flows) > 1 {
			for _, c := range []*curve{&served, &tail, &median} {
				c.name = of.name
				c.hue = i + 1
			}
		}
		rates = append(rates, served)
		latencies = append(latencies, median, tail)
	}
	if len(flows) == 1 && t.readsDuringOutage() {
		rates = append(rates, curve{name: allWrites.name, points: t.load(allWrites, rate), thin: true})
	}
	requests := chart.Panel{YLabel: "Requests per second", Wide: true, Y: LinearScale(metric.PerSecond)}
	t.clipCatchUp(&requests, heights(rates))
	if len(flows) == 1 {
		rates = append(rates, t.offered(w))
	}
	if executed := w.Executed(); len(executed) == 1 {
		addTargets(&requests, w, workload.FigureThroughput, executed[0])
	}
	to.add(requests, append(rates, t.failures())...)

	latency := chart.Panel{YLabel: "Latency" + format.If(len(flows) > 1, ": median and p99 (thin)"), Y: chart.Scale{Unit: chart.Time}}
	latency.Y.Log = spansWidely(heights(latencies))
	addLatencyTargets(&latency, w, workload.FigureP50, workload.FigureP99)
	to.add(latency, latencies...)
}

// readsDuringOutage reports whether the total throughput would hide an outage of the writes.
func (t timed) readsDuringOutage() bool {
	const visible = 0.25 // of the usual throughput
	return slices.ContainsFunc(t.faults, func(f record.Fault) bool {
		return metric.StoppedWrites(f) && float64(f.Recovery.Reads) > visible*f.Recovery.RateBefore*f.Recovery.Outage.Seconds()
	})
}

// clipCatchUp ends the axis below a peak that would flatten the dip after a fault. The heading then has the peak.
func (t timed) clipCatchUp(p *chart.Panel, rates []float64) {
	usual := 0.0
	for _, f := range t.faults {
		if f.Recovery != nil {
			usual = max(usual, f.Recovery.RateBefore)
		}
	}
	p.Y.To = belowPeak(usual, rates)
	if p.Y.To != nil {
		p.YLabel += ", with a peak of " + format.Number(slices.Max(rates))
	}
}

// belowPeak returns the end of an axis that omits a peak far above the usual rate, or nil if there is none.
func belowPeak(usual float64, rates []float64) *float64 {
	const room = 2
	if usual == 0 || len(rates) == 0 {
		return nil
	}
	upperQuartile := slices.Sorted(slices.Values(rates))[len(rates)*3/4]
	top := room * max(usual, upperQuartile) // a faster phase is not a peak
	if slices.Max(rates) <= top {
		return nil
	}
	return &top
}

// offered returns the rate of the open-loop phases, unless only some of their operations are drawn.
func (t timed) offered(w *concluded.Workload) curve {
	line := curve{name: "offered", hue: chart.Grey, thin: true}
	for _, p := range t.runTimeline.Phases {
		var drawn int64
		for _, row := range w.Rows {
			if row.Phase == p.Name {
				drawn += row.Ops + row.Errors
			}
		}
		if p.Offered != nil && drawn > 0 && drawn >= p.Samples {
			line.extend([]chart.Point{{X: float64(p.Started), Y: p.Offered.Rate}, {X: float64(p.Ended), Y: p.Offered.Rate}})
		}
	}
	return line
}

// failures returns the rate of the failed requests, where there were any.
func (t timed) failures() curve {
	return curve{name: "failed", hue: slide.RedHue, points: t.load(allRequests, func(c *comparison.Tally, seconds float64) float64 {
		if c.Errors == 0 {
			return math.NaN()
		}
		return float64(c.Errors) / seconds
	})}
}

// addUsage adds the strips of the processes' resource usage.
func (t timed) addUsage(to *strips) {
	add := func(p chart.Panel, of func(record.NodeSecond) float64) {
		to.add(p, t.processCurves(t.nodes, t.used(of))...)
	}
	add(chart.Panel{YLabel: "CPU cores", Y: chart.Scale{Of: "cores"}}, func(n record.NodeSecond) float64 { return n.CPUSeconds / n.Seconds })
	add(chart.Panel{YLabel: "Memory, MiB", Y: chart.Scale{Of: "MiB"}}, func(n record.NodeSecond) float64 { return float64(n.RSSBytes) / mebi })
	// A page has room for four strips.
	add(chart.Panel{YLabel: "Disk writes, MiB/s", Y: chart.Scale{Of: "MiB/s"}, Alone: true}, func(n record.NodeSecond) float64 {
		return written(n) / n.Seconds
	})
}

// processCurves names the lines of some processes. A strip has room for few names, so in a larger
// cluster only the nodes that a fault hit first keep theirs.
func (t timed) processCurves(processes []string, lines [][]chart.Point) (curves []curve) {
	const maxNames = 3
	named := moreslices.Filter(processes, func(process string) bool { return !record.IsClient(process) })
	if len(named) > maxNames {
		named = nil
		for _, f := range t.faults {
			for _, node := range f.Nodes {
				named = appendOnce(named, node)
			}
		}
		named = named[:min(len(named), maxNames-1)]
	}
	others := curve{name: format.If(len(named) > 0, "other ") + "nodes", thin: true}
	generators := curve{name: "load generator", hue: chart.Grey, thin: true}
	for i, process := range processes {
		switch {
		case record.IsClient(process):
			generators.extend(lines[i])
		case slices.Contains(named, process):
			curves = append(curves, curve{name: process, hue: len(curves) + 1, points: lines[i], thin: true})
		default:
			others.extend(lines[i])
		}
	}
	return append(curves, others, generators)
}

// nodesOf returns a timeline's processes, with the load generators last.
func nodesOf(c *comparison.Course) []string {
	var nodes, generators []string
	for _, n := range c.Nodes {
		if record.IsClient(n.Node) {
			generators = appendOnce(generators, n.Node)
		} else {
			nodes = appendOnce(nodes, n.Node)
		}
	}
	return append(nodes, generators...)
}

// percentile returns a function that computes a column's latency percentile, or NaN if there are
// too few samples.
func percentile(percent float64) func(*comparison.Tally, float64) float64 {
	return func(t *comparison.Tally, _ float64) float64 {
		if n := t.Latency.N(); n == 0 || !stats.Carries(n, percent) {
			return math.NaN()
		}
		return float64(max(t.Latency.Percentile(percent), 1))
	}
}

// tailLatency returns a column's p99, which for fewer than 100 operations is the slowest. A gap would
// hide the requests that waited through an outage.
func tailLatency(c *comparison.Tally, seconds float64) float64 {
	p99 := percentile(99)(c, seconds)
	if math.IsNaN(p99) && c.Latency.N() > 0 {
		return float64(max(c.Latency.Max(), 1))
	}
	return p99
}

// load returns the points of a flow, with a gap between phases. The function `value` receives the
// number of seconds for which the phase overlapped the column.
func (t timed) load(of flow, value func(*comparison.Tally, float64) float64) []chart.Point {
	var line curve
	for _, phase := range t.runTimeline.Phases {
		var points []chart.Point
		for column := range t.runTimeline.Columns {
			var tallies []comparison.Tally
			for _, p := range t.runTimeline.Parts {
				if p.Phase == phase.Name && of.includes(p.Part) {
					tallies = append(tallies, p.Columns[column])
				}
			}
			from, seconds := reader.Overlap(t.runTimeline, phase, column, 1)
			if seconds > 0 && len(tallies) > 0 {
				sum := summed(tallies)
				points = append(points, chart.Point{X: float64(from) + seconds*float64(time.Second)/2, Y: value(&sum, seconds)})
			}
		}
		line.extend(points)
	}
	return line.points
}

// used returns a curve for each process, with gaps where the process was not running.
func (t timed) used(of func(record.NodeSecond) float64) [][]chart.Point {
	curves := make([][]chart.Point, len(t.nodes))
	last := map[string]int{} // the previous second seen for each node
	for _, n := range t.runTimeline.Nodes {
		if n.Seconds < reader.MinOverlap {
			continue
		}
		i := slices.Index(t.nodes, n.Node)
		from := time.Duration(n.Second) * time.Second
		to := min(from+time.Second, t.end())
		before, seen := last[n.Node]
		unobserved := float64(n.Second-before) - n.Seconds
		if seen && unobserved > 0.5 {
			curves[i] = append(curves[i], chart.Point{X: float64(from), Y: math.NaN()})
		}
		last[n.Node] = n.Second
		if from < to {
			curves[i] = append(curves[i], chart.Point{X: float64(from+to) / 2, Y: of(n)})
		}
	}
	return curves
}

const mebi = 1 << 20 // bytes

// written returns the MiB that a process wrote, or NaN if that is unknown.
func written(n record.NodeSecond) float64 {
	if n.WrittenBytes == nil {
		return math.NaN()
	}
	return float64(*n.WrittenBytes) / mebi
}

// phases returns a span for the warm-up, and one for each measured phase if there are several.
func (t timed) phases() (spans chart.Spans) {
	const warmUp = "warm-up"
	for _, p := range t.runTimeline.Phases {
		span := chart.Span{From: float64(p.Started), To: float64(max(p.Started, p.Ended)), Label: p.Name}
		if p.Warmup {
			span.Label = warmUp
		}
		switch last := len(spans) - 1; {
		case !p.Begun:
		case last >= 0 && spans[last].Label == span.Label:
			spans[last].To = span.To
		default:
			spans = append(spans, span)
		}
	}
	firstMeasured := slices.IndexFunc(spans, func(s chart.Span) bool { return s.Label != warmUp })
	if len(spans) > 0 && firstMeasured == len(spans)-1 {
		return spans[:len(spans)-1]
	}
	return spans
}

func (t timed) outages() (bands chart.Bands) {
	for _, outage := range t.runTimeline.Outages {
		bands = append(bands, chart.Band{From: float64(outage.From), To: float64(outage.To)})
	}
	return bands
}
