package runcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/app/suites"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// FindSuite returns a shipped suite, and the spec of its quick or its thorough form.
func FindSuite(ref string, thorough bool) (suites.Suite, experiment.Spec, error) {
	suite, err := suites.Find(ref)
	if err != nil {
		return suite, experiment.Spec{}, &cmdenv.UsageError{Err: err}
	}
	form := suites.Quick
	if thorough {
		form = suites.Thorough
	}
	spec, err := suite.Spec(form)
	return suite, spec, err
}

// A FlagHeading names some flags, which are separated by spaces.
type FlagHeading struct{ Title, Flags string }

// RunFlagHeadings groups the flags of `run` for the help.
var RunFlagHeadings = []FlagHeading{
	{dimension.ClusterHeading, "store nodes" + dimensionsUnder(dimension.ClusterHeading) +
		"fair option env endpoints key-prefix allow free-space storage-limit connection-limit"},
	{"Workload", "workload threads param duration rate warmup timeout verify seed"},
	{"Repeats and statistics", "repeat until-decided raise axis budget paired require accept fail-on-inconclusive"},
	{dimension.HardwareHeading, "hardware" + dimensionsUnder(dimension.HardwareHeading) + "fault"},
	{"Deployment", "data-dir keep-data reuse-clusters ready-timeout locked server-metrics"},
	{"Profiling", "profile"},
	{dimension.HostsHeading, "hosts" + dimensionsUnder(dimension.HostsHeading) + "kube-context kube-namespace kube-image kube-patch kube-patience"},
	{"Resuming", "resume trust-plan allow-changed-plugin"},
	{"Output", "dry-run label report plot preset serve json notes"},
}

func runFlagNames() (names []string) {
	for _, heading := range RunFlagHeadings {
		names = append(names, strings.Fields(heading.Flags)...)
	}
	return names
}

// changesMeasurement reports whether a flag changes what a suite measures, which its report must
// mention. A new flag does so until it is listed here, or is allowed with --resume.
func changesMeasurement(flag string) bool {
	switch flag {
	case "repeat":
		return true
	case "store", "axis", "accept", "fail-on-inconclusive", "seed", "label", "data-dir", "keep-data", "ready-timeout", "hosts", "endpoints", "key-prefix":
		return false
	}
	if d := dimension.Find(flag); d != nil {
		return !d.Location
	}
	return !slices.Contains(ResumeFlags, flag)
}

// Suite returns the command `benchctl suite`, with its subcommands.
func Suite(a *cmdenv.App) *cobra.Command {
	cmd := &cobra.Command{Use: "suite", Short: "List, show and run the built-in experiments, which end in a one-page report"}
	var asJSON bool
	list := &cobra.Command{
		Use:   "list",
		Short: "List the suites",
		Args:  cobra.NoArgs,
		RunE:  func(*cobra.Command, []string) error { return listSuites(a, asJSON) },
	}
	cmdenv.JSONFlag(list, &asJSON)
	var thorough bool
	show := &cobra.Command{
		Use:     "show SUITE[@VERSION]",
		Short:   "Print a suite's experiment file, which you can save and adapt",
		Example: "  benchctl suite show sizing",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			_, spec, err := FindSuite(args[0], thorough)
			if err != nil {
				return err
			}
			fmt.Fprintf(a.Stdout, "# suite %s, %s form, sha256 %s\n%s", spec.Suite.Ref, spec.Suite.Form, spec.Suite.SHA256, spec.Source)
			return nil
		},
	}
	show.Flags().BoolVar(&thorough, "thorough", false, "show the thorough form instead of the quick one")
	cmd.AddCommand(list, show, suiteRunCommand(a))
	return cmd
}

func suiteRunCommand(a *cmdenv.App) *cobra.Command {
	f := &runFlags{}
	var thorough bool
	cmd := &cobra.Command{
		Use:   "run SUITE[@VERSION] [WORKLOAD | BASELINE CANDIDATE]",
		Short: "Run a suite and write its report",
		Long: `Run a suite, print its conclusion, and write its report.

A suite is a built-in experiment file, and takes the same flags as run. With -h
after its name, a suite shows its question, its parameters and an example.

WORKLOAD replaces the workload of compare-stores or sizing. BASELINE and CANDIDATE
are the binaries that etcd-release compares. Either can be "bundled", the server
in the etcd plugin. The exit code is 6 if etcd-release finds a regression, or if
sizing finds no candidate that meets the targets. See docs/guides/compare.md
and docs/guides/sizing.md.`,
		Example: `  benchctl suite run compare-stores --store etcd,zookeeper
  benchctl suite run choose-a-store
  benchctl suite run choose-a-store --store etcd,zookeeper --thorough
  benchctl suite run etcd-release old/etcd new/etcd --report comment.md
  benchctl suite run capacity --store etcd,zookeeper --axis data
  benchctl suite run sizing --store etcd,zookeeper --param writes=500 --require 'p99<20ms'`,
		Args: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("resume") {
				return nil
			}
			return cobra.MinimumNArgs(1)(cmd, args)
		},
	}
	measureWith(a, cmd, f, func(args []string) (experiment.Spec, error) {
		return f.suiteSpec(resolveSuite(a, args[0], f), thorough, args[1:], cmd.Flags().Changed)
	})
	for name, zero := range map[string]string{"store": "[]", "nodes": "[]", "threads": "[]", "reads": ""} {
		cmd.Flags().Lookup(name).DefValue = zero // the suite has its own defaults
	}
	cmd.Flags().BoolVar(&thorough, "thorough", false, "run the suite's longer, thorough form instead of the quick one")
	return cmd
}

// suiteSpec returns the experiment of a suite with the flags and its arguments applied.
func (f *runFlags) suiteSpec(ref string, thorough bool, args []string, given func(flag string) bool) (experiment.Spec, error) {
	suite, spec, err := FindSuite(ref, thorough)
	switch {
	case err != nil:
		return spec, err
	case given("store") && len(suite.Binaries) > 0:
		return spec, cmdenv.Usagef("--store cannot be used with suite %s, which measures %s", suite.Name, spec.Stores[0])
	case given("endpoints") && !spec.Kind().Search && !spec.Adapts():
		return spec, cmdenv.Usagef("--endpoints cannot be used with suite %s, which deploys its clusters", suite.Name)
	}
	err = suite.SetMix(&spec, f.params)
	if err != nil {
		return spec, err
	}
	binaries, err := suite.SetWorkload(&spec, args, f.catalog())
	if err != nil {
		return spec, err
	}
	spec, err = f.override(spec, given)
	if err != nil {
		return spec, err
	}
	err = suite.AddWarmUp(&spec)
	if err != nil {
		return spec, err
	}
	if err := suite.SetBinaries(&spec, binaries); err != nil {
		return spec, &cmdenv.UsageError{Err: err}
	}
	spec.Suite.Overridden = overriddenFlags(given)
	return spec, nil
}

// overriddenFlags returns the given flags that change what a suite measures.
func overriddenFlags(given func(flag string) bool) []string {
	return moreslices.Filter(runFlagNames(), func(name string) bool { return given(name) && changesMeasurement(name) })
}
