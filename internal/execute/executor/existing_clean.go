package executor

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// clean removes a run's keys from an external cluster, whether or not the run failed. Any
// leftovers are shown and archived as a warning. There is no overall timeout: the plugin's
// client gives up when the cleanup makes no progress.
func (r *running) clean(ctx context.Context, p prepared, failure error) {
	// Coordinated load generators open the first phase's live clients before the run starts.
	wrote := r.journal.begun() || r.keys != "" && r.run.Load.Phases[0].HoldsLeases()
	if !p.setup.External || !wrote {
		return
	}
	observer := r.execution.executor.Observer
	observer.Doing("removing the run's keys from the cluster")
	err := r.removeKeysInContact(context.WithoutCancel(ctx), p, failure)
	if err != nil {
		left := warning.KeysLeft.New(warning.String("prefix", r.keys), warning.Detail(err.Error()))
		if other, ok := driver.AsLeftBehind(err); ok {
			left = warning.ResourcesLeft.New(warning.Detail(other))
		}
		observer.Left(warning.Line(warning.Named(r.run.String(), left)))
		r.warn(left)
	}
}

func (r *running) removeKeys(ctx context.Context, p prepared, failure error) error {
	with := r.deployment.generator().Plugin
	if failure != nil { // the plugin may have crashed or hung
		another, err := r.execution.deployments.launchOnLoadHost(ctx, r.run)
		if err != nil {
			return err
		}
		defer another.Close() //nolint:errcheck // only the result of Clean matters
		with = another
	}
	return with.Loads.Clean(ctx, p.setup, r.keys+"/")
}
