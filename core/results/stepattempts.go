package results

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
)

// stepAttempts is an archive in which a failed attempt replaces a complete one too. A capacity
// search repeats a complete run only if it was not judged, and a failure is then the step's result.
type stepAttempts struct{ *archive.Archive }

// RunsOf omits the runs that precede the last result at their position.
func (a stepAttempts) RunsOf(ctx context.Context, experiment int64) ([]record.Run, error) {
	runs, err := a.Archive.RunsOf(ctx, experiment)
	last := map[int]int64{}
	for _, r := range runs {
		if experimentplan.HasResult(r.State) {
			last[r.Position] = r.ID
		}
	}
	return slices.DeleteFunc(runs, func(r record.Run) bool { return r.ID < last[r.Position] }), err
}
