package comparison

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/persecond"
)

// Detailed gives access to the archive's per-run data.
type Detailed interface {
	// Quantiles calls `take` for each measured-phase summary that has latencies. It passes
	// the summary and its latencies at the given percentiles, which must be ascending.
	Quantiles(ctx context.Context, percentiles []float64, take func(record.Summary, []int64) error, ids ...int64) error
	// Scan distributes a run's samples among the `takers` callbacks, which run
	// concurrently. Each call passes one chunk of one thread and phase. Chunks arrive in
	// any order.
	Scan(ctx context.Context, run int64, takers []func(sample.Header, []sample.Sample)) error
	Phases(ctx context.Context, ids ...int64) ([]record.Phase, error)
	NodeSeconds(ctx context.Context, run int64) ([]record.NodeSecond, error)
	Events(ctx context.Context, run int64) ([]record.Event, error)
}

// GroupDetailed is a [Detailed] that has the latency distributions of client groups.
type GroupDetailed interface {
	GroupQuantiles(ctx context.Context, percentiles []float64, take func(record.Summary, []int64) error, ids ...int64) error
}

// Wanted selects the per-run data to read.
type Wanted struct {
	Quantiles bool
	Seconds   bool // the timeline of a single run, from its start
	Moments   bool // the timeline of each series' measured phases
	Threads   bool // per-thread totals
	PerSecond bool // the operations in each second of every run
}

// Details holds per-run data. Fields that were not requested are empty.
type Details struct {
	Quantiles map[*Row][]int64       // latencies at Percentiles
	Courses   map[*Series]*Course    // timelines, each merged from all runs of a series
	Threads   map[*Row][]ThreadTotal // indexed by thread, counted from the first thread of the row's client group

	PerSecond map[int64]map[string][]persecond.Second // by run and phase; nil for a phase without a slowest second

	// Environments and GivenOptions describe the testbed. Package chart/kinds reads them.
	Environments []record.Environment
	GivenOptions map[string][]string // the names of the options that the user set, by store and option values
	Undated      map[int64]bool      // by ID, the imported runs that have the time of their import in place of their own
	Notes        map[int64]string    // by experiment
	// Definition has the defaults of the parameters. It is nil if it cannot be parsed.
	Definition *workload.Definition
}

// Course is a timeline of one or more runs, in equally wide time columns measured from each
// run's start. Phases, events and node usage come from the first run.
type Course struct {
	Begin, Width time.Duration
	Columns      int
	Parts        []CoursePart
	Phases       []record.Phase
	Events       []record.Event      // only with Wanted.Seconds
	Nodes        []record.NodeSecond // only with Wanted.Seconds
}

// Phase returns the named phase, which must exist.
func (c *Course) Phase(name string) record.Phase {
	return c.Phases[slices.IndexFunc(c.Phases, func(p record.Phase) bool { return p.Name == name })]
}

// Covered is the minimum overlap of a phase and a column, as a fraction of the shorter of
// the two. A rate computed from a smaller overlap would be unreliable.
const Covered = 0.2

// Within returns the start and length of a phase's overlap with a range of columns. The length
// is 0 if the overlap is below Covered.
func (c *Course) Within(phase record.Phase, first, columns int) (from time.Duration, seconds float64) {
	width := c.Width * time.Duration(columns)
	begin := c.Width * time.Duration(first)
	from = max(begin, phase.Started)
	to := min(begin+width, phase.Ended)
	if from >= to || float64(to-from) < Covered*float64(min(width, phase.Ended-phase.Started)) {
		return from, 0
	}
	return from, (to - from).Seconds()
}

// CoursePart holds the results of one operation in one phase, binned by end time.
type CoursePart struct {
	Part
	Warmup  bool
	Columns []Tally
}

// Tally holds the latencies of successful operations, in nanoseconds from the intended start,
// and the number of failed operations.
type Tally struct {
	Latency stats.Histogram
	Errors  int64
}

// ThreadTotal is one thread's result for one operation in one phase.
type ThreadTotal struct {
	Ops   int64 // successful operations
	P99NS int64 // 0 if there are too few samples
}

// Percentiles are the points at which latency distributions are read: every half percent
// up to p90, then ten points for each additional nine (p90 to p99, p99 to p99.9), up to
// p99.9999.
var Percentiles = percentiles()

func percentiles() []float64 {
	var all []float64
	for half := range 180 {
		all = append(all, float64(half)/2)
	}
	return append(all, tail...)
}

// tail holds the percentiles from p90 up, including exactly p99, p99.9 and so on. Their
// distance from 100 shrinks by a factor of ten every ten steps.
var tail = func() []float64 {
	var all []float64
	left := []float64{10, 7.9, 6.3, 5, 4, 3.2, 2.5, 2, 1.6, 1.3}
	for scale := 1.0; scale <= 1e5; scale *= 10 {
		for _, x := range left {
			if x/scale >= 1e-4 {
				all = append(all, 100-x/scale)
			}
		}
	}
	return all
}()

// Detail reads the requested per-run data of the compared runs into l.Details.
func (l *Workload) Detail(ctx context.Context, from Detailed, of Wanted) error {
	var err error
	if of.Quantiles {
		if l.Details.Quantiles, err = l.quantiles(ctx, from); err != nil {
			return err
		}
	}
	if of.Threads {
		if l.Details.Threads, err = l.threads(ctx, from); err != nil {
			return err
		}
	}
	if of.PerSecond {
		l.Details.PerSecond, err = l.perSecond(ctx, from)
		if err != nil {
			return err
		}
	}
	switch {
	case of.Seconds:
		l.Details.Courses, err = l.seconds(ctx, from)
	case of.Moments:
		l.Details.Courses, err = l.timelines(ctx, from)
	}
	return err
}

// part identifies a row.
type part struct {
	run int64
	of  Part // see Part.key
}

// rowsBy indexes the compared rows.
func (l *Workload) rowsBy() map[part]*Row {
	rows := make(map[part]*Row, len(l.Rows))
	for _, r := range l.Rows {
		rows[part{r.RunID, r.part()}] = r
	}
	return rows
}

func (l *Workload) ids() []int64 {
	ids := make([]int64, len(l.Runs))
	for i, r := range l.Runs {
		ids[i] = r.ID
	}
	return ids
}

func (l *Workload) quantiles(ctx context.Context, from Detailed) (map[*Row][]int64, error) {
	rows := l.rowsBy()
	read := map[*Row][]int64{}
	quantiles := from.Quantiles
	if split, ok := from.(GroupDetailed); ok && l.Grouped() {
		quantiles = split.GroupQuantiles
	}
	err := quantiles(ctx, Percentiles, func(s record.Summary, at []int64) error {
		if row := rows[part{s.RunID, Part{Phase: s.Phase, Group: s.Group, Op: s.Op}}]; row != nil {
			read[row] = slices.Clone(at)
		}
		return nil
	}, l.ids()...)
	return read, err
}

func (l *Workload) threads(ctx context.Context, from Detailed) (map[*Row][]ThreadTotal, error) {
	phases, err := l.phasesBy(ctx, from)
	if err != nil {
		return nil, err
	}
	rows, read := l.rowsBy(), map[*Row][]ThreadTotal{}
	for _, run := range l.Runs {
		hasRow := func(_ record.Phase, p Part) bool { return rows[part{run.ID, p}] != nil }
		g := grid{columns: run.Threads, phases: phases[run.ID], grouped: run.grouped, wanted: hasRow}
		parts, err := g.scan(ctx, from, run.ID)
		if err != nil {
			return nil, err
		}
		for _, p := range parts {
			totals := make([]ThreadTotal, run.Threads)
			for i := range totals {
				of := &p.Columns[i].Latency
				totals[i].Ops = of.N()
				if stats.Carries(of.N(), 99) {
					totals[i].P99NS = of.Percentile(99)
				}
			}
			if g, known := run.clients(p.Phase, p.Group); known {
				totals = totals[min(g.FirstThread, run.Threads):min(g.FirstThread+g.Threads, run.Threads)]
			}
			read[rows[part{run.ID, p.key()}]] = totals
		}
	}
	return read, nil
}

func (l *Workload) phasesBy(ctx context.Context, from Detailed) (map[int64][]record.Phase, error) {
	all, err := from.Phases(ctx, l.ids()...)
	if err != nil {
		return nil, err
	}
	by := map[int64][]record.Phase{}
	for _, p := range all {
		by[p.RunID] = append(by[p.RunID], p)
	}
	return by, nil
}
