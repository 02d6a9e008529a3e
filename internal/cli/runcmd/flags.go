package runcmd

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/app/catalog"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// runFlags holds the flags of `run` and `suite run`.
type runFlags struct {
	stores       []string
	nodes        []int
	threads      []int
	hosts        []string
	params       []string
	faults       []string
	accept       []string
	given        map[string]param // parsed from --param, --duration, --rate, --warmup and --fault
	options      []string
	labels       []string
	env          []string
	endpoints    []string
	keyPrefix    string
	allow        []string
	storageLimit string
	freeSpace    string
	connections  int
	repeat       int
	untilDecided string
	budget       time.Duration
	strict       bool // --fail-on-inconclusive
	paired       bool
	fair         bool
	raise        string
	axes         []string
	require      []string
	metrics      bool
	profile      []string
	seed         uint64
	duration     time.Duration
	rate         string
	warmup       string
	timeout      time.Duration
	ready        time.Duration
	verify       string
	dimensions   dimensionFlags
	hardware     []string
	dataDir      string
	keepData     bool
	reuse        bool
	resume       int64
	allowChanged bool
	trustPlan    bool
	locked       bool
	dryRun       bool
	plot         string
	preset       string
	report       string
	serve        string
	asJSON       bool
	kept         keptVersions // read from the archive
	archived     *catalog.Archived
	command      string // is archived in place of the command line, unless it is empty
}

// register adds the flags to a command, except those named in `except`.
func (f *runFlags) register(cmd *cobra.Command, except ...string) {
	defaults := experiment.Defaults()
	setup := defaults.Setups[0]
	flags := pflag.NewFlagSet(cmd.Name(), pflag.ContinueOnError)
	flags.StringSliceVar(&f.stores, "store", []string{"raftembed"}, "`NAMES` of the stores to benchmark")
	flags.String(WorkloadFlag, "", "the same as the argument `WORKLOAD`")
	flags.IntSliceVar(&f.nodes, "nodes", setup.Nodes, "cluster `SIZES` to deploy for each store; the default adapts to the sizes that the stores support")
	flags.IntSliceVar(&f.threads, "threads", defaults.Threads, "thread `COUNTS`")
	flags.StringSliceVar(&f.hosts, "hosts", []string{experiment.Local},
		"run a load generator on each of these `HOSTS` and divide the threads among them; local is this machine")
	flags.StringArrayVar(&f.params, "param", nil, "set a workload parameter, as `KEY=VALUE,...`; each value gets its own runs (repeatable)")
	flags.StringArrayVar(&f.faults, "fault", nil,
		"inject a fault in each measured phase, as `ACTION:TARGET@TIME`, "+
			"such as kill:leader@5s, which restarts the leader immediately, or pause:any@5s+2s, which lasts 2 s (repeatable; see docs/reference/workloads.md)")
	flags.IntVar(&f.repeat, "repeat", 0,
		"run each combination `N` times; most verdicts need at least 4, and those between separate commands often 5 or more "+
			"(default: a comparison repeats until its headline is decided, and anything else runs once)")
	flags.StringVar(&f.untilDecided, "until-decided", "",
		"repeat until each pair of stores or setups is shown to differ or to be equivalent within `MARGIN`, such as 5%; --repeat is then the maximum")
	flags.StringSliceVar(&f.profile, "profile", nil,
		"capture these `KINDS` of profile from the servers in each measured phase: cpu, heap, mutex, block (see docs/reference/metrics.md)")
	flags.BoolVar(&f.paired, "paired", false,
		"deploy the compared stores or setups together and measure them in short alternating slices, "+
			"which cancels most of the machine's noise; a comparison without --repeat does so if it can (see docs/guides/trust.md)")
	flags.BoolVar(&f.fair, "fair", defaults.Fair,
		"with several stores, choose the read mode and the options that make them like for like, unless you set those; "+
			"turn off with --fair=false (see docs/reference/experiments.md)")
	cmdenv.RequireFlag(flags, &f.require)
	flags.StringVar(&f.raise, "raise", "", "run the values of the parameter `KEY` in ascending order until one misses a target (see docs/guides/sizing.md)")
	flags.StringSliceVar(&f.axes, "axis", nil, "in the suite capacity, search only for the limits of these `AXES`: data, keys, clients or kubernetes")
	cmdenv.AcceptFlag(flags, &f.accept)
	flags.DurationVar(&f.budget, "budget", 0,
		"stop a comparison or a gate after `DURATION` if it is still undecided, and a capacity search after that time for each store "+
			"(default for a comparison: 10m, or what its first verdict needs)")
	cmdenv.InconclusiveFlag(flags, &f.strict)
	flags.Uint64Var(&f.seed, "seed", 0, "use `N` as the random seed for the order of runs and for the operations (default: the workload's seed)")
	flags.StringArrayVar(&f.options, "option", nil, "set a driver option, as `STORE.KEY=VALUE,...`; each value gets its own runs (repeatable)")
	flags.StringSliceVar(&f.endpoints, "endpoints", nil,
		"use the existing cluster at these `URLS` instead of deploying one; with several stores, write STORE=URL,... for each one that is running; "+
			"STORE/NAME=URL,... names one of several clusters of a store")
	registerKeyPrefix(flags, &f.keyPrefix)
	registerAllow(flags, &f.allow)
	flags.StringVar(&f.storageLimit, "storage-limit", "",
		"state a limit that an existing cluster does not publish, as `NAME=SIZE` pairs such as quota-backend-bytes=2GiB "+
			"(see docs/guides/own-cluster.md); a SIZE without a name can only make benchctl write less")
	flags.StringVar(&f.freeSpace, "free-space", "", "write at most half of `SIZE` to an existing cluster; this never raises the budget (see --storage-limit)")
	flags.IntVar(&f.connections, "connection-limit", 0,
		"state that each server of an existing cluster accepts `N` connections, if it does not publish its limit "+
			"(default: the store's default limit)")
	f.dimensions = registerDimensions(flags)
	flags.StringSliceVar(&f.hardware, "hardware", nil,
		"set --disk and --distance together, from the presets with these `NAMES`: local, cloud, slow-cloud, three-zones (see docs/guides/hardware.md)")
	registerEnv(flags, &f.env)
	flags.StringArrayVar(&f.labels, "label", nil, "label the runs with `KEY=VALUE` (repeatable)")
	flags.DurationVar(&f.duration, "duration", 0, "short for --param duration=`DURATION`")
	flags.StringVar(&f.rate, "rate", "", "short for --param rate=`RATES`, the operations per second in workloads such as latency-at-rate and lock")
	flags.StringVar(&f.warmup, "warmup", "",
		"short for --param warmup=`DURATION`; auto warms up until performance is steady, "+
			"and auto:10s-5m sets bounds for that; without this flag, a JVM's cluster is first warmed up at full speed")
	flags.DurationVar(&f.timeout, "timeout", defaults.Timeout, "count an operation as failed after `DURATION`")
	flags.DurationVar(&f.ready, "ready-timeout", defaults.ReadyTimeout, "fail the run if a node is not ready after `DURATION`")
	flags.StringVar(&f.verify, "verify", string(defaults.Verify),
		"verify acknowledged operations at this `LEVEL`: none, read-back (check each key's final value) or linearizable "+
			"(also check the history of operations)")
	flags.StringVar(&f.dataDir, "data-dir", "", "keep the nodes' data in `DIR` during a run (default $TMPDIR, else /tmp, or /var/tmp if /tmp is in memory)")
	flags.BoolVar(&f.keepData, "keep-data", false, "do not delete the nodes' data and logs after a run")
	flags.BoolVar(&f.reuse, "reuse-clusters", false,
		"deploy each store once for all runs with the same deployment settings instead of once per run; idle clusters still use some resources")
	flags.Var((*experimentNumber)(&f.resume), "resume", "execute the missing runs of `EXPERIMENT` (a number or \"last\")")
	flags.BoolVar(&f.trustPlan, "trust-plan", false,
		"when resuming or rerunning, use the files, programs and endpoints that the archived experiment names, "+
			"although it last ran on another machine or before the last reboot")
	flags.BoolVar(&f.allowChanged, "allow-changed-plugin", false, "resume even though a plugin's binary has changed; the new runs get a warning")
	flags.BoolVar(&f.locked, "locked", false, "allow only the plugins recorded in "+launch.LockFile+" in the current directory (see plugin lock)")
	flags.BoolVar(&f.dryRun, "dry-run", false, "print the plan and its estimated duration, and run nothing; with -v, list every run")
	flags.StringVar(&f.plot, "plot", "",
		"write the workload's chart to `FILE` (.svg, .png or .pdf), or a line chart if a setting has a range of values")
	present.PresetFlag(flags, &f.preset)
	flags.BoolVar(&f.metrics, "server-metrics", true,
		"archive the metrics that the servers publish (see docs/reference/metrics.md); turn off with --server-metrics=false. "+
			"Unless you pass this flag, the suite sizing reads them only between phases, and compare-stores not at all")
	flags.StringVar(&f.report, "report", "",
		"write the Markdown report of a suite, scorecard or gate to `FILE` "+
			"(default: named after the archive and the experiment, such as benchctl-etcd-release.md); "+
			"for compare-stores or a comparison without --repeat, the directory of its HTML report")
	flags.StringVar(&f.serve, "serve", "",
		"show the runs live in the web UI, as benchctl serve does, at `ADDRESS` (without a value: "+present.DefaultAddress+")")
	flags.Lookup("serve").NoOptDefVal = present.DefaultAddress
	flags.BoolVar(&f.asJSON, "json", false, "print the result as JSON (see docs/reference/json.md)")
	flags.VisitAll(func(flag *pflag.Flag) {
		if !slices.Contains(except, flag.Name) {
			cmd.Flags().AddFlag(flag)
		}
	})
}

// experimentNumber is a flag value: an experiment's number or "last".
type experimentNumber int64

func (n *experimentNumber) Set(text string) error {
	id, err := cmdenv.ParseNumber(text)
	if err != nil {
		return errors.New("want an experiment number or \"last\": `benchctl experiments` lists them")
	}
	*n = experimentNumber(id)
	return nil
}

func (n *experimentNumber) String() string {
	if *n == 0 {
		return ""
	}
	return strconv.FormatInt(int64(*n), 10)
}

func (*experimentNumber) Type() string { return "EXPERIMENT" }
