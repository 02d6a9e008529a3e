package runner

import (
	"context"

	"github.com/benchctl/benchctl/internal/archive"
)

// recentRuns is the number of archived runs that estimates consider.
const recentRuns = 500

// noteArchived lets the plan estimate its duration from the archive's latest runs. An estimate
// does not need them, so an archive that cannot be read is no error here.
func (j *Job) noteArchived(ctx context.Context) {
	from, err := archive.OpenReadOnly(ctx, j.runner.archivePath())
	if err != nil {
		return
	}
	defer from.Close()
	newest, _, err := from.Newest(ctx)
	if err != nil || newest == 0 {
		return
	}
	var ids []int64
	for id := max(newest-recentRuns+1, 1); id <= newest; id++ {
		ids = append(ids, id)
	}
	runs, err := from.Runs(ctx, ids...)
	if err != nil {
		return
	}
	if phases, err := from.Phases(ctx, ids...); err == nil {
		j.Plan.NoteArchived(runs, phases)
	}
}
