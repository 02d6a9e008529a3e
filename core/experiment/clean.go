package experiment

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/warning"
)

// cleanWithin is the timeout for removing a run's keys.
const cleanWithin = time.Minute

// clean removes a run's keys from an external cluster, whether or not the run failed. Any
// leftovers are shown and archived as a warning.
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
	if failure != nil { // the plugin may have crashed or hung
		another, err := r.execution.executor.Launcher.Launch(ctx, r.run.Store, r.run.Env)
		if err != nil {
			return err
		}
		defer another.Close() //nolint:errcheck // only the result of Clean matters
		with = another
	}
	return with.Loads.Clean(ctx, p.setup, r.keys+"/")
}
