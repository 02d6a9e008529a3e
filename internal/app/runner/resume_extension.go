package runner

import (
	"context"

	"github.com/benchctl/benchctl/internal/analysis/results/derivedtables"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// extension is a changed plan that is archived when the job is executed.
type extension struct {
	planned  int    // the number of runs before
	document []byte // nil unless the job extends its experiment, or ends an extension
}

// claimExperiment makes this process the owner of a resumed experiment, and archives its extension.
func (j *Job) claimExperiment(ctx context.Context) error {
	if err := j.archive.ResumeExperiment(ctx, j.Earlier.Experiment); err != nil || j.extension.document == nil {
		return err
	}
	return j.archive.ExtendExperiment(ctx, j.Earlier.Experiment, j.extension.planned, j.extension.document)
}

// archiveEnd archives the end of an extension, if a job without runs has one.
func (j *Job) archiveEnd(ctx context.Context) error {
	if j.extension.document == nil {
		j.catchUpDerived(ctx)
		return nil
	}
	if err := j.openArchive(ctx); err != nil {
		return err
	}
	err := j.claimExperiment(ctx)
	if err == nil {
		derivedtables.Update(ctx, j.archive, j.runner.warn)
	}
	return err
}

// catchUpDerived stores the leads and sizings that are missing because a process was killed after its last
// run. A job without runs otherwise only reads, so it upgrades no archive and fails on no read-only one.
func (j *Job) catchUpDerived(ctx context.Context) {
	if j.archive == nil || j.archive.NeedsUpgrade() {
		return
	}
	lacking, err := j.archive.Underived(ctx, false)
	if err == nil && len(lacking) == 0 {
		return
	}
	err = j.openArchive(ctx)
	if err != nil {
		j.runner.warn("the SQL tables leads and sizings are not up to date: " + err.Error())
		return
	}
	derivedtables.Update(ctx, j.archive, j.runner.warn)
}

// adviseEnd returns a clause on how to end an unfinished extension, or "". It ignores read errors,
// which reading the result has already reported.
func (j *Job) adviseEnd(ctx context.Context, id int64) string {
	e, err := j.archive.Experiment(ctx, id)
	if err != nil {
		return ""
	}
	plan, err := design.Decode(e.Plan)
	if err != nil {
		return ""
	}
	runs, err := j.archive.RunsOf(ctx, id)
	repeats := plan.EarliestEnd(runs)
	if err != nil || repeats == 0 {
		return ""
	}
	return "; to end the extension here: " + nextcommand.WithRepeats(nextcommand.Resume(id, j.archive.Path()), repeats)
}
