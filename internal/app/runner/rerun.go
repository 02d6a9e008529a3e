package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Origin is an archived experiment that is to be measured again.
type Origin struct {
	record.Experiment
	Plan *experiment.Plan // with its secrets restored
	// Repeats is the number of repeats that the experiment began.
	Repeats int

	begunHere bool
}

// ReadOrigin reads an experiment that benchctl has measured.
func ReadOrigin(ctx context.Context, from *archive.Archive, id int64) (*Origin, error) {
	archived, err := from.Experiment(ctx, id)
	if err != nil {
		return nil, err
	}
	runs, err := from.RunsOf(ctx, id)
	if err != nil {
		return nil, err
	}
	o := &Origin{Experiment: archived}
	for _, run := range runs {
		o.Repeats = max(o.Repeats, run.Repeat+1)
	}
	decoded, err := design.Decode(archived.Plan)
	switch {
	case errors.Is(err, design.ErrBareRuns):
		return nil, usererr.Usagef("experiment %d is from a benchctl that did not archive its full plan; its command was: %s", id, archived.Command)
	case err == nil && decoded.IsImport():
		return nil, usererr.Usagef("experiment %d was imported, so benchctl cannot measure it again", id)
	}
	secret.Input.PassOn(secret.PassedOn(archived.Command)...)
	document, err := from.OriginalPlan(ctx, id)
	if err != nil {
		return nil, err
	}
	o.Plan, err = parseResumedPlan(ctx, from, id, document)
	if err != nil {
		return nil, err
	}
	o.begunHere, err = from.BegunHere(ctx, id)
	return o, err
}

// Check rejects a rerun that lacks a secret, or that uses a file, a program or an endpoint of an untrusted plan.
// It starts nothing. [Runner.Prepare] reports the other problems of the spec.
func (o *Origin) Check(spec experiment.Spec, trusted bool) error {
	outside := o.Plan.Outside()
	plan, err := experiment.NewPlan(spec.Adapt())
	if errors.Is(err, experiment.ErrMasked) {
		return usererr.MarkUsage(cmp.Or(o.Plan.CheckSecrets(runsOfStores(o.Plan.Runs, spec.Stores)), err))
	}
	if err == nil { // the flags may have replaced some
		used := plan.Outside()
		outside = slices.DeleteFunc(outside, func(resource string) bool { return !slices.Contains(used, resource) })
	}
	if trusted || o.begunHere {
		return nil
	}
	return distrust(o.ID, outside)
}

func runsOfStores(all []experiment.PlannedRun, stores []string) (runs []experiment.PlannedRun) {
	for _, store := range stores {
		runs = append(runs, runsOf(all, store)...)
	}
	return runs
}

// prepareBesidePeers chooses fair settings as if the spec's peers were measured too, and prepares the spec without them.
// The peers have been measured already, so it warns if they would need other settings.
func (r Runner) prepareBesidePeers(ctx context.Context, spec experiment.Spec) (*Job, error) {
	wide := spec
	wide.Setups = slices.Clone(spec.Setups)
	for _, peer := range spec.Peers {
		wide.Stores = append(slices.Clip(wide.Stores), peer.Store)
		for i := range wide.Setups {
			wide.Setups[i].Options = withEntry(wide.Setups[i].Options, peer.Store, peer.Options)
		}
	}
	spec.Peers = nil
	if !wide.ChoosesSettings() {
		return r.Prepare(ctx, spec)
	}
	plan, err := experiment.NewPlan(wide.Adapt())
	if err != nil {
		return nil, usererr.MarkUsage(err)
	}
	probe, err := r.quiet().newJob(plan, plan.Runs)
	if err != nil {
		return nil, err
	}
	search := newFairSearch(probe, combinationsOf(plan))
	defer search.close()
	search.freeReads = func(experiment.PlannedRun) bool { return false }
	fair := search.findFairest(ctx)
	maps.DeleteFunc(fair.Options, func(key, _ string) bool {
		store, _, _ := strings.Cut(key, ".")
		return !slices.Contains(spec.Stores, store)
	})
	if foreseen := foresee(search.declareWith(ctx, fair)); len(foreseen.unlike) > 0 {
		r.warn(fmt.Sprintf("beside experiment %d, %s", spec.RerunOf.Experiment, foreseen.describe(len(plan.Workloads()))))
	}
	spec.Fair = false
	spec = r.withFairChoice(spec, fair)
	if choice := spec.FairChoice; choice != nil {
		r.Command = cmp.Or(nextcommand.WithSettings(r.Command, string(choice.Reads), choice.Options), r.Command)
	}
	return r.Prepare(ctx, spec)
}
