package runcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/app/catalog"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

// Workload returns the command `benchctl workload`, with its subcommands.
func Workload(a *cmdenv.App) *cobra.Command {
	cmd := &cobra.Command{Use: "workload", Short: "List, show, compare and validate workloads"}
	var stores []string
	var setup setupFlags
	var listJSON, showJSON, checkJSON bool
	format := "table"
	list := &cobra.Command{
		Use:     "list",
		Short:   "List the built-in workloads and, with --store, the stores that support them",
		Example: "  benchctl workload list --store etcd",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if listJSON {
				if cmd.Flags().Changed("format") {
					return cmdenv.Usagef("--json cannot be used with --format %s", format)
				}
				format = "json"
			}
			return listWorkloads(cmd.Context(), a, stores, &setup, format)
		},
	}
	list.Flags().StringSliceVar(&stores, "store", nil,
		"show whether the stores with these `NAMES` can run each workload, and which features are missing; the other flags choose the setup")
	list.Flags().StringVar(&format, "format", format, "output `FORMAT`: table, markdown or json")
	setup.register(list.Flags())
	cmdenv.JSONFlag(list, &listJSON)
	show := &cobra.Command{
		Use:     "show WORKLOAD[@VERSION] | FILE",
		Short:   "Show a workload's purpose, parameters and source",
		Example: "  benchctl workload show read-write",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return showWorkload(cmd.Context(), a, args[0], showJSON)
		},
	}
	cmdenv.JSONFlag(show, &showJSON)
	check := &cobra.Command{
		Use:     "check FILE",
		Short:   "Validate a workload or experiment file",
		Example: "  benchctl workload check mine.yaml",
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return checkFile(cmd.Context(), a, args[0], checkJSON) },
	}
	cmdenv.JSONFlag(check, &checkJSON)
	var ofExperiments bool
	schema := &cobra.Command{
		Use:   "schema",
		Short: "Print the JSON Schema of workload or experiment files, for editors",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			text := workloads.Schema()
			if ofExperiments {
				text = experiment.Schema()
			}
			_, err := a.JSON.Write(text)
			return err
		},
	}
	schema.Flags().BoolVar(&ofExperiments, "experiment", false, "print the schema of experiment files")
	cmd.AddCommand(list, show, workloadDiffCommand(a), check, schema)
	return cmd
}

// checkFile validates a workload or experiment file and prints a summary of it.
func checkFile(ctx context.Context, a *cmdenv.App, ref string, asJSON bool) error {
	spec, fromFile, err := catalog.Catalog{Archived: archivedWorkloads(ctx, a)}.Load(ref)
	if err != nil {
		return err
	}
	if !fromFile {
		d := spec.Workloads[0].Definition
		warnings, err := d.Check(nil)
		tables.WriteNotes(a.Stderr, "!", warnings)
		if err != nil {
			return err
		}
		if asJSON {
			return jsondoc.Write(a.JSON, documentOf(d))
		}
		fmt.Fprintf(a.Stdout, "%s is valid, sha256 %s\n", d.Ref(), d.SHA256())
		return nil
	}
	joinLibraries(ctx, a, spec)
	plan, err := experiment.NewPlan(spec.Adapt())
	if err != nil {
		return &cmdenv.UsageError{Err: err}
	}
	warnings, err := plan.CheckWorkloads()
	tables.WriteNotes(a.Stderr, "!", warnings)
	if err != nil {
		return err
	}
	if asJSON {
		return jsondoc.Write(a.JSON, struct {
			Experiment string `json:"experiment"`
			Runs       int    `json:"runs"`
		}{plan.Name, len(plan.Runs)})
	}
	fmt.Fprintf(a.Stdout, "experiment %s is valid, %s\n", plan.Name, format.Count(len(plan.Runs), "run"))
	return nil
}

// joinLibraries keeps a list of libraries from counting as a sweep. The adapters need not be installed.
func joinLibraries(ctx context.Context, a *cmdenv.App, spec experiment.Spec) {
	for _, setup := range spec.Setups {
		for store, options := range setup.Options {
			values := options[experiment.LibraryOption]
			if len(values) < 2 {
				continue
			}
			plugins := DescribePlugins(ctx, a, []string{storename.Driver(store)})
			if !slices.ContainsFunc(plugins, experiment.LibraryOptionOf) {
				options[experiment.LibraryOption] = []string{strings.Join(values, ",")}
			}
		}
	}
}

// WorkloadDocument is the JSON form of a workload definition.
type WorkloadDocument struct {
	Workload    string              `json:"workload"`
	Version     int                 `json:"version"`
	SHA256      string              `json:"sha256"`
	Summary     string              `json:"summary"`
	Source      string              `json:"source"`
	Description string              `json:"description,omitempty"`
	Params      []paramDocument     `json:"params"`
	Lacks       map[string][]string `json:"lacks,omitempty"` // unsupported operations and faults, by store
}

type paramDocument struct {
	Name    string `json:"name"`
	Type    string `json:"type"`
	Default string `json:"default"`
	Help    string `json:"help"`
}

func documentOf(d *workload.Definition) WorkloadDocument {
	document := WorkloadDocument{
		Workload: d.Name, Version: d.Version, SHA256: d.SHA256(), Summary: d.Summary, Source: d.Source, Description: d.Description,
		Params: []paramDocument{}, Lacks: map[string][]string{},
	}
	for _, p := range d.Params {
		document.Params = append(document.Params, paramDocument{p.Name, string(p.Type), p.Default, p.Help})
	}
	return document
}

func showWorkload(ctx context.Context, a *cmdenv.App, ref string, asJSON bool) error {
	found, err := findWorkloads(ctx, a, ref)
	if err != nil {
		return err
	}
	d := found[0]
	if asJSON {
		return jsondoc.Write(a.JSON, documentOf(d))
	}
	fmt.Fprintln(a.Stdout, d.Ref()+format.If(d.Summary != "", ": "+d.Summary)+format.If(d.Source != "", "\nsource: "+d.Source))
	fmt.Fprintln(a.Stdout, "sha256:", d.SHA256())
	if d.Description != "" {
		fmt.Fprintf(a.Stdout, "\n%s\n", d.Description)
	}
	if len(d.Params) > 0 {
		t := tables.Table{Columns: []tables.Column{{Name: "parameter"}, {Name: "type"}, {Name: "default"}, {Name: "meaning"}}}
		for _, p := range d.Params {
			t.Rows = append(t.Rows, []string{p.Name, string(p.Type), p.Default, p.Help})
		}
		fmt.Fprintln(a.Stdout)
		if err := t.Write(a.Stdout); err != nil {
			return err
		}
	}
	fmt.Fprintf(a.Stdout, "\n%s", d.Text())
	return nil
}
