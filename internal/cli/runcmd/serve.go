package runcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
)

// serveDuringRun serves the web UI during an experiment, until `done` is called. It does
// nothing if the address `listen` is empty. The UI reads only committed data, as a
// separate process would.
func serveDuringRun(ctx context.Context, a *cmdenv.App, listen string) (done func(), err error) {
	if listen == "" {
		return func() {}, nil
	}
	from, err := a.OpenQuietly(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	shown, err := present.StartWebUI(ctx, a, from, listen)
	if err != nil {
		cancel()
		return nil, errors.Join(err, from.Close())
	}
	fmt.Fprintf(a.Stderr, "the runs are shown at %s while they happen\n", shown.Page("live"))
	return func() {
		cancel()
		_ = shown.Wait() // an error in the UI does not affect the experiment
		_ = from.Close() // read-only, so the error does not matter
	}, nil
}
