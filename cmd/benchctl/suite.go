package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/cmd/benchctl/internal/suites"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/internal/values/dimension"
)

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
	return !slices.Contains(resumeFlags, flag)
}

func (a *app) suiteCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "suite", Short: "List, show and run the built-in experiments, which end in a one-page report"}
	var asJSON bool
	list := &cobra.Command{
		Use:   "list",
		Short: "List the suites",
		Args:  cobra.NoArgs,
		RunE:  func(*cobra.Command, []string) error { return a.listSuites(asJSON) },
	}
	jsonFlag(list, &asJSON)
	var thorough bool
	show := &cobra.Command{
		Use:     "show SUITE[@VERSION]",
		Short:   "Print a suite's experiment file, which you can save and adapt",
		Example: "  benchctl suite show sizing",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			_, spec, err := findSuite(args[0], thorough)
			if err != nil {
				return err
			}
			fmt.Fprintf(a.stdout, "# suite %s, %s form, sha256 %s\n%s", spec.Suite.Ref, spec.Suite.Form, spec.Suite.SHA256, spec.Source)
			return nil
		},
	}
	show.Flags().BoolVar(&thorough, "thorough", false, "show the thorough form instead of the quick one")
	cmd.AddCommand(list, show, a.suiteRunCommand())
	return cmd
}

func (a *app) suiteRunCommand() *cobra.Command {
	f := &runFlags{}
	var thorough bool
	cmd := &cobra.Command{
		Use:   "run SUITE[@VERSION] [WORKLOAD | BASELINE CANDIDATE]",
		Short: "Run a suite and write its report",
		Long: `Run a suite, print its conclusion, and write its report.

A suite is a built-in experiment file. This command takes the same flags as run,
and a flag replaces the corresponding setting in the file. With -h after its
name, a suite shows its question, its parameters and an example.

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
	a.measureWith(cmd, f, func(args []string) (experiment.Spec, error) {
		return f.suiteSpec(a.resolveSuite(args[0], f), thorough, args[1:], cmd.Flags().Changed)
	})
	for name, zero := range map[string]string{"store": "[]", "nodes": "[]", "threads": "[]", "reads": "", "repeat": "0"} {
		cmd.Flags().Lookup(name).DefValue = zero // the suite has its own defaults
	}
	cmd.Flags().BoolVar(&thorough, "thorough", false, "run the suite's longer, thorough form instead of the quick one")
	return cmd
}

// suiteSpec returns the experiment of a suite with the flags and its arguments applied.
func (f *runFlags) suiteSpec(ref string, thorough bool, args []string, given func(flag string) bool) (experiment.Spec, error) {
	suite, spec, err := findSuite(ref, thorough)
	switch {
	case err != nil:
		return spec, err
	case given("store") && len(suite.Binaries) > 0:
		return spec, usagef("--store cannot be used with suite %s, which measures %s", suite.Name, spec.Stores[0])
	case given("endpoints") && !spec.Kind().Search && suite.Name != nextcommand.ComparisonSuite:
		return spec, usagef("--endpoints cannot be used with suite %s, which deploys its clusters", suite.Name)
	}
	err = suite.SetMix(&spec, f.params)
	if err != nil {
		return spec, err
	}
	binaries, err := suite.SetWorkload(&spec, args, f.catalog())
	if err != nil {
		return spec, err
	}
	spec, err = f.override(spec, true, given)
	if err != nil {
		return spec, err
	}
	err = suite.AddWarmUp(&spec)
	if err != nil {
		return spec, err
	}
	if err := suite.SetBinaries(&spec, binaries); err != nil {
		return spec, &usageError{err}
	}
	spec.Suite.Overridden = slices.DeleteFunc(runFlagNames(), func(name string) bool { return !given(name) || !changesMeasurement(name) })
	if suite.Name == nextcommand.ComparisonSuite {
		spec = f.adapt(spec, given)
	}
	return spec, nil
}

func findSuite(ref string, thorough bool) (suites.Suite, experiment.Spec, error) {
	suite, err := suites.Find(ref)
	if err != nil {
		return suite, experiment.Spec{}, &usageError{err}
	}
	form := suites.Quick
	if thorough {
		form = suites.Thorough
	}
	spec, err := suite.Spec(form)
	return suite, spec, err
}

// suiteArguments completes a suite's name, and then its binaries.
func suiteArguments(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return files()(cmd, args, begun)
	}
	return words(suites.Names()...)(cmd, args, begun)
}
