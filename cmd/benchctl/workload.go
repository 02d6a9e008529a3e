package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/commands/catalog"
	"github.com/benchctl/benchctl/internal/execution/libraryoption"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/workloads"
)

func (a *app) workloadCommand() *cobra.Command {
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
					return usagef("--json cannot be used with --format %s", format)
				}
				format = "json"
			}
			return a.listWorkloads(cmd.Context(), stores, &setup, format)
		},
	}
	list.Flags().StringSliceVar(&stores, "store", nil,
		"show whether the stores with these `NAMES` can run each workload, and which features are missing; the other flags choose the setup")
	list.Flags().StringVar(&format, "format", format, "output `FORMAT`: table, markdown or json")
	setup.register(list.Flags())
	jsonFlag(list, &listJSON)
	show := &cobra.Command{
		Use:     "show WORKLOAD[@VERSION] | FILE",
		Short:   "Show a workload's purpose, parameters and source",
		Example: "  benchctl workload show read-write",
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return a.showWorkload(cmd.Context(), args[0], showJSON) },
	}
	jsonFlag(show, &showJSON)
	check := &cobra.Command{
		Use:     "check FILE",
		Short:   "Validate a workload or experiment file",
		Example: "  benchctl workload check mine.yaml",
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return a.checkFile(cmd.Context(), args[0], checkJSON) },
	}
	jsonFlag(check, &checkJSON)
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
			_, err := a.json.Write(text)
			return err
		},
	}
	schema.Flags().BoolVar(&ofExperiments, "experiment", false, "print the schema of experiment files")
	cmd.AddCommand(list, show, a.workloadDiffCommand(), check, schema)
	return cmd
}

// checkFile validates a workload or experiment file and prints a summary of it.
func (a *app) checkFile(ctx context.Context, ref string, asJSON bool) error {
	spec, fromFile, err := catalog.Catalog{Archived: a.archivedWorkloads(ctx)}.Load(ref)
	if err != nil {
		return err
	}
	if !fromFile {
		d := spec.Workloads[0].Definition
		warnings, err := d.Check(nil)
		if report.Notes(a.stderr, "!", warnings); err != nil {
			return err
		}
		if asJSON {
			return report.WriteJSON(a.json, documentOf(d))
		}
		fmt.Fprintf(a.stdout, "%s is valid, sha256 %s\n", d.Ref(), d.SHA256())
		return nil
	}
	a.joinLibraries(ctx, spec)
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		return &usageError{err}
	}
	warnings, err := plan.CheckWorkloads()
	if report.Notes(a.stderr, "!", warnings); err != nil {
		return err
	}
	if asJSON {
		return report.WriteJSON(a.json, struct {
			Experiment string `json:"experiment"`
			Runs       int    `json:"runs"`
		}{plan.Name, len(plan.Runs)})
	}
	fmt.Fprintf(a.stdout, "experiment %s is valid, %s\n", plan.Name, format.Count(len(plan.Runs), "run"))
	return nil
}

// joinLibraries keeps a list of libraries from counting as a sweep. The adapters need not be installed.
func (a *app) joinLibraries(ctx context.Context, spec experiment.Spec) {
	for _, setup := range spec.Setups {
		for store, options := range setup.Options {
			values := options[libraryoption.Option]
			if len(values) < 2 {
				continue
			}
			plugins := a.describeAll(ctx, []string{storename.Driver(store)})
			if !slices.ContainsFunc(plugins, libraryoption.DeclaredBy) {
				options[libraryoption.Option] = []string{strings.Join(values, ",")}
			}
		}
	}
}

// workloadDocument is the JSON form of a workload definition.
type workloadDocument struct {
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

func documentOf(d *workload.Definition) workloadDocument {
	document := workloadDocument{
		Workload: d.Name, Version: d.Version, SHA256: d.SHA256(), Summary: d.Summary, Source: d.Source, Description: d.Description,
		Params: []paramDocument{}, Lacks: map[string][]string{},
	}
	for _, p := range d.Params {
		document.Params = append(document.Params, paramDocument{p.Name, string(p.Type), p.Default, p.Help})
	}
	return document
}

func (a *app) showWorkload(ctx context.Context, ref string, asJSON bool) error {
	found, err := a.findWorkloads(ctx, ref)
	if err != nil {
		return err
	}
	d := found[0]
	if asJSON {
		return report.WriteJSON(a.json, documentOf(d))
	}
	fmt.Fprintln(a.stdout, d.Ref()+phrase.If(d.Summary != "", ": "+d.Summary)+phrase.If(d.Source != "", "\nsource: "+d.Source))
	fmt.Fprintln(a.stdout, "sha256:", d.SHA256())
	if d.Description != "" {
		fmt.Fprintf(a.stdout, "\n%s\n", d.Description)
	}
	if len(d.Params) > 0 {
		t := report.Table{Columns: []report.Column{{Name: "parameter"}, {Name: "type"}, {Name: "default"}, {Name: "meaning"}}}
		for _, p := range d.Params {
			t.Rows = append(t.Rows, []string{p.Name, string(p.Type), p.Default, p.Help})
		}
		fmt.Fprintln(a.stdout)
		if err := t.Write(a.stdout); err != nil {
			return err
		}
	}
	fmt.Fprintf(a.stdout, "\n%s", d.Text())
	return nil
}
