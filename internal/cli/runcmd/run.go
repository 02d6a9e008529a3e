package runcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// WorkloadOf returns the workload argument, or the default workload.
func WorkloadOf(args []string) string {
	if len(args) == 0 {
		return nextcommand.DefaultWorkload
	}
	return args[0]
}

// WorkloadFlag is another way to write the argument WORKLOAD.
const WorkloadFlag = "workload"

// Run returns the command `benchctl run`.
func Run(a *cmdenv.App) *cobra.Command {
	f := &runFlags{}
	cmd := &cobra.Command{
		Use:   "run [WORKLOAD[@VERSION] | FILE] [STORE...]",
		Short: "Run a workload or an experiment and archive every operation",
		Long: `Run a workload against one or more stores and archive every operation.

Without arguments, this runs the workload create-set-delete on the bundled store
raftembed, with one node and with three. Several flags take comma-separated
lists. benchctl runs every combination of stores, nodes, threads and parameters
--repeat times, in shuffled order. STORE is short for --store STORE, unless a
workload or a file has that name.

Without --repeat, a comparison of stores, versions or options repeats on three
nodes until its headline is decided, for ten minutes or as long as the first
verdict needs. Ctrl-C keeps the results so far. --repeat 1 is a quick look.
Some workloads add up to two runs to show a trend (see Sweeps in
docs/reference/workloads.md).

FILE is a workload file or an experiment file (see docs/reference/experiments.md).
A flag such as --threads replaces the corresponding list in the file.

--resume continues an experiment that was interrupted or has failed runs. With
--repeat, it first extends the experiment to that many repeats in total. A lower
number ends an unfinished extension early.`,
		Example: `  benchctl run
  benchctl run lock etcd zookeeper
  benchctl run --nodes 1,3,5 --threads 1,10,50 --repeat 6
  benchctl run read-write --param reads=0,50,100 --duration 10s
  benchctl run read-write --nodes 3 --fault kill:leader@5s+3s --duration 20s
  benchctl run ./mine.yaml --option raftembed.placement=processes --dry-run
  benchctl run --resume 7
  benchctl run --resume 7 --repeat 6`,
		Args: cobra.MaximumNArgs(1),
	}
	measureWith(a, cmd, f, func(args []string) (experiment.Spec, error) {
		return f.spec(WorkloadOf(args), cmd.Flags().Changed)
	})
	return cmd
}

// measureWith gives a command the flags and the action of `run`. Such commands differ only in where
// their experiment comes from.
func measureWith(a *cmdenv.App, cmd *cobra.Command, f *runFlags, source cmdenv.SpecSource) {
	f.register(cmd)
	registerKube(a, cmd.Flags())
	a.NotesFlag(cmd)
	a.SpecSources[cmd] = func(args []string) (experiment.Spec, error) {
		if err := checkWorkloadFlag(cmd, args); err != nil {
			return experiment.Spec{}, err
		}
		f.archived = archivedWorkloads(cmd.Context(), a)
		return source(args)
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		given := cmd.Flags().Changed
		if err := f.checkPlot(); err != nil {
			return err
		}
		if given("resume") {
			if err := CheckResumeFlags(cmd.Flags(), args); err != nil {
				return err
			}
			return resume(cmd.Context(), a, f, given("repeat"))
		}
		for _, name := range []string{"trust-plan", "allow-changed-plugin"} {
			if given(name) {
				return cmdenv.Usagef("--%s needs --resume EXPERIMENT", name)
			}
		}
		f.kept = readKeptVersions(cmd.Context(), a)
		spec, err := a.SpecSources[cmd](args)
		if err != nil {
			return fmt.Errorf("%w%s", err, storeMeant(a, cmd, args))
		}
		if note := f.kept.describe(spec, args); note != "" {
			fmt.Fprintln(a.Stderr, note)
		}
		noteOrigins(a, f.archived, spec.Workloads)
		return run(cmd.Context(), a, f, spec)
	}
}

// checkPlot checks --preset and --plot before the runs start.
func (f *runFlags) checkPlot() error {
	if f.preset != "" && f.plot == "" {
		return cmdenv.Usagef("--preset needs --plot FILE")
	}
	if _, err := present.WithPreset(chart.Slide, f.preset); err != nil || f.plot == "" {
		return err
	}
	if err := cmdenv.CheckOutput("--plot", f.plot); err != nil {
		return err
	}
	if _, err := chart.ParseFormat(f.plot); err != nil {
		return &cmdenv.UsageError{Err: err}
	}
	return cmdenv.CheckWritable("--plot", f.plot)
}
