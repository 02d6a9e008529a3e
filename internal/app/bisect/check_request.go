package bisect

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// planRound checks the spec by planning one round of two setups.
func (b *Bisection) planRound() (err error) {
	spec := b.request.Spec
	if err := checkSpec(spec); err != nil {
		return usererr.MarkUsage(err)
	}
	spec = withSetups(spec, []side{{name: "good"}, {name: "bad"}}, 1)
	spec.Paired = spec.Paired || b.request.PairIfPossible
	b.round, err = experiment.NewPlan(spec)
	if err != nil && b.request.PairIfPossible {
		spec.Paired = false
		b.round, err = experiment.NewPlan(spec)
	}
	if err != nil {
		return usererr.MarkUsage(err)
	}
	if run := b.round.Runs[0]; !b.metric.AppliesTo(run.Load, run.Threads) {
		return usererr.Usagef("cannot follow %s: workload %s measures nothing that it names", b.metric, run.Workload)
	}
	_, err = b.round.CheckWorkloads()
	return err
}

var setupDimensions = dimension.FieldsOf[experiment.Setup]()

func checkSpec(spec experiment.Spec) error {
	counts := map[string]int{"stores": len(spec.Stores), "workloads": len(spec.Workloads), "setups": len(spec.Setups), "thread counts": len(spec.Threads)}
	for _, setup := range spec.Setups {
		if len(setup.Endpoints) > 0 {
			return errors.New("a bisection deploys each binary, so it cannot use an existing cluster")
		}
		counts["cluster sizes"] = len(setup.Nodes)
		counts["kinds of hardware"] = max(len(setup.Hardware), 1)
		for _, d := range dimension.All {
			if d.Arity == dimension.Swept {
				counts["values of the "+d.Noun] = max(len(setupDimensions.List(&setup, d)), 1)
			}
		}
		for store, options := range setup.Options {
			if options[binaryOption] != nil {
				return fmt.Errorf("a bisection chooses the server binary: omit the option %s.%s", store, binaryOption)
			}
			for name, values := range options {
				counts["values of the option "+store+"."+name] = len(values)
			}
		}
	}
	for _, w := range spec.Workloads {
		if len(w.Threads)+len(w.Nodes)+w.Repeat > 0 || w.Paired != nil {
			return fmt.Errorf("workload %s of a bisection cannot have settings of its own", w.Definition.Ref())
		}
		for name, values := range w.Params {
			counts["values of the parameter "+name] = len(values)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		if counts[name] != 1 {
			return fmt.Errorf("got %d %s, but a bisection takes exactly one", counts[name], name)
		}
	}
	for _, name := range []string{Label, stepLabel, binariesLabel, selection.SetupLabel} {
		if _, taken := spec.Labels[name]; taken {
			return fmt.Errorf("the label %q is reserved in a bisection: rename your label", name)
		}
	}
	if spec.ReuseClusters || spec.UntilDecided > 0 || spec.Gate != nil || spec.Scorecard || spec.SkipUnsupported || len(spec.Exclude) > 0 {
		return errors.New("a bisection chooses its own runs, so it cannot reuse clusters, stop early, skip runs or have a gate")
	}
	return nil
}

// checkPlugin checks what a plugin can answer without a server binary, and returns the plugin's hash.
func (b *Bisection) checkPlugin(ctx context.Context) (sum string, err error) {
	getenv := b.runner.Getenv
	run := b.round.Runs[0]
	if getenv == nil {
		getenv = os.Getenv
	}
	plugins := launcher.Plugins{Search: launch.NewSearch(getenv), Log: b.runner.Log}
	if b.runner.Locked {
		if err := plugins.Lock([]string{run.Store}); err != nil {
			return "", err
		}
	}
	plugin, err := plugins.Launch(ctx, run.Store, run.Env)
	if err != nil {
		return "", err
	}
	defer func() { _ = plugin.Close() }() // no run used the plugin, so the error does not matter
	description, err := plugin.Setups.Describe(ctx)
	if err != nil {
		return "", err
	}
	if !slices.ContainsFunc(description.Options, func(o driver.Option) bool { return o.Name == binaryOption }) {
		return "", usererr.Usagef("store %s cannot be bisected: its driver has no option %q for a server binary", run.Store, binaryOption)
	}
	b.round.NotePlugin(description)
	_, err = b.round.DriverSetup(description, run)
	return plugin.Identity.SHA256, err
}
