package runner

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Resumption names an experiment to resume.
type Resumption struct {
	Experiment int64
	// Repeat, if it is not 0, extends the experiment to this many repeats in total. Later
	// verdicts allow for the verdict that could be seen before. An experiment that runs until it
	// is decided cannot be extended. Fewer repeats than an unfinished extension has planned end it.
	Repeat int
	// TrustPlan accepts a plan that names files, programs or endpoints, although it last ran
	// on another machine or before the last reboot.
	TrustPlan bool
	// AllowChangedPlugin is explained at [experiment.Earlier].
	AllowChangedPlugin bool
	// Amend, if set, may change the terms for the remaining runs, for example to allow an
	// effect. The archived plan stays as it is.
	Amend func(*design.Terms) error
}

// PrepareResume is like [Runner.Prepare], for the runs that an archived experiment lacks. These
// include the runs that failed or lost a node. The job has no runs if the experiment is
// complete.
func (r Runner) PrepareResume(ctx context.Context, what Resumption) (*Job, error) {
	from, err := archive.OpenReadOnly(ctx, r.archivePath()) // opening for writing would create a missing archive
	if err != nil {
		return nil, err
	}
	if lost := from.Lost(); lost != "" {
		r.warn(fmt.Sprintf("archive %s: %s", from.Path(), lost))
	}
	from.OnDamage(func(p archive.Problem) {
		r.warn(fmt.Sprintf("run %d of %s is corrupt and was skipped (%s); run `benchctl archive verify` for details", p.RunID, from.Path(), p.Text))
	})
	j, err := r.resumedJob(ctx, from, what)
	if err != nil {
		return nil, errors.Join(err, from.Close())
	}
	j.archive = from
	if len(j.Runs) == 0 {
		return j, nil
	}
	if err = j.checkDecidable(); err == nil {
		err = j.checkRuns(ctx)
	}
	if err != nil {
		j.Close()
		return nil, err
	}
	j.noteLeftovers(ctx)
	return j, nil
}

func (r Runner) resumedJob(ctx context.Context, from *archive.Archive, what Resumption) (*Job, error) {
	document, err := from.OriginalPlan(ctx, what.Experiment)
	if err != nil {
		return nil, err
	}
	archived, err := from.Experiment(ctx, what.Experiment)
	if err != nil {
		return nil, err
	}
	secret.Input.PassOn(secret.PassedOn(archived.Command)...) // the plan of an older release has their values
	plan, err := parseResumedPlan(ctx, from, what.Experiment, document)
	if errors.Is(err, experiment.ErrOldPlan) {
		return nil, fmt.Errorf("experiment %d cannot be resumed: it was started by an older benchctl, which did not archive the full plan; "+
			"start a new experiment", what.Experiment)
	} else if err != nil {
		return nil, fmt.Errorf("resume %w", err) // err begins with the experiment
	}
	if err := checkTrust(ctx, from, plan, what); err != nil {
		return nil, err
	}
	err = checkLibraryPlaces(plan)
	if err != nil {
		return nil, err
	}
	earlier := experiment.Earlier{Experiment: what.Experiment, AllowChangedPlugin: what.AllowChangedPlugin}
	if earlier.Complete, err = results.UsableRuns(ctx, from, what.Experiment, plan); err != nil {
		return nil, err
	}
	added := extension{planned: len(plan.Runs)}
	if what.Repeat != 0 {
		if added.document, err = plan.Extend(document, what.Repeat, earlier); err != nil {
			return nil, usererr.MarkUsage(err)
		}
	}
	if added.document != nil {
		if plan, err = parseResumedPlan(ctx, from, what.Experiment, added.document); err != nil {
			return nil, err
		}
	}
	if what.Amend != nil {
		if err := what.Amend(&plan.Terms); err != nil {
			return nil, err
		}
	}
	missing, err := missingRuns(ctx, plan, earlier, from)
	if err != nil {
		return nil, err
	}
	j, err := r.withArchivedKube(plan.Kube).newJob(plan, missing)
	j.Earlier, j.extension = earlier, added
	return j, err
}

func parseResumedPlan(ctx context.Context, from *archive.Archive, id int64, document []byte) (*experiment.Plan, error) {
	plan, err := results.ParsePlan(ctx, from, id, document)
	if err != nil {
		return nil, err
	}
	plan.RestorePassedOn()
	return plan, nil
}

// missingRuns returns the runs that an experiment still needs. A new experiment needs no archive.
func missingRuns(ctx context.Context, plan *experiment.Plan, earlier experiment.Earlier, from *archive.Archive) ([]experiment.PlannedRun, error) {
	scheduler, err := results.NewScheduler(from, plan)
	if err != nil {
		return nil, err
	}
	return scheduler.Needed(ctx, earlier.Experiment, earlier.Missing(plan))
}

// checkTrust rejects a plan that names files, programs or endpoints, because the archive may be
// untrusted, and resuming starts programs and sends credentials.
func checkTrust(ctx context.Context, from *archive.Archive, plan *experiment.Plan, what Resumption) error {
	outside := plan.Outside()
	if what.TrustPlan || len(outside) == 0 {
		return nil
	}
	here, err := from.BegunHere(ctx, what.Experiment)
	if err != nil || here {
		return err
	}
	return distrust(what.Experiment, outside)
}

// distrust returns the error for the external resources of an untrusted plan, or nil if it has none.
func distrust(experiment int64, outside []string) error {
	if len(outside) == 0 {
		return nil
	}
	untrusted := usererr.Usagef("experiment %d was last run on another machine or before the last reboot, and its plan uses %s",
		experiment, strings.Join(outside, ", "))
	return usererr.With(usererr.TrustPlan, untrusted)
}

// checkResumable rejects an experiment that is in progress, or whose data directory is gone.
func (j *Job) checkResumable(ctx context.Context) error {
	if err := j.archive.CheckResumable(ctx, j.Earlier.Experiment); err != nil || len(j.Runs) == 0 {
		return err
	}
	if _, err := os.Stat(executor.DataHere(j.Plan)); err != nil {
		return fmt.Errorf("cannot use the data directory of experiment %d (%w): recreate the directory", j.Earlier.Experiment, err)
	}
	return nil
}
