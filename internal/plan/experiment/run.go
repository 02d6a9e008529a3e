package experiment

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// HasFaults reports whether a phase of the run's load injects a fault.
func (r PlannedRun) HasFaults() bool {
	return slices.ContainsFunc(r.Load.Phases, func(phase load.Phase) bool { return len(phase.Faults) > 0 })
}

// CheckFeatures rejects a plugin whose engine lacks a feature that the workload needs. It precedes
// the checks of operations and capabilities, which would blame the store.
func (r PlannedRun) CheckFeatures(plugin protocol.Description) error {
	for _, feature := range r.Load.Features() {
		if !slices.Contains(plugin.LoadFeatures, feature) {
			return &Refused{fmt.Sprintf("workload %s needs the feature `%s`, which %s lacks: rebuild it with the current SDK",
				r.Workload, feature, plugin.EngineName())}
		}
	}
	return nil
}

// PlannedRun is a planned run together with its workload.
type PlannedRun struct {
	design.RunTerms

	repeats int // of the combination; known only while a plan is built
	listed  int // the combination's index before shuffling; known only in a new plan

	Name       string               `json:"-"` // see [PlannedRun.String]
	Definition *workload.Definition `json:"-"`
	Load       *load.Load           `json:"-"` // what the run executes
	// Omitted has a warning for each optional phase that Load lacks. Its field Phase names the phase.
	Omitted []record.Warning `json:"-"`
}

// String names the run by the settings that distinguish it in its plan, ignoring the
// repeat.
func (r PlannedRun) String() string { return r.Name }

// Deployment returns a key that is equal for runs that can share a cluster.
func (r PlannedRun) Deployment() string { return r.ClusterKey(r.Load) }

// Combination returns a key that is unique among the runs of one repeat.
func (r PlannedRun) Combination() string { return r.SeriesKey(r.Load) }

// Labels returns the experiment's labels plus the name of the run's setup.
func (r PlannedRun) Labels(common map[string]string) map[string]string {
	if r.Setup == "" {
		return common
	}
	labels := maps.Clone(common)
	if labels == nil {
		labels = map[string]string{}
	}
	labels[selection.SetupLabel] = r.Setup
	return labels
}

// Planned adapts a run that has not been executed yet to package selection.
type Planned struct {
	PlannedRun
	all map[string]string // all labels of the run
}

// Planned returns the run as package selection sees it, given the experiment's labels.
func (r PlannedRun) Planned(labels map[string]string) Planned { return Planned{r, r.Labels(labels)} }

// Value returns the run's value for a selection key. Only values that are known before the
// run is executed are available.
func (p Planned) Value(key string) string {
	switch key {
	case "store":
		return p.Store
	case "nodes":
		return strconv.Itoa(p.Nodes)
	case "threads":
		return strconv.Itoa(p.Threads)
	case "workload":
		return p.Definition.Name
	case "workload-version":
		return strconv.Itoa(p.Definition.Version)
	}
	if d := dimension.Find(key); d != nil {
		return runDimensions.Value(&p.PlannedRun, d)
	}
	return p.Given().Value(key)
}

// Given returns the run's parameters, options, environment and labels.
func (p Planned) Given() selection.Given {
	return selection.Given{Params: p.Params, Options: p.Options, Env: p.Env, Labels: p.all}
}

// choices returns the size of the Cartesian product of the lists.
func choices(lists map[string][]string) float64 {
	n := 1.0
	for _, values := range lists {
		n *= float64(len(values))
	}
	return n
}

// products returns the Cartesian product of the lists.
func products(lists map[string][]string) []map[string]string {
	all := []map[string]string{{}}
	for _, name := range slices.Sorted(maps.Keys(lists)) {
		var longer []map[string]string
		for _, choice := range all {
			for _, value := range lists[name] {
				next := maps.Clone(choice)
				next[name] = value
				longer = append(longer, next)
			}
		}
		all = longer
	}
	return all
}

// bind returns one run for each combination of parameter values, with only the workload
// fields set.
func (w Workload) bind() ([]PlannedRun, error) {
	choices := products(w.Params)
	runs := make([]PlannedRun, len(choices))
	for i, choice := range choices {
		load, params, err := w.Definition.Bind(choice)
		if err == nil {
			err = w.Definition.CheckTargetUnits(choice)
		}
		if err != nil {
			return nil, err
		}
		runs[i] = PlannedRun{Workload: w.Definition.Ref(), Params: params, Definition: w.Definition, Load: load}
		runs[i].DefaultWarmUp = choice[paramWarmUp] == "" || w.SuiteWarmUp && load.WarmsUpUntilSteady()
		if w.Axis != nil {
			runs[i].Axis = w.Axis.Name
		}
	}
	return runs, nil
}

// Definitions returns the definitions of the plan's workloads, by name and version.
func (p *Plan) Definitions() []*workload.Definition {
	byRef := map[string]*workload.Definition{}
	for _, run := range p.Runs {
		byRef[run.Workload] = run.Definition
	}
	var definitions []*workload.Definition
	for _, ref := range slices.Sorted(maps.Keys(byRef)) {
		definitions = append(definitions, byRef[ref])
	}
	return definitions
}

// Workloads returns name@version of the plan's workloads.
func (p *Plan) Workloads() []string {
	return moreslices.Map(p.Definitions(), (*workload.Definition).Ref)
}

// DriverSetup returns the setup to send to a run's plugin, with option defaults filled in.
// It fails if the plugin cannot execute the run.
func (p *Plan) DriverSetup(description protocol.Description, run PlannedRun) (driver.Setup, error) {
	if err := run.CheckFeatures(description); err != nil {
		return driver.Setup{}, err
	}
	for _, op := range run.Load.Ops() {
		if detail, ok := checkOp(op, run.Load, description, description); !ok {
			return driver.Setup{}, &Refused{fmt.Sprintf("workload %s needs the operation %s, which plugin %s does not support; %s",
				run.Workload, op, description.Name, detail)}
		}
	}
	return p.SetupOf(description, run)
}

// SetupOf is like [Plan.DriverSetup], but does not check that the plugin supports the workload.
func (p *Plan) SetupOf(description protocol.Description, run PlannedRun) (driver.Setup, error) {
	options, err := run.fillOptions(description, run.optionsFor(description.Options))
	if err != nil {
		return driver.Setup{}, err
	}
	var hosts []string
	if p.FirstRemoteHost() != "" {
		hosts = p.Hosts
	}
	setup := driver.Setup{
		Nodes:     run.driverNodes(),
		Options:   options,
		Env:       run.Env,
		Endpoints: run.Endpoints,
		External:  len(run.Endpoints) > 0,
		KeyPrefix: p.KeyPrefix,
		Hosts:     hosts,
		ByRole:    run.driverNodes() > 1,
		Paired:    p.IsPaired(run),
		Profile:   p.Profile,
		Timeout:   p.Timeout,
		Bulk:      run.Load.Bulk(),

		NoServerMetrics: run.NoServerMetrics,
	}
	copyToDriver(&setup, &run)
	return setup, nil
}

// Where describes a run's store and deployment for messages.
func (r PlannedRun) Where() string {
	r = r.masked(new(secret.Cache))
	if len(r.Endpoints) > 0 {
		return r.Store + " at " + strings.Join(r.Endpoints, ", ")
	}
	where := r.Store + " with " + format.Count(r.Nodes, "node")
	if len(r.Options) > 0 {
		where += " (" + format.Pairs(r.Options) + ")"
	}
	return where
}

// Refused is the error for a plan that cannot be executed as requested.
type Refused struct{ Reason string }

func (r *Refused) Error() string { return r.Reason }

func names(ops []sample.Op) string { return strings.Join(moreslices.Map(ops, sample.Op.String), ", ") }

// ErrViolated matches the failure of a run in which the store lost or contradicted an
// acknowledged operation. The finding stands even if other runs pass.
var ErrViolated = errors.New("the store lost or contradicted an acknowledged operation")
