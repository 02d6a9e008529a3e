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
	"github.com/benchctl/benchctl/internal/dimension"
	"github.com/benchctl/benchctl/internal/launcher"
)

// These lists hold the flags of `run` that `suite run` accepts. The flags in
// suiteOverrides change what the suite measures, so the report mentions their use.
var (
	suiteOverrides = append([]string{"repeat", "budget", "nodes", "threads", "duration", "warmup", "timeout", "paired", "option", "env", "param", "require", "fault", "hardware"},
		dimension.KeysWhere(func(d *dimension.Dimension) bool { return !d.Location })...)
	suiteFlags = append([]string{"store", "accept", "fail-on-inconclusive", "seed", "label", "data-dir", "ready-timeout", "locked", "dry-run", "report", "serve", "json",
		"axis", "hosts", "endpoints", "allow", "storage-limit", "free-space", "connection-limit", "key-prefix"},
		dimension.KeysWhere(func(d *dimension.Dimension) bool { return d.Location })...)
)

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
		Long: `Run a suite, print its one-page report, and write the report as Markdown.

A suite is a built-in experiment. The suite choose-a-store ranks the installed
stores, or those in --store, in a table called the scorecard. The suite
etcd-release compares the etcd binaries BASELINE and CANDIDATE, and exits with
code 6 on a regression. Either can be "bundled", the server in the etcd plugin.
The suite capacity finds how much data, how many clients and how many Kubernetes
nodes a store can support.

The suite compare-stores says which of the stores in --store is fastest, and what
replication and more threads change. It chooses fair settings, repeats until its
headline is decided or --budget ends, and writes an HTML report. WORKLOAD
replaces its load of writes.

The suite sizing says which stores and cluster sizes meet --require at your
load, up to what multiple of that load, and how long a failover takes. WORKLOAD
is any workload with a rate, and defaults to cache-directory. It writes three
slides and a report. The exit code is 0 if some candidate meets the targets.

The expected duration is printed first. Continue an interrupted suite with the
--resume flag of run. See docs/guides/suites.md.`,
		Example: `  benchctl suite run compare-stores --store etcd,zookeeper
  benchctl suite run choose-a-store
  benchctl suite run choose-a-store --store etcd,zookeeper --thorough
  benchctl suite run etcd-release old/etcd new/etcd --report comment.md
  benchctl suite run capacity --store etcd,zookeeper --axis data
  benchctl suite run sizing --store etcd,zookeeper --param writes=500 --require 'p99<20ms'`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var specs []experiment.Spec
			for _, ref := range a.suiteVersions(args[0], f.nodeHosts()) {
				spec, err := f.suiteSpec(ref, thorough, args[1:], cmd.Flags().Changed)
				if err == nil {
					specs = append(specs, spec)
				} else if len(specs) == 0 { // the flags need not suit an earlier version
					return err
				}
			}
			return a.run(cmd.Context(), f, specs[0], specs[1:]...)
		},
	}
	run := &cobra.Command{}
	f.register(run)
	for _, name := range slices.Concat(suiteOverrides, suiteFlags) {
		cmd.Flags().AddFlag(run.Flags().Lookup(name))
	}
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
	case given("endpoints") && spec.Capacity == nil && spec.Sizing == nil:
		return spec, usagef("--endpoints cannot be used with suite %s, which deploys its clusters", suite.Name)
	}
	binaries, err := suite.SetWorkload(&spec, args)
	if err != nil {
		return spec, err
	}
	spec, err = f.override(spec, true, given)
	if err != nil {
		return spec, err
	}
	if err := suite.SetBinaries(&spec, binaries); err != nil {
		return spec, &usageError{err}
	}
	spec.Suite.Overridden = slices.DeleteFunc(slices.Clone(suiteOverrides), func(name string) bool { return !given(name) })
	return spec, nil
}

// suiteVersions returns the versions that a suite's name may mean, newest first.
func (a *app) suiteVersions(ref string, nodeHosts []string) (refs []string) {
	suite, err := suites.Find(a.runnableSuite(ref, nodeHosts))
	if err != nil || ref != suite.Name {
		return []string{ref}
	}
	for ; suite.Version > 0; suite.Version-- {
		refs = append(refs, suite.Ref())
	}
	return refs
}

// prepareNewest prepares an experiment. If it is a suite that a plugin cannot run, the first of
// the earlier versions that can run replaces it, with a warning.
func (x *execution) prepareNewest(ctx context.Context, spec experiment.Spec, earlier []experiment.Spec) (*runner.Job, error) {
	job, rejection := x.runner.Prepare(ctx, spec)
	if !launcher.IsRejection(rejection) {
		return job, rejection
	}
	quiet := x.runner
	quiet.Warn = nil
	quiet.Note = nil
	for _, older := range earlier {
		trial, err := quiet.Prepare(ctx, older)
		if err != nil {
			continue
		}
		trial.Close()
		x.runner.Warn(fmt.Sprintf("using %s instead of %s: %v", older.Suite.Ref, spec.Suite.Ref, rejection))
		return x.runner.Prepare(ctx, older)
	}
	return nil, rejection
}

// runnableSuite resolves a bare name to an earlier version if the newest needs disk faults that
// are unavailable, because a gate cannot skip a workload.
func (a *app) runnableSuite(ref string, nodeHosts []string) string {
	suite, err := suites.Find(ref)
	if err != nil || ref != suite.Name || suite.WithoutDiskFaults == 0 {
		return ref
	}
	if err = checkDiskFaults(nodeHosts); err == nil {
		return ref
	}
	newest := suite.Ref()
	suite.Version = suite.WithoutDiskFaults
	report.Notes(a.stderr, "!", []string{fmt.Sprintf("running %s, because %s needs disk faults: %v", suite.Ref(), newest, err)})
	return suite.Ref()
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
