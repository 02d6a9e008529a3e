// Package bisect finds the commit that changed a metric of a store. It is what `benchctl bisect`
// does, without the flags.
//
// Each step is an ordinary experiment whose setups are named after their commits. No other state
// is stored: a bisection resumes by replaying its archived steps.
package bisect

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"math/bits"
	"os"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/launch"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/runner"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/commands/launcher"
	"github.com/benchctl/benchctl/internal/commands/revision"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/errkind"
)

// The labels of a bisection's runs. The label "setup" names a run's commit.
const (
	// Label is the label whose value identifies the bisection.
	Label         = selection.BisectionLabel
	stepLabel     = "bisection-step"     // the step's purpose and commit
	binariesLabel = "bisection-binaries" // a hash of the step's binaries
)

// binaryOption is the driver option that names the server binary.
const binaryOption = "binary"

// Request describes a bisection.
type Request struct {
	// Spec has one store, one workload and one setup, and one value in each list. Its number of
	// repeats is ignored.
	Spec experiment.Spec
	// PairIfPossible overrides Spec.Paired: a step is paired unless pairing is rejected.
	PairIfPossible bool
	// Metric is a metric with an optional scope, such as "set p99". Empty means the workload's
	// primary metric.
	Metric string

	// Repository is the directory of a git repository, and Good and Bad are revisions in it. The
	// shell command Build creates the server at the relative path Binary.
	Repository, Good, Bad, Build, Binary string
	// Binaries lists ready servers, oldest first, in place of a repository.
	Binaries []string

	Budget             time.Duration // counted from the end of the first build; 0 means no limit
	Fresh              bool          // do not resume from archived steps
	FailOnInconclusive bool          // undecided ends are an error

	// Progress receives a line for each build and step, and Status the current activity. Both may
	// be nil.
	Progress, Status func(text string)
	// Resuming, if set, is called before archived steps are replayed.
	Resuming func(steps int)
}

// Bisection is a bisection that has been checked, and can be run once.
type Bisection struct {
	request Request
	runner  runner.Runner
	metric  comparison.ScopedMetric
	source  revision.Source
	round   *experiment.Plan // one round of the ends, without their binaries
	hash    string           // of everything that defines the bisection
}

// Prepare checks a request. It builds nothing and writes nothing to the archive. An error that is
// the caller's mistake matches [runner.ErrRejected]. The caller must close the bisection.
func Prepare(ctx context.Context, r runner.Runner, request Request) (_ *Bisection, err error) {
	if r.Archive == "" {
		r.Archive = "benchctl.db"
	}
	b := &Bisection{request: request, runner: r}
	if request.Metric != "" {
		if b.metric, err = comparison.ParseScopedMetric(request.Metric); err != nil {
			return nil, errkind.MarkUsage(err)
		}
	}
	if err := b.planRound(); err != nil {
		return nil, err
	}
	plugin, err := b.checkPlugin(ctx)
	if err != nil {
		return nil, launcher.AsUsage(err)
	}
	document, err := b.round.Document()
	if err != nil {
		return nil, err
	}
	if len(request.Binaries) > 0 {
		b.source, err = revision.OpenBinaries(request.Binaries)
	} else {
		b.source, err = revision.OpenRepository(ctx, revision.Repository{
			Dir:    request.Repository,
			Good:   request.Good,
			Bad:    request.Bad,
			Build:  request.Build,
			Binary: request.Binary,
		})
	}
	if err != nil {
		return nil, err
	}
	identity := []string{string(document), b.round.Runs[0].Definition().SHA256(), plugin, b.metric.String(), request.Build, request.Binary}
	for _, r := range b.source.Revisions() {
		identity = append(identity, r.ID, r.Short)
	}
	b.hash = digest(identity)
	return b, nil
}

// Close removes the bisection's work tree.
func (b *Bisection) Close() error { return b.source.Close() }

func digest(parts []string) string {
	return fmt.Sprintf("%.6x", sha256.Sum256(fmt.Appendf(nil, "%q", parts)))
}

// planRound checks the spec by planning one round of two setups.
func (b *Bisection) planRound() (err error) {
	spec := b.request.Spec
	if err := checkSpec(spec); err != nil {
		return errkind.MarkUsage(err)
	}
	spec = withSetups(spec, []side{{name: "good"}, {name: "bad"}}, 1)
	spec.Paired = spec.Paired || b.request.PairIfPossible
	if b.round, err = experiment.NewPlan(spec); err != nil && b.request.PairIfPossible {
		spec.Paired = false
		b.round, err = experiment.NewPlan(spec)
	}
	if err != nil {
		return errkind.MarkUsage(err)
	}
	if run := b.round.Runs[0]; !b.metric.AppliesTo(run.Load(), run.Threads) {
		return errkind.Usagef("cannot follow %s: workload %s measures nothing that it names", b.metric, run.Workload)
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

// withSetups returns a spec that has a copy of its only setup for each side.
func withSetups(spec experiment.Spec, sides []side, rounds int) experiment.Spec {
	template, store := spec.Setups[0], spec.Stores[0]
	spec.Setups, spec.Repeat = nil, rounds
	for _, s := range sides {
		setup, options := template, map[string][]string{}
		maps.Copy(options, template.Options[store])
		if s.binary.Path != "" {
			options[binaryOption] = []string{s.binary.Path}
		}
		setup.Name, setup.Options = s.name, map[string]map[string][]string{}
		maps.Copy(setup.Options, template.Options)
		setup.Options[store] = options
		spec.Setups = append(spec.Setups, setup)
	}
	return spec
}

// checkPlugin checks what a plugin can answer without a server binary, and returns the plugin's hash.
func (b *Bisection) checkPlugin(ctx context.Context) (sum string, err error) {
	getenv, run := b.runner.Getenv, b.round.Runs[0]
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
		return "", errkind.Usagef("store %s cannot be bisected: its driver has no option %q for a server binary", run.Store, binaryOption)
	}
	b.round.NotePlugin(description)
	_, err = b.round.DriverSetup(description, run)
	return plugin.Identity.SHA256, err
}

// Plan says what a bisection will do.
type Plan struct {
	Version   int               `json:"version"`
	Workload  string            `json:"workload"`
	Store     string            `json:"store"`
	Nodes     int               `json:"nodes"`
	Threads   int               `json:"threads"`
	Params    map[string]string `json:"params"`
	Paired    bool              `json:"paired"`
	Metric    string            `json:"metric,omitempty"`
	Revisions []Revision        `json:"revisions"`
	// FewestRuns is the number of runs that a large, sudden change needs.
	FewestRuns int      `json:"fewest_runs"`
	RunSeconds float64  `json:"run_seconds"` // an estimate
	Notes      []string `json:"notes,omitempty"`
	// DurationUnknown means that the duration depends on the store's speed, so the estimate is only a guess.
	DurationUnknown bool `json:"duration_unknown,omitempty"`
}

// Plan returns the bisection's plan.
func (b *Bisection) Plan() Plan {
	run := experiment.Masked(b.round.Runs)[0]
	p := Plan{
		Version: report.DocumentVersion, Workload: run.Workload, Store: run.Store, Nodes: run.Nodes, Threads: run.Threads, Params: run.Params,
		Paired: b.round.IsPaired(run), Metric: b.metric.String(), Notes: b.source.Notes(),
		RunSeconds: (b.round.Estimate(b.round.Runs) / 2).Round(100 * time.Millisecond).Seconds(),
	}
	p.DurationUnknown = !b.round.Estimates(b.round.Runs)[0].Known()
	for _, r := range b.source.Revisions() {
		p.Revisions = append(p.Revisions, revisionOf(r))
	}
	p.FewestRuns = fewestRuns(len(p.Revisions))
	return p
}

// String describes the plan in two lines.
func (p Plan) String() string {
	last, design := len(p.Revisions)-1, "interleaved"
	if p.Paired {
		design = "paired"
	}
	return fmt.Sprintf("%s after %s, up to %s\n%s on %s, %s, %s, %s: %s", count(last, p.Revisions[0]), p.Revisions[0].Name, p.Revisions[last].Name,
		p.Workload, p.Store, format.Count(p.Nodes, "node"), format.Count(p.Threads, "thread"), design, format.Pairs(p.Params))
}

// halvings returns the number of revisions to measure if each halves the suspects.
func halvings(suspects int) int { return bits.Len(uint(max(suspects, 1) - 1)) }
