package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/record"
)

// alignPublished moves bundled published results to the workload version of the runs that they
// are selected with, if the results apply to that version and no other run has theirs. It
// does not modify its argument.
func alignPublished(runs []record.Run) []record.Run {
	others := published.OtherVersions(runs)
	if len(others) == 0 {
		return runs
	}
	aligned := slices.Clone(runs)
	for i, versions := range others {
		find := func(versions ...int) int {
			return slices.IndexFunc(runs, func(r record.Run) bool {
				_, isBundled := published.MatchOf(&r)
				return !isBundled && r.Workload == runs[i].Workload && slices.Contains(versions, r.WorkloadVersion)
			})
		}
		if peer := find(versions...); peer >= 0 && find(runs[i].WorkloadVersion) < 0 {
			aligned[i].WorkloadVersion, aligned[i].WorkloadSHA256 = runs[peer].WorkloadVersion, runs[peer].WorkloadSHA256
		}
	}
	return aligned
}
