package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/cmd/benchctl/internal/suites"
	"github.com/benchctl/benchctl/core/disk"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/runner"
	"github.com/benchctl/benchctl/internal/commands/launcher"
	"github.com/benchctl/benchctl/internal/execution/libraryoption"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/hint"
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
		Use:   "show SUITE[@VERSION]",
		Short: "Print a suite's experiment file, which you can save and adapt",
		Args:  cobra.ExactArgs(1),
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
	a.measureWith(cmd, f, func(args []string) ([]experiment.Spec, error) {
		return a.suiteSpecs(f, thorough, args, cmd.Flags().Changed)
	})
	for name, zero := range map[string]string{"store": "[]", "nodes": "[]", "threads": "[]", "reads": "", "repeat": "0"} {
		cmd.Flags().Lookup(name).DefValue = zero // the suite has its own defaults
	}
	cmd.Flags().BoolVar(&thorough, "thorough", false, "run the suite's longer, thorough form instead of the quick one")
	return cmd
}

// suiteSpecs returns the experiments of the versions of a suite that suit the flags, the preferred one first.
func (a *app) suiteSpecs(f *runFlags, thorough bool, args []string, given func(flag string) bool) (specs []experiment.Spec, _ error) {
	refs := a.suiteVersions(args[0], f)
	var rejection error // by the preferred version
	for i, ref := range refs {
		spec, err := f.suiteSpec(ref, thorough, args[1:], given)
		switch {
		case err != nil && i == 0:
			rejection = err
		case err != nil:
		case !adapts(args[0]):
			specs = append(specs, spec)
		case ref == f.kept.suite && !adapts(ref): // it has run unadapted, unless it replaced a newer version
			specs = append(specs, spec, f.adapt(spec, given))
		default:
			specs = append(specs, f.adapt(spec, given))
		}
	}
	if rejection == nil {
		return specs, nil
	}
	if len(specs) == 0 || !fallsBack(specs[0]) {
		return nil, rejection
	}
	report.Notes(a.stderr, "!", []string{describeFallback(specs[0].Suite.Ref, refs[0], rejection)})
	return specs, nil
}

// fallsBack reports whether a spec is a suite whose earlier version replaces it if only that version
// can do what a command asks. These are the suites for the user's own workload and targets.
func fallsBack(spec experiment.Spec) bool {
	if spec.Suite == nil {
		return false
	}
	suite, err := suites.Find(spec.Suite.Ref)
	return err == nil && suite.TakesWorkload
}

func describeFallback(older, newest string, cause error) string {
	return fmt.Sprintf("using %s instead of %s: %v", older, newest, cause)
}

// adapts reports whether a suite, as the user named it, changes its defaults instead of rejecting a
// command. Version 1 of the comparison was released without that.
func adapts(ref string) bool {
	name, version, _ := strings.Cut(ref, "@")
	return name == nextcommand.ComparisonSuite && version != "1"
}

// adapt lets a suite change the settings that no flag has chosen.
func (f *runFlags) adapt(spec experiment.Spec, given func(flag string) bool) experiment.Spec {
	_, hasDuration := f.given["duration"]
	spec.DefaultNodes = !given("nodes")
	spec.Adaptable = &experiment.Adaptable{
		Pairing:  !given("paired"),
		Nodes:    !given("nodes"),
		Threads:  !given("threads"),
		Duration: !hasDuration,
		Repeat:   !given("repeat"),
		Budget:   !given("budget"),
	}
	return spec.Adapt()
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
	return spec, nil
}

// suiteVersions returns the versions that a suite's name may mean, in descending order. They begin with
// the one that the command last ran, or else with the newest.
func (a *app) suiteVersions(ref string, f *runFlags) (refs []string) {
	suite, err := suites.Find(ref)
	if err != nil || ref != suite.Name {
		return []string{ref}
	}
	kept, err := suites.Find(f.kept.suite)
	if err == nil {
		suite = kept
	}
	for suite = a.runnableSuite(suite, f.nodeHosts()); suite.Version > 0; suite.Version-- {
		refs = append(refs, suite.Ref())
	}
	return refs
}

// prepareNewest prepares an experiment. If it is a suite that a plugin cannot run, the first of
// the earlier versions that can run replaces it, with a warning. See also [fallsBack].
func (x *execution) prepareNewest(ctx context.Context, spec experiment.Spec, earlier []experiment.Spec) (*runner.Job, error) {
	job, rejection := x.runner.Prepare(ctx, spec)
	var cause error
	switch {
	case rejection == nil:
		cause = job.UnmeasuredTarget()
	case errors.Is(rejection, libraryoption.ErrUnusable): // no earlier version would help
	case launcher.IsRejection(rejection), fallsBack(spec) && errors.Is(rejection, runner.ErrRejected) && !asksForOverload(rejection):
		cause = rejection
	}
	if cause == nil {
		return job, rejection
	}
	i := slices.IndexFunc(earlier, func(older experiment.Spec) bool { return x.canRun(ctx, older) })
	if i < 0 {
		return job, rejection
	}
	if job != nil {
		job.Close()
	}
	if older := earlier[i].Suite.Ref; older != spec.Suite.Ref {
		x.runner.Warn(describeFallback(older, spec.Suite.Ref, cause))
	}
	return x.runner.Prepare(ctx, earlier[i])
}

// asksForOverload reports whether a rejection leaves the user a choice that an earlier version would take away.
func asksForOverload(err error) bool {
	return slices.ContainsFunc(hint.Of(err), func(h hint.Hint) bool { return h.Remedy == hint.AllowOverload })
}

// canRun reports whether an experiment can be executed with all its targets. It prints nothing.
func (x *execution) canRun(ctx context.Context, spec experiment.Spec) bool {
	quiet := x.runner
	quiet.Warn = nil
	quiet.Note = nil
	trial, err := quiet.Prepare(ctx, spec)
	if err != nil {
		return false
	}
	defer trial.Close()
	return trial.UnmeasuredTarget() == nil
}

// runnableSuite returns an earlier version if a suite needs disk faults that are unavailable, because
// a gate cannot skip a workload.
func (a *app) runnableSuite(suite suites.Suite, nodeHosts []string) suites.Suite {
	if suite.WithoutDiskFaults == 0 {
		return suite
	}
	err := checkDiskFaults(nodeHosts)
	if err == nil {
		return suite
	}
	older := suites.Suite{Name: suite.Name, Version: suite.WithoutDiskFaults}
	report.Notes(a.stderr, "!", []string{fmt.Sprintf("running %s, because %s needs disk faults: %v", older.Ref(), suite.Ref(), err)})
	return older
}

// checkDiskFaults returns why disk faults cannot be injected into nodes on the given hosts.
func checkDiskFaults(nodeHosts []string) error {
	if !(experiment.Run{NodeHosts: nodeHosts}).Here() {
		return errors.New("the nodes are on other hosts")
	}
	dir, err := os.MkdirTemp("", "benchctl-disk-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	server, err := disk.Start("", disk.Options{Folder: dir})
	if err != nil {
		return err
	}
	return server.Close()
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

// suiteDocument is the JSON form of a suite.
type suiteDocument struct {
	Suite     string   `json:"suite"`
	Version   int      `json:"version"`
	Summary   string   `json:"summary"`
	Arguments []string `json:"arguments,omitempty"`
}

func (a *app) listSuites(asJSON bool) error {
	var documents []suiteDocument
	t := report.Table{Columns: []report.Column{{Name: "suite"}, {Name: "arguments"}, {Name: "summary"}}}
	for _, name := range suites.Names() {
		suite, spec, err := findSuite(name, false)
		if err != nil {
			return err
		}
		t.Rows = append(t.Rows, []string{suite.Ref(), strings.Join(suite.Arguments(), " "), spec.Summary})
		documents = append(documents, suiteDocument{suite.Name, suite.Version, spec.Summary, suite.Arguments()})
	}
	if asJSON {
		return report.WriteJSON(a.json, documents)
	}
	return t.Write(a.stdout)
}

// suiteArguments completes a suite's name, and then its binaries.
func suiteArguments(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return files()(cmd, args, begun)
	}
	return words(suites.Names()...)(cmd, args, begun)
}
