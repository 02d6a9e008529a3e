package comparison

import (
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file collects the evidence about the rows that imports skipped for lack of a rate.

// Skipped reports whether the run stands for a row that an import skipped for lack of a rate.
func (r *ComparedRun) Skipped() bool { return warning.IsSkipped(r.Run) }

// selectedResults holds what the selected runs measured, whether or not a gate goes on to judge it.
type selectedResults struct {
	Rows       []Row
	ops        usages          // also has the operations that the selection omits
	usedBefore map[int64]bool  // see Measured.UsedBefore
	stores     map[string]bool // those with a result
}

// notePeers gives each skipped row the results of the selection.
func notePeers(runs []*ComparedRun, peers *selectedResults) {
	peers.stores = map[string]bool{}
	for _, r := range runs {
		if r.Skipped() {
			r.Peers = peers
		} else if r.measured {
			peers.stores[r.Store] = true
		}
	}
}

// IsUnused reports whether a skipped row may be one that a tool prints, beside its results, for an operation that its load omits.
// Such a row states a rate of 0.
func (r *Row) IsUnused() bool {
	_, hasRate := r.Peers.ops[r.Op]
	statesZero := r.StoredWarnings[0].Numbers[warning.UnstatedRate] == 0
	return statesZero && r.Op != "" && r.Peers.stores[r.Store] && !hasRate && !r.Peers.usedBefore[r.ID]
}

// MayFollow reports whether a run was not measured before another. A date without a time stands for its whole day.
func (r *ComparedRun) MayFollow(other *ComparedRun) bool {
	const day = 24 * time.Hour
	if format.IsDate(r.StartedAt) {
		return r.StartedAt.Add(day).After(other.StartedAt)
	}
	return !r.StartedAt.Before(other.StartedAt)
}

// VersionAndLabels returns a key that is equal for runs with the same store version and labels.
func (r *ComparedRun) VersionAndLabels() string { return fmt.Sprintln(r.StoreVersion, r.Labels) }
