package main

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/internal/values/workloaddiff"
)

func (a *app) workloadDiffCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "diff OLD NEW",
		Short: "List the fields in which two workloads differ",
		Long: `List the fields in which the loads of two workloads differ. OLD and NEW are
files, or WORKLOAD@VERSION of a shipped or archived workload. A dash means that
the field is not set.`,
		Example: "  benchctl workload diff kubernetes@1 kubernetes@2",
		Args:    cobra.ExactArgs(2),
		RunE:    func(cmd *cobra.Command, args []string) error { return a.diffWorkloads(cmd.Context(), args, asJSON) },
	}
	jsonFlag(cmd, &asJSON)
	return cmd
}

// diffDocument is the JSON form of the differences between two workloads.
type diffDocument struct {
	Old     workloadDocument      `json:"old"`
	New     workloadDocument      `json:"new"`
	Changes []workloaddiff.Change `json:"changes"`
}

func (a *app) diffWorkloads(ctx context.Context, refs []string, asJSON bool) error {
	found, err := a.findWorkloads(ctx, refs...)
	if err != nil {
		return err
	}
	before, after := found[0], found[1]
	changes := workloaddiff.Between(before, after)
	if asJSON {
		return report.WriteJSON(a.json, diffDocument{documentOf(before), documentOf(after), changes})
	}
	names := []string{before.Ref(), after.Ref()}
	if names[0] == names[1] {
		names = refs
	}
	if len(changes) == 0 {
		fmt.Fprintf(a.stdout, "%s and %s have the same load\n", names[0], names[1])
		return nil
	}
	t := report.Table{Columns: []report.Column{{Name: "field"}, {Name: names[0]}, {Name: names[1]}}}
	for _, c := range changes {
		t.Rows = append(t.Rows, []string{c.Field, cmp.Or(c.Old, "-"), cmp.Or(c.New, "-")})
	}
	return t.Write(a.stdout)
}
