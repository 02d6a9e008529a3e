package comparison

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload"
)

// Details holds per-run data. Fields that were not requested are empty.
type Details struct {
	Quantiles map[*Row][]int64       // latencies at reader.Percentiles
	Courses   map[*Series]*Course    // timelines, each merged from all runs of a series
	Threads   map[*Row][]ThreadTotal // indexed by thread, counted from the first thread of the row's client group

	PerSecond map[int64]map[string][]metric.Second // by run and phase; nil for a phase without a slowest second

	FaultCourses map[*Series][]metric.FaultCourse // one for each phase with a fault; nil without samples
	Targets      []TargetResult                   // see targetcheck.Results

	// Environments and GivenOptions describe the testbed. Package plot reads them.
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
	Events       []record.Event         // only with Wanted.Seconds
	Nodes        []record.NodeSecond    // only with Wanted.Seconds
	Outages      []metric.LocatedOutage // only with Wanted.Seconds
}

// Phase returns the named phase, which must exist.
func (c *Course) Phase(name string) record.Phase {
	return c.Phases[slices.IndexFunc(c.Phases, func(p record.Phase) bool { return p.Name == name })]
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
