package runcmd

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/app/bisect"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// bisectRunFlags lists the flags of `run` that `bisect` accepts.
var bisectRunFlags = append(dimension.Keys(),
	"store", "nodes", "threads", "param", "duration", "rate", "warmup", "fault", "option", "env", "paired", "profile", "hosts", "hardware",
	"label", "seed", "timeout", "ready-timeout", "verify", "data-dir", "locked", "dry-run", "plot", "preset", "json",
)

// bisectUsage replaces the help of the flags that differ from those of `run`.
var bisectUsage = map[string]string{
	"store":   "the store's `NAME`; its driver must have an option named binary, which selects the server's executable",
	"nodes":   "the cluster `SIZE` (default 1)",
	"threads": "the thread `COUNT` (default 10, or " + strconv.Itoa(openLoopThreads) + " for an open loop)",
	"param":   "set a workload parameter, as `KEY=VALUE` (repeatable)",
	"option":  "set a driver option, as `STORE.KEY=VALUE` (repeatable)",
	"warmup":  "short for --param warmup=`DURATION` (default " + bisectWarmup + " if the workload's warm-up is automatic)",
	"paired":  "measure the commits that are being compared in alternating slices (default: on if the workload allows it)",
	"dry-run": "print the plan, and build and run nothing",
	"plot":    "write the chart to `FILE` (default: named after the archive and the search's ID, as in benchctl-bisect-ID.svg)",
}

// The defaults in which a bisection differs from `run`.
const (
	// bisectWarmup is short because there are many runs, and fixed so that all commits get the same.
	bisectWarmup = "500ms"
	// openLoopThreads lets an open loop keep its rate while the store stalls.
	openLoopThreads = 64
)

// bisectFlags holds the flags of `bisect`.
type bisectFlags struct {
	runFlags
	repo, good, bad, build, binary string
	binaries                       []string
	metric, layout                 string
	fresh                          bool
}

func (f *bisectFlags) registerBisect(cmd *cobra.Command) {
	flags, run := cmd.Flags(), &cobra.Command{}
	f.register(run)
	for _, name := range bisectRunFlags {
		flag := run.Flags().Lookup(name)
		if usage, own := bisectUsage[name]; own {
			flag.Usage = usage
		}
		if d := dimension.Find(name); d != nil {
			flag.Usage = cmp.Or(d.UsageOfOne, d.Usage)
		}
		flags.AddFlag(flag)
	}
	for _, name := range []string{"store", "nodes", "threads"} {
		flags.Lookup(name).DefValue = ""
	}
	flags.StringVar(&f.repo, "repo", "", "the server's git repository, in `DIR`")
	flags.StringVar(&f.good, "good", "", "the revision `REV` before the change")
	flags.StringVar(&f.bad, "bad", "", "the revision `REV` after the change")
	flags.StringVar(&f.build, "build", "", "the shell `COMMAND` that builds the server in a work tree")
	flags.StringVar(&f.binary, "binary", "", "the `PATH` of the built server, relative to the work tree")
	flags.StringSliceVar(&f.binaries, "binaries", nil, "bisect these server `FILES`, oldest first, instead of a repository")
	flags.StringVar(&f.metric, "metric", "", "follow this `METRIC`, such as p99 or 'set p99' (default: the workload's primary metric)")
	flags.DurationVar(&f.budget, "budget", 2*time.Hour, "stop `DURATION` after the first build, and report the remaining range")
	flags.BoolVar(&f.fresh, "fresh", false, "measure everything again instead of resuming")
	flags.BoolVar(&f.strict, "fail-on-inconclusive", false, "also exit with code 6 if it stays unknown whether the ends differ")
	flags.StringVar(&f.layout, "format", "", "output `FORMAT`: text, markdown or json")
}

// request checks the flags and builds the request.
func (f *bisectFlags) request(ref string, given func(flag string) bool) (r bisect.Request, err error) {
	if err := f.checkSource(given); err != nil {
		return r, err
	}
	if err := f.checkOutputs(); err != nil {
		return r, err
	}
	if given("metric") {
		if _, err := difference.ParseScopedMetric(f.metric); err != nil {
			return r, cmdenv.Usagef("--metric: %w", err)
		}
	}
	if f.budget <= 0 {
		return r, cmdenv.Usagef("--budget %v should be above 0", f.budget)
	}
	spec, fromFile, err := f.catalog().Load(ref)
	if err != nil {
		return r, err
	} else if fromFile {
		return r, cmdenv.Usagef("%s is an experiment file: bisect takes one workload, and its settings as flags", ref)
	}
	if !given("nodes") {
		f.nodes = []int{1}
	}
	spec, err = f.complete(spec, func(flag string) bool { return given(flag) && slices.Contains(bisectRunFlags, flag) })
	if err != nil {
		return r, err
	}
	applyBisectDefaults(&spec, given("threads"))
	return bisect.Request{
		Spec: spec, PairIfPossible: !given("paired"), Metric: f.metric, Budget: f.budget, Fresh: f.fresh, FailOnInconclusive: f.strict,
		Repository: f.repo, Good: f.good, Bad: f.bad, Build: f.build, Binary: f.binary, Binaries: f.binaries,
	}, nil
}

// checkSource requires a store, and either a repository with all its flags or a list of binaries.
func (f *bisectFlags) checkSource(given func(flag string) bool) error {
	if !given("store") {
		return cmdenv.Usagef("name the store with --store")
	}
	var missing []string
	for _, name := range []string{"repo", "good", "bad", "build", "binary"} {
		switch {
		case given(name) && given("binaries"):
			return cmdenv.Usagef("--%s cannot be used with --binaries: bisect either a repository or ready binaries", name)
		case !given(name):
			missing = append(missing, "--"+name)
		}
	}
	switch {
	case given("binaries") && (len(f.binaries) == 0 || slices.Contains(f.binaries, "")):
		return cmdenv.Usagef("--binaries has an empty entry: check for an unset shell variable")
	case !given("binaries") && len(missing) > 0:
		return cmdenv.Usagef("missing %s: a bisection needs a repository with its ends and its build, or --binaries", strings.Join(missing, ", "))
	}
	return nil
}

func (f *bisectFlags) checkOutputs() error {
	switch {
	case f.asJSON && f.layout != "":
		return cmdenv.Usagef("--json cannot be used with --format")
	case !slices.Contains([]string{"", "text", "markdown", "json"}, f.layout):
		return cmdenv.Usagef("invalid --format %q: want text, markdown or json", f.layout)
	}
	f.asJSON = f.asJSON || f.layout == "json"
	return f.checkPlot()
}

// applyBisectDefaults sets the warm-up and the thread count that the user has not chosen.
func applyBisectDefaults(spec *experiment.Spec, threadsGiven bool) {
	w := &spec.Workloads[0]
	chosen := map[string]string{}
	for name, values := range w.Params {
		chosen[name] = values[0]
	}
	bound, params, err := w.Definition.Bind(chosen)
	if err != nil {
		return // planning reports it
	}
	if w.Params["warmup"] == nil && strings.HasPrefix(params["warmup"], "auto") {
		w.Params["warmup"] = []string{bisectWarmup}
	}
	// With a rate per thread, more threads would be another load.
	open := func(p load.Phase) bool { return !p.Warmup && p.Rate > 0 && p.Per != load.PerThread && bound.Pool == 0 }
	if !threadsGiven && slices.Equal(spec.Threads, experiment.Defaults().Threads) && slices.ContainsFunc(bound.Phases, open) {
		spec.Threads = []int{openLoopThreads}
	}
}
