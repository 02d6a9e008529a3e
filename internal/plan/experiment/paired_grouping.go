package experiment

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/internal/workload/target"
)

const (
	// maxRoundRuns limits the runs of a round, each of which has a plugin process.
	maxRoundRuns = 64

	// Typical memory usage, apart from the stored values.
	typicalNodeMemory   = 256 << 20
	typicalPluginMemory = 64 << 20

	// Runs that share a cluster add to each other's data. Above these sizes, that could slow
	// the store down or fill it up.
	maxSharedBytes = 32 << 20 // loaded by one run
	maxSharedValue = 16 << 10 // a timed phase may create any number of values
	maxSharedKeys  = 100_000  // in a shared key space
)

// Footprint is what a run's plugin and workload tell about its deployment.
type Footprint struct {
	Embedded bool    // the store runs inside the load generator
	Bytes    float64 // of values that each node stores, at least
}

// Round returns a key that is equal for the runs of a repeat that are executed together if they
// are paired.
func (r PlannedRun) Round() string {
	switch r.Span {
	case design.SpanMatrix:
		r.Threads, r.Nodes = 0, 0
	case design.SpanThreads:
		r.Threads = 0
	}
	return r.ComparisonKey()
}

// loadKey returns a key that is equal for the runs of one workload with the same parameters.
func (r PlannedRun) loadKey() string { return fmt.Sprintf("%q %q", r.Workload, r.Params) }

// Cluster returns a key that is equal for the runs of a round that differ only in threads, in
// shared connections and in the values of emulated latencies.
func (r PlannedRun) Cluster() string {
	r.Options = r.serverOptions()
	r.Disk = format.If(r.Disk != "", "any")
	r.Fsync = format.If(r.Fsync != "", "any")
	r.Distance = ""
	return fmt.Sprintf("%s %q", r.Deployment(), r.Setup)
}

// CompareAsOwner orders the runs on a cluster by how fast they warm it up.
func CompareAsOwner(a, b PlannedRun) int {
	// A run with shared connections has one option more than the main setup.
	return cmp.Or(a.Threads-b.Threads, hardware.Compare(b.Latencies(), a.Latencies()), len(b.Options)-len(a.Options))
}

// FitRounds divides the paired runs of a new plan into the largest rounds that work, given the
// runs' footprints and this machine's memory in bytes (0 if unknown). It may reorder the runs of a
// repeat. It returns a line for each reason why a round is smaller, or has more clusters, than
// it could otherwise.
func (p *Plan) FitRounds(memory int64, footprint func(PlannedRun) Footprint) (fallbacks []string, err error) {
	if !slices.ContainsFunc(p.Runs, p.IsPaired) {
		return nil, nil
	}
	f := fitter{plan: p, memory: float64(memory), footprint: footprint}
	var runs []PlannedRun
	for _, block := range selection.Partition(p.Runs, func(r PlannedRun) string { return fmt.Sprint(r.Repeat) }) {
		var paired []*PlannedRun
		for i := range block {
			if p.IsPaired(block[i]) {
				paired = append(paired, &block[i])
			}
		}
		for _, matrix := range selection.Partition(paired, (*PlannedRun).loadKey) {
			f.fit(matrix)
		}
		runs = append(runs, p.groupPairedSides(block)...)
	}
	for i, run := range runs {
		run.Position = i
		p.Runs[i] = run
	}
	return f.fallbacks, cmp.Or(p.checkPaired(f.narrowed), f.checkMemory())
}

// checkMemory rejects a plan that is paired only by default if even its smallest rounds are too large.
func (f *fitter) checkMemory() error {
	if !f.plan.mayUnpair {
		return nil
	}
	for _, round := range f.plan.Rounds(f.plan.Runs) {
		memory := 0.0
		for _, run := range round {
			memory += f.memoryOf(run)
		}
		if why := f.whyTooLarge(memory); why != "" && len(round) > 1 {
			return RefusePairing(why)
		}
	}
	return nil
}

// whyTooLarge returns why a round that needs some bytes of memory does not fit, or "".
func (f *fitter) whyTooLarge(memory float64) string {
	if f.memory <= 0 || memory <= f.memory {
		return ""
	}
	needed := format.Size(int64(min(memory, 1<<62)))
	return fmt.Sprintf("a round would need about %s of memory, and this machine has %s", needed, format.Size(int64(f.memory)))
}

// fitter chooses the rounds of a plan.
type fitter struct {
	plan      *Plan
	memory    float64
	footprint func(PlannedRun) Footprint
	fallbacks []string
	narrowed  string // the latest fallback to smaller rounds
}

func (f *fitter) fallBack(format string, args ...any) string {
	line := fmt.Sprintf(format, args...)
	if !slices.Contains(f.fallbacks, line) {
		f.fallbacks = append(f.fallbacks, line)
	}
	return line
}

// fit sets the span of the runs that have one workload in one repeat, and lets them share clusters.
func (f *fitter) fit(runs []*PlannedRun) {
	sizes := selection.Partition(runs, func(r *PlannedRun) string { return fmt.Sprint(r.Nodes) })
	if len(sizes) > 1 {
		why := f.join(runs, design.SpanMatrix)
		if why == "" {
			return
		}
		f.narrowed = f.fallBack("each cluster size is measured in rounds of its own, because %s", why)
	}
	for _, size := range sizes {
		if !slices.ContainsFunc(size, func(r *PlannedRun) bool { return r.Threads != size[0].Threads }) {
			f.separate(size)
		} else if why := f.join(size, design.SpanThreads); why != "" {
			f.separate(size)
			f.narrowed = f.fallBack("each thread count is measured in rounds of its own, because %s", why)
		}
	}
}

// separate gives each comparison its own round. Only runs that differ in emulated latencies can
// then share a cluster.
func (f *fitter) separate(runs []*PlannedRun) {
	for _, round := range selection.Partition(runs, (*PlannedRun).ComparisonKey) {
		if len(selection.Partition(round, (*PlannedRun).Cluster)) < len(round) && f.join(round, "") == "" {
			continue
		}
		for _, r := range round {
			r.Span, r.Guest = "", false
		}
	}
}

// join makes the runs one round, or returns why that does not work.
func (f *fitter) join(runs []*PlannedRun, span design.Span) (why string) {
	switch {
	case f.plan.Gate != nil:
		return "a gate judges the resource usage of each run's own cluster"
	case slices.ContainsFunc(runs, func(r *PlannedRun) bool { return len(r.Endpoints) > 0 }):
		return "an existing cluster's storage budget covers one run at a time"
	case len(runs) > maxRoundRuns:
		return fmt.Sprintf("a round would have %d runs, and the limit is %d", len(runs), maxRoundRuns)
	}
	var unshared []string
	clusters, memory := 0, 0.0
	for _, cells := range selection.Partition(runs, (*PlannedRun).Cluster) {
		owner := slices.MaxFunc(cells, func(a, b *PlannedRun) int { return CompareAsOwner(*a, *b) })
		whyNotShared := f.unshareable(*owner)
		if whyNotShared != "" && len(cells) > 1 {
			each := "thread count"
			if slices.ContainsFunc(cells, func(r *PlannedRun) bool { return r.Latencies() != owner.Latencies() }) {
				each = "run"
			}
			unshared = append(unshared, fmt.Sprintf("%s is deployed and warmed up for each %s, because %s", owner.Store, each, whyNotShared))
		}
		for _, r := range cells {
			r.Span = span
			r.Guest = r != owner && whyNotShared == ""
			if !r.Guest {
				clusters++
			}
			memory += f.memoryOf(*r)
		}
	}
	if clusters > maxSides {
		return fmt.Sprintf("a round would have %d clusters, and the limit is %d", clusters, maxSides)
	}
	if tooLarge := f.whyTooLarge(memory); tooLarge != "" {
		return tooLarge
	}
	for _, line := range unshared {
		f.fallBack("%s", line)
	}
	return ""
}

// unshareable returns why other runs cannot use a run's cluster, or "".
func (f *fitter) unshareable(r PlannedRun) string {
	footprint := f.footprint(r)
	largest, keys := 0.0, 0
	for _, own := range r.Load.Each() {
		largest, keys = max(largest, own.Values.MeanSize()), max(keys, own.Keys.Count)
	}
	switch {
	case footprint.Embedded:
		return "it runs inside the load generator"
	case len(f.plan.Profile) > 0:
		return "a profile would mix the runs"
	case footprint.Bytes > maxSharedBytes || largest > maxSharedValue || keys > maxSharedKeys:
		return "the data of workload " + r.Workload + " is too large to store several times"
	case slices.ContainsFunc(r.Load.Ops(), func(op sample.Op) bool { return op.Target() == sample.TargetFolder }):
		return "workload " + r.Workload + " lists keys, and some stores then scan the keys of all runs"
	case r.NodeMemory != "":
		return "the data of other runs would count towards the memory limit"
	case f.limitsMemory(r):
		return "a target limits the memory of each run's own cluster"
	}
	return ""
}

// limitsMemory reports whether one of a run's absolute targets is about the servers' memory, or
// another gauge of the whole cluster.
func (f *fitter) limitsMemory(r PlannedRun) bool {
	return slices.ContainsFunc(r.targets(f.plan.Require), func(t target.Target) bool {
		server := t.Metric.Server
		isGauge := server != nil && server.Curated.Kind != record.Counter && server.Curated.Kind != record.Histogram
		return t.Metric.Name == "memory" || isGauge
	})
}

// memoryOf estimates the memory that a run adds to its round on this machine.
func (f *fitter) memoryOf(r PlannedRun) float64 {
	footprint := f.footprint(r)
	perNode := footprint.Bytes
	switch {
	case !r.Here():
		perNode = 0
	case !r.Guest && !footprint.Embedded:
		perNode += typicalNodeMemory
	}
	return typicalPluginMemory + float64(r.Nodes)*perNode
}
