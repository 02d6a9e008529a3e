package runcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
)

// serveDuringRun starts the web UI, which reads only committed data, as a separate process would. The function
// that it returns sends an experiment's result to the open pages, unless the experiment is 0, and stops the server.
func serveDuringRun(ctx context.Context, a *cmdenv.App, listen string) (stop func(experiment int64), err error) {
	from, err := a.OpenQuietly(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx)) // the pages also learn of an interrupt
	shown, err := present.StartWebUI(ctx, a, from, listen, true)
	if err != nil {
		cancel()
		return nil, errors.Join(err, from.Close())
	}
	fmt.Fprintf(a.Stderr, "the runs are shown at %s while they happen\n", shown.Page("live"))
	return func(experiment int64) {
		if experiment != 0 {
			again := shown.Finish(ctx, experiment)
			fmt.Fprintf(a.Stderr, "to see the results in a browser again: %s%s\n", again, a.ArchiveFlag())
		}
		cancel()
		_ = shown.Wait() // an error in the UI does not affect the experiment
		_ = from.Close() // read-only, so the error does not matter
	}, nil
}
