package kinds

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	measured "github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/errkind"
)

// ErrSeveralRuns marks errors for a timeline of more than one run.
var ErrSeveralRuns = errors.New("timeline of several runs")

// oneRun returns an error if the workload has more than one run. The events and nodes of
// several runs could not be distinguished in one chart, and a median would smooth away the
// interesting events.
func oneRun(l *comparison.Workload) error {
	if l.Compared == 1 {
		return nil
	}
	return errkind.Errorf(ErrSeveralRuns, "a timeline shows one run, but %d are selected: select one, such as run:%d, or last:1 for the newest", l.Compared, l.Runs[len(l.Runs)-1].ID)
}

// timeline shows one run over time. The upper panels show the load, and the lower panels
// show the processes' resource usage, or the requested server metrics.
func timeline(l *comparison.Workload, o Options) (chart.Figure, error) {
	run, c := l.Runs[0], l.Details.Courses[l.Series[0]]
	width := "second"
	if c.Width != time.Second {
		width = format.ExactDuration(c.Width)
	}
	f := figure(fmt.Sprintf("timeline of run %d", run.ID), fmt.Sprintf("run %d has one point every %s; latency is %s", run.ID, width, measuredFrom(l, l.Parts)), l)
	f.XLabel = "time since the load started"
	observe(&f, l, totalsOfRun(run, c))
	t := timed{runTimeline: c, ops: operationsOf(c), nodes: nodesOf(c), faults: run.Faults}
	var serverMetrics []measured.ServerMetric
	if o.ServerMetric != "" {
		var err error
		if serverMetrics, err = o.servers.named(o.ServerMetric, run.ID); err != nil {
			return f, err
		}
		t.nodes = o.servers.nodes()
	}
	for i, op := range t.ops {
		f.Series = append(f.Series, chart.Series{Words: []string{op}, Hue: i + 1})
	}
	for _, node := range t.nodes {
		process := chart.Series{Words: []string{node}, Store: run.Store}
		if measured.IsClient(node) {
			process.Hue = chart.Grey
		}
		f.Series = append(f.Series, process)
	}
	end := float64(c.Width) * float64(c.Columns)
	axis := &chart.Axis{Unit: chart.Time, High: end}
	throughput := t.load(func(p *comparison.Tally, seconds float64) float64 { return float64(p.Latency.N()) / seconds })
	p50 := t.load(percentile(50))
	p50.Thin = true
	failed := t.load(func(p *comparison.Tally, seconds float64) float64 { return float64(p.Errors) / seconds })
	if !t.failed() {
		failed = chart.Curves{}
		f.Notes = []string{"no operation failed"}
	}
	var hidden time.Duration // the highest latency in columns with too few samples for a p99, as during an outage
	p99 := t.load(func(p *comparison.Tally, seconds float64) float64 {
		value := percentile(99)(p, seconds)
		if math.IsNaN(value) && p.Latency.N() > 0 {
			hidden = max(hidden, time.Duration(p.Latency.Most()))
		}
		return value
	})
	if hidden > 0 {
		f.Notes = append(f.Notes, "p99 is omitted for fewer than 100 operations; the slowest of them took "+format.Duration(hidden))
	}
	spans, bands := t.phases(), t.faultBands()
	events, happened, more := t.events()
	panels := []chart.Panel{
		{YLabel: "successful ops/s", Marks: []chart.Mark{throughput}},
		{YLabel: "latency, p50 and p99", Y: chart.Scale{Unit: chart.Time, Log: true}, Marks: []chart.Mark{p50, p99}},
		{YLabel: "failed ops/s", Marks: []chart.Mark{failed}},
	}
	addLatencyTargets(&panels[1], l, workload.FigureP50, workload.FigureP99)
	if executed := l.Executed(); len(executed) == 1 {
		addTargets(&panels[0], l, workload.FigureThroughput, executed[0])
	}
	for _, m := range serverMetrics {
		panels = append(panels, o.servers.panel(m, len(t.ops), end))
	}
	if len(serverMetrics) == 0 {
		panels = append(panels, t.usagePanels()...)
	}
	for i, p := range panels {
		if !measuredIn(p.Marks) {
			if i >= len(panels)-len(serverMetrics) {
				f.Missing = append(f.Missing, "no value was measured for "+p.YLabel)
			}
			continue
		}
		p.X = axis
		backgroundMarks := []chart.Mark{spans}
		if len(bands) > 0 {
			backgroundMarks = append(backgroundMarks, bands)
		}
		p.Marks = slices.Concat(backgroundMarks, p.Marks, []chart.Mark{events})
		f.Panels = append(f.Panels, p)
		spans, events = unnamed(spans, events)
	}
	f.Columns = min((len(f.Panels)+1)/2, 3)
	f.Tables = t.tables()
	if len(bands) > 0 {
		f.Notes = slices.Insert(f.Notes, 0, "shaded: fault active; lighter: until the nodes were ready again")
	}
	if run.State != measured.Complete {
		f.Warnings = append(f.Warnings, fmt.Sprintf("run %d is not complete (%s)", run.ID, run.State))
	}
	if len(happened) > 0 {
		f.Notes = append(f.Notes, strings.Join(happened, "; "))
	}
	if more > 0 {
		f.Notes = append(f.Notes, fmt.Sprintf("%s not marked", format.Count(more, "event")))
	}
	return f, nil
}

// usagePanels returns the panels of the processes' resource usage.
func (t timed) usagePanels() []chart.Panel {
	perSecond := func(of func(measured.NodeSecond) float64) chart.Curves {
		return t.used(func(n measured.NodeSecond) float64 { return of(n) / n.Seconds })
	}
	return []chart.Panel{
		{YLabel: "CPU cores used", Marks: []chart.Mark{perSecond(func(n measured.NodeSecond) float64 { return n.CPUSeconds })}},
		{YLabel: "memory, MiB", Marks: []chart.Mark{t.used(func(n measured.NodeSecond) float64 { return float64(n.RSSBytes) / mebi })}},
		{YLabel: "disk writes, MiB/s", Marks: []chart.Mark{perSecond(written)}},
	}
}

// measuredIn reports whether curves have any value.
func measuredIn(marks []chart.Mark) bool {
	return slices.ContainsFunc(marks, func(m chart.Mark) bool {
		known := func(p chart.Point) bool { return !math.IsNaN(p.Y) }
		curves, _ := m.(chart.Curves)
		return slices.ContainsFunc(curves.Series, func(points []chart.Point) bool { return slices.ContainsFunc(points, known) })
	})
}

// unnamed returns copies of spans and rules without labels, for panels other than the first.
func unnamed(spans chart.Spans, rules chart.Rules) (chart.Spans, chart.Rules) {
	spans, rules.X = slices.Clone(spans), slices.Clone(rules.X)
	for i := range spans {
		spans[i].Label = ""
	}
	for i := range rules.X {
		rules.X[i].Label = ""
	}
	return spans, rules
}

// timed builds the curves of a timeline. The series are the operations followed by the nodes.
type timed struct {
	runTimeline *comparison.Course
	ops, nodes  []string
	faults      []measured.Fault
}

// operationsOf returns the operations of the measured phases in order of first appearance.
// Warm-ups have no other operations.
func operationsOf(c *comparison.Course) []string {
	var ops []string
	for _, p := range c.Parts {
		if !p.Warmup && !slices.Contains(ops, p.Label()) {
			ops = append(ops, p.Label())
		}
	}
	return ops
}

// nodesOf returns a timeline's processes, with the load generators last.
func nodesOf(c *comparison.Course) []string {
	var nodes []string
	for _, n := range c.Nodes {
		if !slices.Contains(nodes, n.Node) {
			nodes = append(nodes, n.Node)
		}
	}
	slices.SortStableFunc(nodes, func(a, b string) int {
		switch {
		case measured.IsClient(a) == measured.IsClient(b):
			return 0
		case measured.IsClient(a):
			return 1
		}
		return -1
	})
	return nodes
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

// load returns a curve for each operation, with a gap between phases. The function `of`
// computes each value, and receives the number of seconds for which the phase overlapped
// the column.
func (t timed) load(of func(*comparison.Tally, float64) float64) chart.Curves {
	curves := chart.Curves{Series: make([][]chart.Point, len(t.ops)+len(t.nodes))}
	for _, p := range t.runTimeline.Parts {
		i := slices.Index(t.ops, p.Label())
		phase := t.runTimeline.Phase(p.Phase)
		line := curves.Series[i]
		if len(line) > 0 {
			line = append(line, chart.Point{X: float64(phase.Started), Y: math.NaN()})
		}
		for column := range p.Columns {
			from, seconds := t.runTimeline.Within(phase, column, 1)
			if seconds == 0 {
				continue
			}
			line = append(line, chart.Point{X: float64(from) + seconds*float64(time.Second)/2, Y: of(&p.Columns[column], seconds)})
		}
		curves.Series[i] = line
	}
	return curves
}

// used returns a curve for each process, with gaps where the process was not running.
func (t timed) used(of func(measured.NodeSecond) float64) chart.Curves {
	curves := chart.Curves{Series: make([][]chart.Point, len(t.ops)+len(t.nodes))}
	last := map[string]int{} // the previous second seen for each node
	for _, n := range t.runTimeline.Nodes {
		if n.Seconds < comparison.Covered {
			continue
		}
		i := len(t.ops) + slices.Index(t.nodes, n.Node)
		from := time.Duration(n.Second) * time.Second
		to := min(from+time.Second, t.runTimeline.Width*time.Duration(t.runTimeline.Columns))
		if before, seen := last[n.Node]; seen && float64(n.Second-before)-n.Seconds > 0.5 {
			curves.Series[i] = append(curves.Series[i], chart.Point{X: float64(from), Y: math.NaN()})
		}
		last[n.Node] = n.Second
		if from < to {
			curves.Series[i] = append(curves.Series[i], chart.Point{X: float64(from+to) / 2, Y: of(n)})
		}
	}
	return curves
}

const mebi = 1 << 20 // bytes

// written returns the MiB that a process wrote, or NaN if that is unknown.
func written(n measured.NodeSecond) float64 {
	if n.WrittenBytes == nil {
		return math.NaN()
	}
	return float64(*n.WrittenBytes) / mebi
}

// phases returns a span for each phase that started.
func (t timed) phases() chart.Spans {
	var spans chart.Spans
	for _, p := range t.runTimeline.Phases {
		if p.Begun {
			spans = append(spans, chart.Span{From: float64(p.Started), To: float64(max(p.Started, p.Ended)), Label: p.Name})
		}
	}
	return spans
}

// faultBands returns a band for each period in which a fault was active.
func (t timed) faultBands() chart.Bands {
	var bands chart.Bands
	for _, f := range t.faults {
		over := f.Undone
		if over == 0 {
			over = t.runTimeline.Phase(f.Phase).Ended
		}
		to := cmp.Or(f.Lifted, over)
		bands = append(bands, chart.Band{From: float64(f.Injected), To: float64(max(to, f.Injected)), Over: float64(max(over, f.Injected))})
	}
	return bands
}

// failed reports whether any operation failed.
func (t timed) failed() bool {
	return slices.ContainsFunc(t.runTimeline.Parts, func(p comparison.CoursePart) bool {
		return slices.ContainsFunc(p.Columns, func(c comparison.Tally) bool { return c.Errors > 0 })
	})
}
