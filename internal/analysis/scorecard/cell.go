package scorecard

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/values/nativelock"
)

// Cell is a column's entry in a row, without a number.
type Cell struct {
	State State
	Text  string
	Runs  []int64 // the evidence; empty for declared properties
}

// State says what is known about a cell.
type State string

// The states of a cell.
const (
	Measured     State = "measured"
	Declared     State = "declared"
	Failed       State = "failed"
	NotMeasured  State = "not measured"
	NotSupported State = "not supported"
)

// Empty returns a cell that only names its state.
func Empty(state State) Cell { return Cell{State: state, Text: string(state)} }

// NoResult returns a cell that says why some runs gave no result.
func NoResult(reason string, runs []int64) Cell {
	return Cell{State: NotMeasured, Text: string(NotMeasured) + ": " + reason, Runs: runs}
}

func allFailed(runs []*Run) Cell {
	return Cell{State: Failed, Text: "all runs failed", Runs: runIDs(runs)}
}

// Missing explains why a column has no result for a workload with the given operations. `attempts`
// are the column's selected runs of that workload.
func (c *Columns) Missing(column int, ops []string, s Setting, attempts []*Run) Cell {
	if len(attempts) == 0 {
		for _, name := range ops {
			op, err := sample.ParseOp(name)
			if err != nil || op == sample.OpPut { // a store without put can execute most workloads that have it
				continue
			}
			native := nativelock.Capability(op)
			if (native == "" || c.lacks(column)(native)) && slices.ContainsFunc(op.Needs(), c.lacks(column)) {
				return Empty(NotSupported)
			}
		}
		return Empty(NotMeasured)
	}
	shown := func(r *Run) bool { return r.matches(s.keys, s.values) }
	if slices.ContainsFunc(attempts, shown) {
		attempts = slices.DeleteFunc(slices.Clone(attempts), func(r *Run) bool { return !shown(r) })
	}
	runs := countedRuns(attempts)
	switch {
	case slices.ContainsFunc(runs, func(r *Run) bool { return r.Compared }):
		return NoResult("other settings", runIDs(runs))
	case slices.ContainsFunc(runs, func(r *Run) bool { return r.State == record.Complete && r.LostNodes > 0 }):
		return NoResult("lost a node", runIDs(runs))
	case slices.ContainsFunc(runs, func(r *Run) bool { return r.State == record.Complete }):
		return NoResult("not recorded", runIDs(runs))
	case len(runs) > 0:
		return allFailed(runs)
	}
	return NoResult(string(attempts[len(attempts)-1].State), runIDs(attempts))
}
