package experiment

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/warning"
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
		left := warning.KeysLeft.New(warning.String("prefix", r.keys), warning.Detail(err.Error()))
		if other, ok := driver.AsLeftBehind(err); ok {
			left = warning.ResourcesLeft.New(warning.Detail(other))
		}
		observer.Left(warning.Line(warning.Named(r.run.String(), left)))
		warn(r.writer, r.run, left)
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
