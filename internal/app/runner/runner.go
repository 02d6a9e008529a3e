// Package runner checks, executes and resumes experiments, and returns their results. It is
// what `benchctl run` does, without the flags and the output.
package runner

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"

	"github.com/hashicorp/go-hclog"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/deploy/host/kube"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// ErrRejected matches the error for an experiment that cannot be executed as requested.
var ErrRejected = usererr.ErrUsage

// Runner executes experiments. The zero value finds plugins as benchctl does, writes to
// benchctl.db and prints nothing.
type Runner struct {
	Archive string              // the archive's path
	Command string              // archived as the origin of a new experiment
	Getenv  func(string) string // supplies the search path of plugins
	Locked  bool                // allow only the plugins in the working directory's lock file
	Kube    kube.Options        // for hosts such as kube:3
	Log     hclog.Logger        // receives the output of plugins

	// Warn receives the caveats that arise outside the runs, such as a skipped store.
	Warn func(text string)
	// Note receives lines that are not warnings: fair settings, slow logins and uploads, and provisional results.
	Note func(text string)
	// Status receives the progress of a slow upload every second, and then "". Each line replaces the last.
	Status func(text string)
	// Observe is called when the archive is open and the runs are about to start. It returns
	// the observer of their progress.
	Observe func(context.Context, *Job) (executor.Observer, error)
	// Analyzed receives each interim analysis of an experiment that runs until it is decided.
	Analyzed func([]difference.Decided)

	hosts     *hostSet // of the experiment that is being prepared
	inspected bool     // that experiment has been adapted to its existing clusters
	chosen    bool     // that experiment has its fair settings and its heap sizes
}

// Result is the result of an experiment that has started.
type Result struct {
	*results.Result // nil if the archive could not be read
	Outcome         executor.Outcome
	// Finished means that the experiment was neither interrupted nor stopped by an error.
	// Single runs may have failed.
	Finished bool
	// Archive is the archive's path. It is that of a copy if the file was removed during the
	// experiment.
	Archive string
}

// Run executes a new experiment. The result is nil if the experiment did not start. The error
// is nil only if every run is complete and the verdict, if there is one, is a pass.
func (r Runner) Run(ctx context.Context, spec experiment.Spec) (*Result, error) {
	job, err := r.Prepare(ctx, spec)
	if err != nil {
		return nil, err
	}
	defer job.Close()
	return job.Execute(ctx)
}

// Resume is like [Runner.Run], but executes only the missing runs of an archived experiment.
func (r Runner) Resume(ctx context.Context, what Resumption) (*Result, error) {
	job, err := r.PrepareResume(ctx, what)
	if err != nil {
		return nil, err
	}
	defer job.Close()
	return job.Execute(ctx)
}

// Prepare plans an experiment, and checks that its plugins and hosts can execute it and that
// its gate can be judged. It starts no server, and writes only to the program caches of remote hosts.
// The caller must close the job.
func (r Runner) Prepare(ctx context.Context, spec experiment.Spec) (*Job, error) {
	if r.hosts == nil {
		return r.prepareWithHosts(ctx, spec)
	}
	spec, err := r.withLibraries(ctx, spec)
	if err != nil {
		return nil, err
	}
	spec = spec.WithWorkloadNodes().Adapt()
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		return nil, usererr.MarkUsage(err)
	}
	warnings, err := plan.CheckWorkloads()
	if err != nil {
		return nil, err
	}
	err = checkLibraryPlaces(plan)
	if err != nil {
		return nil, err
	}
	err = r.checkHostsFirst(ctx, spec, plan)
	if err != nil {
		return nil, err
	}
	if spec.LacksClusterSizes() {
		return r.prepareWithClusterSizes(ctx, spec, plan)
	}
	spec, replaced, err := r.withFallbacks(ctx, spec, plan)
	if err != nil {
		return nil, err
	} else if replaced {
		return r.Prepare(ctx, spec)
	}
	if spec.Adapts() && !r.inspected && slices.ContainsFunc(plan.Runs, usesExistingCluster) {
		return r.prepareForExisting(ctx, spec, plan)
	}
	spec, resized, err := r.withSupportedSizes(ctx, spec, plan)
	if err != nil {
		return nil, err
	} else if resized {
		return r.Prepare(ctx, spec)
	}
	if narrowed, changed := spec.KeepMainSizes(plan); changed {
		return r.Prepare(ctx, narrowed)
	}
	if len(spec.Peers) > 0 {
		return r.prepareBesidePeers(ctx, spec)
	}
	if !r.chosen {
		r.chosen = true
		spec, changed, err := r.withChosenSettings(ctx, spec, plan)
		if err != nil {
			return nil, err
		} else if changed {
			return r.Prepare(ctx, spec)
		}
	}
	if spec.ShareConnections {
		spec, err = r.withSharingStores(ctx, spec)
		if err != nil {
			return nil, err
		}
		return r.Prepare(ctx, spec)
	}
	spec, reduced, err := r.withSharedMembership(ctx, spec, plan)
	if err != nil {
		return nil, err
	} else if reduced {
		return r.Prepare(ctx, spec)
	}
	if spec.SkipUnsupported {
		if plan, err = r.withoutUnsupported(ctx, spec, plan); err != nil {
			return nil, err
		}
	}
	return r.prepareJob(ctx, spec, plan, warnings)
}

// prepareJob checks the plan of a spec whose settings have been chosen. It shows the warnings only if
// the plan can run.
func (r Runner) prepareJob(ctx context.Context, spec experiment.Spec, plan *experiment.Plan, warnings []string) (*Job, error) {
	plan.Hosts = launcher.SeparatePods(plan)
	j, err := r.newJob(plan, plan.Runs)
	if err != nil {
		return nil, err
	}
	if err = j.checkRuns(ctx); err == nil {
		err = launcher.AsUsage(plan.AddWarmUps())
	}
	if err == nil {
		err = j.fitRounds()
	}
	if unpaired, changed := spec.Unpair(err); changed {
		return r.Prepare(ctx, unpaired)
	}
	if err == nil {
		err = j.checkGate()
	}
	if err == nil && spec.ChoosesSettings() {
		err = j.checkGrantedTimeouts(ctx)
	}
	if err == nil {
		err = j.checkServerMetrics(ctx)
	}
	if err == nil {
		j.Runs, err = missingRuns(ctx, plan, experiment.Earlier{}, nil)
	}
	if err == nil {
		r.noteAdaptations(plan.Adapted)
		for _, warning := range slices.Concat(warnings, implausibleDurations(plan), secret.LabelNotices(spec.Labels)) {
			r.warn(warning)
		}
		j.warnOfUnlikeSides(ctx, spec.Fair)
		j.warnOfColdStore()
		return j, nil
	}
	return nil, err
}

func (r Runner) archivePath() string { return cmp.Or(r.Archive, "benchctl.db") }

func (r Runner) search() launch.Search {
	if r.Getenv == nil {
		return launch.NewSearch(os.Getenv)
	}
	return launch.NewSearch(r.Getenv)
}

func (r Runner) warn(text string) {
	if r.Warn != nil {
		r.Warn(text)
	}
}

func (r Runner) note(text string) {
	if r.Note != nil {
		r.Note(text)
	}
}

// quiet returns a runner for trial checks, whose warnings the final check repeats.
func (r Runner) quiet() Runner {
	r.Warn = nil
	return r
}

// noteAdaptations says in one line how the planner has changed the defaults.
func (r Runner) noteAdaptations(clauses []string) {
	if r.Note != nil && len(clauses) > 0 {
		r.Note("adapted: " + strings.Join(clauses, "; "))
	}
}
