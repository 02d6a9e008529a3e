package condition

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive/published"
)

// hasReads reports whether the read mode matters to a workload's results.
func hasReads(w *concluded.Workload) bool {
	return slices.ContainsFunc(w.Parts, func(p comparison.Part) bool {
		op, err := sample.ParseOp(p.Op)
		return err == nil && op.DependsOn()&sample.OnReads != 0
	})
}

// readModeOf returns the adjective for a run's reads. Sequential reads go by the node that answers, if it is known.
func readModeOf(r *comparison.ComparedRun) string {
	return cmp.Or(string(published.SequentialReads(r.Run, r.Guarantees)), string(r.Guarantees.Reads))
}

var readClauses = map[published.ReadPath]string{
	published.LocalReads:  "local reads can be stale",
	published.LeaderReads: "the leader answers sequential reads",
	published.SyncedReads: "reads follow a sync",
}

func describeReads(runs []*comparison.ComparedRun) string {
	modes := distinct(runs, readModeOf)
	if len(modes) == 1 && readClauses[published.ReadPath(modes[0])] != "" {
		return readClauses[published.ReadPath(modes[0])]
	}
	for i, mode := range modes {
		switch mode {
		case driver.NotKnown:
			modes[i] = "reads of unknown consistency"
		case string(driver.Sequential):
			modes[i] = "sequentially consistent reads" // not an order of access
		default:
			modes[i] = mode + " reads"
		}
	}
	return separately(modes)
}

// ReadMode returns an adjective such as "local " if it is known to hold for the reads of all runs.
func ReadMode(runs []*comparison.ComparedRun) string {
	modes := distinct(runs, func(r *comparison.ComparedRun) string { return cmp.Or(readModeOf(r), driver.NotKnown) })
	if len(modes) != 1 || modes[0] == driver.NotKnown {
		return ""
	}
	return modes[0] + " "
}
