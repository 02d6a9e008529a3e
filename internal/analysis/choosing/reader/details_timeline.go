package reader

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/wallclock"
)

// The maximum numbers of columns in a timeline.
const (
	maxSeconds = 240
	maxMoments = 160 // for a single series; fewer if several share a chart
)

// seconds returns the timeline of the first compared run. For warm-up phases, the timeline
// includes only the operations that are compared.
func seconds(ctx context.Context, w *comparison.Workload, from sizing.Detailed) (map[*comparison.Series]*comparison.Course, error) {
	run := w.Runs[0]
	series := w.Series[w.Rows[0].GroupIndex]
	phases, err := from.Phases(ctx, run.ID)
	if err != nil {
		return nil, err
	}
	c := &comparison.Course{Phases: phases}
	_, end := extent(phases, func(record.Phase) bool { return true })
	c.Width = widthOf(w, run, end)
	c.Columns = int(end/c.Width) + 1
	rows := rowsBy(w)
	g := grid{width: c.Width, columns: c.Columns, phases: phases, grouped: run.HasGroups, wanted: func(p record.Phase, of comparison.Part) bool {
		compared := func(other comparison.Part) bool { return other.Label() == of.Label() }
		return p.Warmup && slices.ContainsFunc(w.Parts, compared) || rows[part{run.ID, of}] != nil
	}}
	c.Parts, err = g.scan(ctx, from, run.ID)
	if err != nil {
		return nil, err
	}
	c.Outages, err = outagesOf(ctx, from, run, phases)
	if err != nil {
		return nil, err
	}
	c.Events, err = from.Events(ctx, run.ID)
	if err != nil {
		return nil, err
	}
	sumsUpPeriod := func(e record.Event) bool {
		return e.Kind == metric.ScrapeCostEvent || e.Kind == metric.LibraryEvent || e.Kind == wallclock.Event
	}
	c.Events = slices.DeleteFunc(c.Events, sumsUpPeriod)
	c.Nodes, err = from.NodeSeconds(ctx, run.ID)
	if err != nil {
		return nil, err
	}
	return map[*comparison.Series]*comparison.Course{series: c}, nil
}

// widths are the allowed sub-second column widths.
var widths = []time.Duration{
	10 * time.Millisecond,
	20 * time.Millisecond,
	50 * time.Millisecond,
	100 * time.Millisecond,
	200 * time.Millisecond,
	500 * time.Millisecond,
}

// widthOf returns the column width of a run's timeline: whole seconds, or less for a short
// run. A column should hold enough operations to estimate a p99. If that would leave too
// few columns, a column only has to hold enough operations to estimate a rate.
func widthOf(w *comparison.Workload, run *comparison.ComparedRun, end time.Duration) time.Duration {
	const maxColumns, minColumnsForP99 = 50, 15
	const opsForP99, opsForRate = 150, 10
	minWidth, maxWidthForP99 := end/maxColumns, end/minColumnsForP99
	if len(run.Faults) > 0 { // a wide column would average a short outage away
		minWidth /= 2
		maxWidthForP99 = minWidth
	}
	for _, r := range w.Rows {
		if r.RunID == run.ID && r.Throughput > 0 {
			perOp := time.Duration(float64(time.Second) / r.Throughput)
			minWidth = max(minWidth, opsForRate*perOp, min(opsForP99*perOp, maxWidthForP99))
		}
	}
	for _, width := range widths {
		if width >= minWidth {
			return width
		}
	}
	return max(end/maxSeconds+time.Second-1, time.Second).Truncate(time.Second)
}

// timelines returns the timelines of all series over a common time range that covers their
// measured phases. Time counts from each run's first measured phase, because warm-ups vary in length. A single run
// keeps its own clock, as in its timeline and its tables.
func timelines(ctx context.Context, w *comparison.Workload, from sizing.Detailed) (map[*comparison.Series]*comparison.Course, error) {
	phases, err := phasesBy(ctx, w, from)
	if err != nil {
		return nil, err
	}
	begins := map[*comparison.ComparedRun]time.Duration{}
	longest := time.Duration(0)
	for _, run := range w.Runs {
		begin, end := extent(phases[run.ID], func(p record.Phase) bool { return slices.Contains(w.Phases, p.Name) })
		begins[run] = begin
		longest = max(longest, end-begin)
	}
	panelsPerRow := int(math.Ceil(math.Sqrt(float64(len(w.Series)))))
	columns := min(max(maxMoments/panelsPerRow, maxMoments/4), timelineColumns(w))
	rows := rowsBy(w)
	timelines := map[*comparison.Series]*comparison.Course{}
	for _, s := range w.Series {
		c := &comparison.Course{Width: longest/time.Duration(columns) + 1, Columns: columns}
		for _, run := range comparison.RunsOf(s.Rows) {
			begin := begins[run]
			if len(w.Runs) == 1 {
				c.Begin = begin
			}
			if c.Phases == nil {
				for _, p := range phases[run.ID] {
					p.Started, p.Ended = p.Started-begin+c.Begin, p.Ended-begin+c.Begin
					c.Phases = append(c.Phases, p)
				}
			}
			hasRow := func(_ record.Phase, p comparison.Part) bool { return rows[part{run.ID, p}] != nil }
			g := grid{
				begin:      begin,
				width:      c.Width,
				columns:    c.Columns,
				phases:     phases[run.ID],
				grouped:    run.HasGroups,
				watchStart: w.WatchStart,
				wanted:     hasRow,
			}
			parts, err := g.scan(ctx, from, run.ID)
			if err != nil {
				return nil, err
			}
			c.Parts = merged(c.Parts, parts)
		}
		timelines[s] = c
	}
	return timelines, nil
}

// timelineColumns returns the number of columns that the operations of the busiest series can
// fill.
func timelineColumns(w *comparison.Workload) int {
	const opsPerColumn, minColumns = 6, 24
	maxOps := int64(0)
	for _, s := range w.Series {
		ops := int64(0)
		for _, r := range s.Rows {
			ops += r.Ops
		}
		maxOps = max(maxOps, ops)
	}
	return max(int(maxOps/opsPerColumn), minColumns)
}

// extent returns the earliest start and the latest end of the matching phases.
func extent(phases []record.Phase, of func(record.Phase) bool) (begin, end time.Duration) {
	first := true
	for _, p := range phases {
		if !p.Begun || !of(p) {
			continue
		}
		if first || p.Started < begin {
			begin = p.Started
		}
		end = max(end, p.Started, p.Ended)
		first = false
	}
	return begin, end
}
