package reader

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// GroupQuantileSource is a [sizing.Detailed] that has the latency distributions of client groups.
type GroupQuantileSource interface {
	GroupQuantiles(ctx context.Context, percentiles []float64, take func(record.Summary, []int64) error, ids ...int64) error
}

// Wanted selects the per-run data to read.
type Wanted struct {
	Quantiles bool
	Seconds   bool // the timeline of a single run, from its start
	Moments   bool // the timeline of each series' measured phases
	Threads   bool // per-thread totals
	PerSecond bool // the operations in each second of every run
	Faults    bool // the writes after each series' faults
}

// MinOverlap is the minimum overlap of a phase and a column, as a fraction of the shorter of
// the two. A rate computed from a smaller overlap would be unreliable.
const MinOverlap = 0.2

// Overlap returns the start and length of a phase's overlap with a range of columns. The length
// is 0 if the overlap is below [MinOverlap].
func Overlap(c *comparison.Course, phase record.Phase, first, columns int) (from time.Duration, seconds float64) {
	width := c.Width * time.Duration(columns)
	begin := c.Width * time.Duration(first)
	from = max(begin, phase.Started)
	to := min(begin+width, phase.Ended)
	if from >= to || float64(to-from) < MinOverlap*float64(min(width, phase.Ended-phase.Started)) {
		return from, 0
	}
	return from, (to - from).Seconds()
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

// Details reads the requested per-run data of the compared runs into w.Details.
func Details(ctx context.Context, w *comparison.Workload, from sizing.Detailed, of Wanted) error {
	var err error
	if of.Quantiles {
		if w.Details.Quantiles, err = quantiles(ctx, w, from); err != nil {
			return err
		}
		if err := alignWatchQuantiles(ctx, w, from); err != nil {
			return err
		}
	}
	if of.Threads {
		if w.Details.Threads, err = threads(ctx, w, from); err != nil {
			return err
		}
	}
	if of.PerSecond {
		w.Details.PerSecond, err = perSecond(ctx, w, from)
		if err != nil {
			return err
		}
	}
	switch {
	case of.Faults:
		w.Details.FaultCourses, err = faultCourses(ctx, w, from)
	case of.Seconds:
		w.Details.Courses, err = seconds(ctx, w, from)
	case of.Moments:
		w.Details.Courses, err = timelines(ctx, w, from)
	}
	return err
}

// part identifies a row.
type part struct {
	run int64
	of  comparison.Part // see comparison.Part.Key
}

// rowsBy indexes the compared rows.
func rowsBy(w *comparison.Workload) map[part]*comparison.Row {
	rows := make(map[part]*comparison.Row, len(w.Rows))
	for _, r := range w.Rows {
		rows[part{r.RunID, r.Part()}] = r
	}
	return rows
}

func quantiles(ctx context.Context, w *comparison.Workload, from sizing.Detailed) (map[*comparison.Row][]int64, error) {
	rows := rowsBy(w)
	read := map[*comparison.Row][]int64{}
	quantiles := from.Quantiles
	if split, ok := from.(GroupQuantileSource); ok && w.Grouped() {
		quantiles = split.GroupQuantiles
	}
	err := quantiles(ctx, Percentiles, func(s record.Summary, at []int64) error {
		if row := rows[part{s.RunID, comparison.Part{Phase: s.Phase, Group: s.Group, Op: s.Op}}]; row != nil {
			read[row] = slices.Clone(at)
		}
		return nil
	}, w.RunIDs()...)
	return read, err
}

func threads(ctx context.Context, w *comparison.Workload, from sizing.Detailed) (map[*comparison.Row][]comparison.ThreadTotal, error) {
	phases, err := phasesBy(ctx, w, from)
	if err != nil {
		return nil, err
	}
	rows, read := rowsBy(w), map[*comparison.Row][]comparison.ThreadTotal{}
	for _, run := range w.Runs {
		hasRow := func(_ record.Phase, p comparison.Part) bool { return rows[part{run.ID, p}] != nil }
		g := grid{columns: run.Threads, phases: phases[run.ID], grouped: run.HasGroups, wanted: hasRow}
		parts, err := g.scan(ctx, from, run.ID)
		if err != nil {
			return nil, err
		}
		for _, p := range parts {
			totals := make([]comparison.ThreadTotal, run.Threads)
			for i := range totals {
				of := &p.Columns[i].Latency
				totals[i].Ops = of.N()
				if stats.Carries(of.N(), 99) {
					totals[i].P99NS = of.Percentile(99)
				}
			}
			if g, known := run.Clients(p.Phase, p.Group); known {
				totals = totals[min(g.FirstThread, run.Threads):min(g.FirstThread+g.Threads, run.Threads)]
			}
			read[rows[part{run.ID, p.Key()}]] = totals
		}
	}
	return read, nil
}

func phasesBy(ctx context.Context, w *comparison.Workload, from sizing.Detailed) (map[int64][]record.Phase, error) {
	all, err := from.Phases(ctx, w.RunIDs()...)
	if err != nil {
		return nil, err
	}
	by := map[int64][]record.Phase{}
	for _, p := range all {
		by[p.RunID] = append(by[p.RunID], p)
	}
	return by, nil
}
