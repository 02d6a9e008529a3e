package comparison

import (
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Workload holds the results of one workload version. Results of different versions are not
// comparable.
type Workload struct {
	Name        string
	Version     int
	SHA256      string
	Compared    int       // number of runs
	From        time.Time // From and Until are the start times of the first and last runs
	Until       time.Time
	Interval    string
	Keys        []string         // the keys that distinguish the series
	Question    string           // the workload's summary, if its definition can be parsed
	Answers     workload.Answers // the primary metrics
	Bound       string           // the rate search's latency target, if equal in all runs
	Parts       []Part
	Phases      []string
	Faults      []Part // injected faults; Part.Op is ACTION:TARGET
	Series      []*Series
	Guarantees  []string
	Verified    []string
	Warnings    []string       // computed from the results
	RunWarnings []string       // recorded with the runs
	Caveats     []Caveat       // Warnings and RunWarnings in structured form, the most severe first
	LeftOut     []string       // the warnings about excluded runs
	Runs        []*ComparedRun // the compared runs
	Rows        []*Row
	OwnRows     []*Row           // like Rows, but each watch delay counts from the start of its own run
	WatchStart  WatchStart       // the time from which the watch delays count
	Params      map[string]Param // set only on request: see difference.Needs.Params

	// Pipelining describes the requests in flight per session, if threads shared sessions.
	Pipelining string

	Details Details // filled in by reader.Details

	// Names names the stores for a reader. A copy with fewer runs keeps them.
	Names storename.Names

	computed      []Caveat       // Warnings in structured form
	SelectedRuns  []*ComparedRun // all selected runs, complete or not
	Requested     []string       // metrics; see difference.Needs.Metrics
	Thresholds    []Threshold    // in a history, these give a direction to metrics that have none
	InHistoryGate bool
	NoScaling     bool   // see difference.Needs.NoScaling
	namesake      bool   // another workload has the same name and version
	united        string // the joined references of merged workloads

	Definition *workload.Definition // nil if it cannot be parsed

	// Experiments holds all selected runs, from which [Workload.Basis] chooses. It is nil unless they belong to several experiments.
	Experiments *mixture
	// Source is the Experiments field of the workload from which this one was aggregated again, for example without
	// superseded runs. It is nil in the original workload.
	Source *mixture
	Choice runchoice.Choice // the runs that were taken from Source, if package runchoice chose them

	GatedResults map[int64]int // nil unless a query's thresholds apply; see runchoice.ForGate

	Lead targetLead // empty unless targets are required

	totals    []*Row   // see Workload.PhaseTotals
	named     []string // the keys whose values the selection names
	UserOrder UserOrder
}

// Part identifies one operation in one measured phase, or in one client group of that phase.
type Part struct {
	Phase string
	Group string // the client group
	Op    string
	Name  string // see Label; prefixed with its phase if it occurs in several
}

// Answering returns the parts that the workload's primary metrics cover.
func (w *Workload) Answering() []Part {
	return moreslices.Filter(w.Parts, func(p Part) bool { return w.Answers.Of(p.Phase, p.Op) })
}

// AnsweringOf returns the parts (fault kinds or operations) to which a primary metric
// applies.
func (w *Workload) AnsweringOf(f workload.MetricName) []Part {
	if !f.OfFaults() {
		return w.Answering()
	}
	inListedPhase := func(p Part) bool { return len(w.Answers.Phases) == 0 || slices.Contains(w.Answers.Phases, p.Phase) }
	if !slices.ContainsFunc(w.ComparedFaults(), inListedPhase) { // the listed phases are meant for the other metrics
		return w.ComparedFaults()
	}
	return moreslices.Filter(w.FaultsWith(string(f), w.ComparedFaults()), inListedPhase)
}

// Executed returns the parts that threads executed. It excludes watch deliveries, which have no
// per-thread throughput.
func (w *Workload) Executed() []Part {
	return moreslices.Filter(w.Parts, func(p Part) bool { return !IsWatchDelivery(p.Op) })
}

// Counted returns the parts that [Totals] adds up.
func (w *Workload) Counted() []Part { return CountedParts(w.Executed()) }

// CountedParts returns the parts whose operations count towards a total.
func CountedParts(parts []Part) []Part {
	return metric.CountedOps(parts, func(p Part) string { return p.Op })
}

// Ref returns name@version. It appends the hash if another workload in the comparison has
// the same name and version.
func (w *Workload) Ref() string {
	if w.united != "" {
		return w.united
	}
	if w.namesake {
		return fmt.Sprintf("%s@%d (sha256 %.8s…)", w.Name, w.Version, w.SHA256)
	}
	return fmt.Sprintf("%s@%d", w.Name, w.Version)
}

// ShortRef is like Ref, but omits the version 0 of an import that has none.
func (w *Workload) ShortRef() string {
	switch {
	case w.Version > 0 || w.united != "":
		return w.Ref()
	case w.namesake:
		return fmt.Sprintf("%s (sha256 %.8s…)", w.Name, w.SHA256)
	}
	return w.Name
}

// FileName returns a name for the workload that is unique in the comparison and safe to use in a
// file name, even if the workload was imported.
func (w *Workload) FileName() string {
	name := format.FileName(w.Name)
	if w.namesake || name != w.Name {
		return fmt.Sprintf("%s-%d-%s", name, w.Version, format.FileName(fmt.Sprintf("%.8s", w.SHA256)))
	}
	return fmt.Sprintf("%s-%d", name, w.Version)
}

// Mixed reports whether the workload is a single phase with several operations, whose
// throughputs can be summed. The throughputs of different client groups are not summed.
func (w *Workload) Mixed() bool { return len(w.Executed()) > 1 && len(w.Phases) == 1 && !w.Grouped() }

// IsWatchDelivery reports whether op is a watch delivery, which no thread executes.
func IsWatchDelivery(op string) bool { return op == sample.OpWatch.String() }

// LostNodes reports whether a compared run lost a node. Nothing is ranked in that case.
func (w *Workload) LostNodes() bool {
	return slices.ContainsFunc(w.Runs, func(r *ComparedRun) bool { return r.LostNodes > 0 })
}

// RunIDs returns the IDs of the compared runs.
func (w *Workload) RunIDs() []int64 {
	ids := make([]int64, len(w.Runs))
	for i, r := range w.Runs {
		ids[i] = r.ID
	}
	return ids
}

// Stores returns the sorted names of the stores that have results.
func (w *Workload) Stores() []string { return (&Comparison{Workloads: []*Workload{w}}).Stores() }

// MaxNodes returns the largest node count of the compared runs, of which there must be one.
func (w *Workload) MaxNodes() int {
	return slices.MaxFunc(w.Runs, func(a, b *ComparedRun) int { return a.Nodes - b.Nodes }).Nodes
}

// CountsOneOf reports whether the total of a phase or client group counts only one of its several operations.
func (w *Workload) CountsOneOf(total Part) bool {
	parts := moreslices.Filter(w.Executed(), func(p Part) bool { return p.Phase == total.Phase && p.Group == total.Group })
	return len(parts) > 1 && len(CountedParts(parts)) == 1
}

// PhaseTotals returns Totals(w.Rows).
func (w *Workload) PhaseTotals() []*Row {
	if w.totals == nil {
		return Totals(w.Rows)
	}
	return w.totals
}

// SoleOperationIn returns the part of a phase with one ranked operation, or else a part for the whole phase.
func (w *Workload) SoleOperationIn(phase string) Part {
	parts := moreslices.Filter(w.RankedParts(), func(p Part) bool { return p.Phase == phase })
	if len(parts) == 1 {
		return parts[0]
	}
	return Part{Phase: phase}
}

// SharedSize returns the node and thread counts that all runs share.
func (w *Workload) SharedSize() (size finding.Position) {
	for _, dim := range []finding.Dimension{finding.Nodes, finding.Threads} {
		key := finding.MatrixKeys[dim]
		if value := w.Runs[0].Value(key); value != "0" && !selection.Varies(w.Runs, key) {
			size[dim] = value
		}
	}
	return size
}
