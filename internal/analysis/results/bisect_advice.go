package results

import (
	"context"
	"maps"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/workloads"
)

// bisectCommand returns the command that bisects a gate's worst regression, or "" if a bisection
// does not apply. `from` holds the candidate's runs.
//
// The settings come from the candidate's plan, because a run also records every default option.
// There is therefore no command for runs without a plan, such as imported ones.
func bisectCommand(ctx context.Context, from *archive.Archive, gate *gate.Gate) string {
	regression := gate.WorstBuildRegression()
	if regression == nil {
		return ""
	}
	bad := regression.Bad
	if storeoption.HeapSize(bad.Setup) != "" { // the command builds one executable, which a Java server is not
		return ""
	}
	e, err := from.Experiment(ctx, bad.Experiment)
	if err != nil {
		return ""
	}
	plan, err := ParsePlan(ctx, from, e.ID, e.Plan)
	if err != nil {
		return ""
	}
	for _, run := range plan.Runs {
		if run.Position == bad.Position {
			b := BisectionOf(plan, run)
			b.Metric, b.Good, b.Bad = regression.Metric.String(), serverOf(regression.Good), serverOf(bad)
			return b.Command()
		}
	}
	return ""
}

func serverOf(r *comparison.ComparedRun) nextcommand.Server {
	return nextcommand.Server{Version: r.StoreVersion, Commit: r.Labels["commit"]}
}

// RunDimensions reads and sets the fields of a planned run that are dimensions.
var RunDimensions = dimension.FieldsOf[experiment.PlannedRun]()

// BisectionOf returns the settings that repeat a planned run with another server binary.
func BisectionOf(plan *experiment.Plan, run experiment.PlannedRun) nextcommand.Bisection {
	defaults, definition := experiment.Defaults(), run.Definition
	b := nextcommand.Bisection{
		Store: run.Store, Nodes: run.Nodes, Threads: run.Threads, Paired: plan.IsPaired(run),
		Params: maps.Clone(run.Params), Options: maps.Clone(run.Options), Env: run.Env,
		Dimensions: RunDimensions.Values(&run), DataDir: plan.DataDir, Hosts: plan.Hosts,
		Verify:  string(unless(defaults.Verify, plan.Verify)),
		Timeout: unless(defaults.Timeout, plan.Timeout), ReadyTimeout: unless(defaults.ReadyTimeout, plan.ReadyTimeout),
	}
	delete(b.Options, "binary")
	for _, p := range definition.Params {
		if b.Params[p.Name] == p.Default {
			delete(b.Params, p.Name)
		}
	}
	if builtIn, err := workloads.Find(definition.Ref()); err == nil && builtIn.SHA256() == definition.SHA256() {
		b.Workload = definition.Ref()
	}
	return b
}

// unless returns the value, or the zero value if it equals `usual`.
func unless[T comparable](usual, value T) (zero T) {
	if value == usual {
		return zero
	}
	return value
}
