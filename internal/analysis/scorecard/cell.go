package scorecard

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// Cell is one column's entry in a row.
type Cell struct {
	State    State          `json:"state"`
	Text     string         `json:"text"` // the value or the state, formatted
	Estimate stats.Estimate `json:"estimate,omitzero"`
	// Best is set if no comparable cell of the row is shown to be better. If several cells
	// are best, Tied is set too. If the tied cells are not shown to be equivalent,
	// Inconclusive is set as well.
	Best         bool `json:"best,omitempty"`
	Tied         bool `json:"tied,omitempty"`
	Inconclusive bool `json:"inconclusive,omitempty"`
	// Lead is the factor by which the best cell of a review is ahead of the next, such as "1.9×". If the cell
	// was not ranked against all other stores of its experiment, it is not best, and Lead names the next, as in "1.9× vs etcd".
	Lead string `json:"lead,omitempty"`
	// Undecided means that the cell is the first of a review's row, but has no clear lead.
	Undecided bool `json:"-"`
	// Incomparable is the reason why the cell cannot be ranked against the largest group
	// of comparable cells in its row.
	Incomparable string  `json:"incomparable,omitempty"`
	Invalid      bool    `json:"invalid,omitempty"` // a warning says not to use the number
	Caution      string  `json:"caution,omitempty"` // the code of the first caution about this number in particular
	Runs         []int64 `json:"runs,omitempty"`    // the evidence; empty for declared properties
}

// State says what is known about a cell.
type State string

// The states of a cell.
const (
	Measured     State = "measured"
	Declared     State = "declared" // by the plugin
	Failed       State = "failed"   // the runs, their verification or the recovery failed
	NotMeasured  State = "not measured"
	NotSupported State = "not supported"
)

// emptyCell returns a cell that only names its state.
func emptyCell(state State) Cell { return Cell{State: state, Text: string(state)} }

// noResult returns a cell that says why some runs gave no result.
func noResult(reason string, runs []int64) Cell {
	return Cell{State: NotMeasured, Text: string(NotMeasured) + ": " + reason, Runs: runs}
}

func allFailed(runs []*Run) Cell {
	return Cell{State: Failed, Text: "all runs failed", Runs: runIDs(runs)}
}

// missingCell explains why a column has no result for a workload with the given operations. `attempts`
// are the column's selected runs of that workload.
func (c *Columns) missingCell(column int, ops []string, s Setting, attempts []*Run) Cell {
	if len(attempts) == 0 {
		for _, name := range ops {
			op, err := sample.ParseOp(name)
			if err != nil || op == sample.OpPut { // a store without put can execute most workloads that have it
				continue
			}
			native := protocol.NativeLockCapability(op)
			if (native == "" || c.lacks(column)(native)) && slices.ContainsFunc(op.Needs(), c.lacks(column)) {
				return emptyCell(NotSupported)
			}
		}
		return emptyCell(NotMeasured)
	}
	shown := func(r *Run) bool { return r.matches(s.keys, s.values) }
	if slices.ContainsFunc(attempts, shown) {
		attempts = slices.DeleteFunc(slices.Clone(attempts), func(r *Run) bool { return !shown(r) })
	}
	runs := countedRuns(attempts)
	switch {
	case slices.ContainsFunc(runs, func(r *Run) bool { return r.Compared }):
		return noResult("other settings", runIDs(runs))
	case slices.ContainsFunc(runs, func(r *Run) bool { return r.State == record.Complete && r.LostNodes > 0 }):
		return noResult("lost a node", runIDs(runs))
	case slices.ContainsFunc(runs, func(r *Run) bool { return r.State == record.Complete }):
		return noResult("not recorded", runIDs(runs))
	case len(runs) > 0:
		return allFailed(runs)
	}
	return noResult(string(attempts[len(attempts)-1].State), runIDs(attempts))
}
