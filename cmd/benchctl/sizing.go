package main

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/results"
)

// concludeSizing prints the answer of a sizing experiment, which is a result even if it is incomplete.
// Once the experiment has ended, it also writes the report.
func (a *app) concludeSizing(ctx context.Context, from *archive.Archive, r *results.Result, finished bool, f *runFlags) (err error) {
	page := a.onePagerOf(r)
	if f.asJSON {
		err = a.printExperiment(ctx, from, r, true)
	} else {
		err = page.WriteText(a.screen())
	}
	if !finished {
		return err
	}
	return errors.Join(err, a.writeOnePager(page, a.reportFile(r.Plan, f)))
}
