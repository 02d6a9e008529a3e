package scorecard

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Run is a selected run, complete or not, with its values of the selection keys.
type Run struct {
	selection.Row
	*record.Run
	Sides       storename.Sides // the user's order and names
	Setup       *driver.Setup   // runs with equal documents share Setup and Guarantees
	Guarantees  *driver.Guarantees
	Reads       string // the read guarantee in effect
	Faults      []record.Fault
	Verified    record.Result
	Sampled     bool // verification checked only a sample
	Compared    bool // the run has results that are compared
	OwnReadMode bool // the read mode belongs to the workload, and does not describe a column

	Column int // set by [newColumns]; -1 if the run belongs to no column
}

var _ storename.ShownRun = (*Run)(nil)

// Shown implements [storename.ShownRun].
func (r *Run) Shown() storename.Sides { return r.Sides }

// countedRuns omits the attempts that were interrupted, are in progress, or were replaced when
// their experiment was resumed. A run that violated a guarantee always counts.
func countedRuns(runs []*Run) []*Run {
	return slices.DeleteFunc(slices.Clone(runs), uncounted(runs))
}

// uncounted returns a function that reports whether countedRuns omits one of the runs.
func uncounted(runs []*Run) func(*Run) bool {
	type slot struct {
		repeat, position int
		store, workload  string
	}
	ended := func(r *Run) bool { return r.State == record.Complete || r.State == record.Failed }
	planned := slices.DeleteFunc(slices.Clone(runs), func(r *Run) bool { return !ended(r) || r.Experiment <= 0 || r.Position < 0 })
	slices.SortStableFunc(planned, func(a, b *Run) int { return cmp.Compare(a.Experiment, b.Experiment) })
	replaced := map[*Run]bool{}
	last := map[slot]*Run{} // in the current experiment
	for i, r := range planned {
		if i > 0 && r.Experiment != planned[i-1].Experiment {
			clear(last)
		}
		at := slot{r.Repeat, r.Position, r.Store, r.Workload}
		switch known := last[at]; {
		case known == nil:
			last[at] = r
		case known.State != record.Complete || r.State == record.Complete:
			last[at], replaced[known] = r, true
		default:
			replaced[r] = true
		}
	}
	return func(r *Run) bool { return r.Verified != record.Violated && (!ended(r) || replaced[r]) }
}

// undeployed reports whether a run ended before its store's version was known.
func (r *Run) undeployed() bool { return r.StoreVersion == "" && r.State != record.Complete }

// matches reports whether a run has these values of the keys. An unknown version matches any.
func (r *Run) matches(keys, values []string) bool {
	for i, key := range keys {
		if r.Value(key) != values[i] && (key != storeVersion || !r.undeployed()) {
			return false
		}
	}
	return true
}

func runIDs(runs []*Run) []int64 {
	ids := make([]int64, len(runs))
	for i, r := range runs {
		ids[i] = r.ID
	}
	return ids
}
