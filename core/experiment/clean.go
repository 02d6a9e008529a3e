package experiment

import (
	"context"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// cleanWithin bounds the removal of a run's keys.
const cleanWithin = time.Minute

// clean removes what a run has written to a cluster that is not ours, however the
// run has ended, with what failure. What is left is archived and shown.
func (r *running) clean(ctx context.Context, p prepared, failure error) {
	if !p.setup.External || !r.journal.begun() {
		return
	}
	observer := r.execution.executor.Observer
	observer.Doing("removing the run's keys from the cluster")
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanWithin)
	defer cancel()
	if err := r.removeKeys(ctx, p, failure); err != nil {
		left := fmt.Sprintf("%s: keys of the run are left in the cluster, below %s: remove them there (%v)", r.run, r.keys, err)
		if other, ok := driver.AsLeftBehind(err); ok {
			left = fmt.Sprintf("%s: the run's keys were removed, but %s", r.run, other)
		}
		observer.Left(left)
		_ = r.writer.Warn(left) // see RunWriter
	}
}

func (r *running) removeKeys(ctx context.Context, p prepared, failure error) error {
	with := r.deployment.plugin
	if failure != nil { // the plugin may have died, or hang
		another, err := r.execution.executor.Launcher.Launch(ctx, r.run.Store, r.run.Env)
		if err != nil {
			return err
		}
		defer another.Close() //nolint:errcheck // what it was for is done, or has failed
		with = another
	}
	return with.Loads.Clean(ctx, p.setup, r.keys+"/")
}
