package runcmd

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/workloaddiff"
)

func workloadDiffCommand(a *cmdenv.App) *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "diff OLD NEW",
		Short: "List the fields in which two workloads differ",
		Long: `List the fields in which the loads of two workloads differ. OLD and NEW are
files, or WORKLOAD@VERSION of a shipped or archived workload. A dash means that
the field is not set.`,
		Example: "  benchctl workload diff kubernetes@1 kubernetes@2",
		Args:    cobra.ExactArgs(2),
		RunE:    func(cmd *cobra.Command, args []string) error { return diffWorkloads(cmd.Context(), a, args, asJSON) },
	}
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

// DiffDocument is the JSON form of the differences between two workloads.
type DiffDocument struct {
	Old     WorkloadDocument      `json:"old"`
	New     WorkloadDocument      `json:"new"`
	Changes []workloaddiff.Change `json:"changes"`
}

func diffWorkloads(ctx context.Context, a *cmdenv.App, refs []string, asJSON bool) error {
	found, err := findWorkloads(ctx, a, refs...)
	if err != nil {
		return err
	}
	before, after := found[0], found[1]
	changes := workloaddiff.Between(before, after)
	if asJSON {
		return jsondoc.Write(a.JSON, DiffDocument{documentOf(before), documentOf(after), changes})
	}
	names := []string{before.Ref(), after.Ref()}
	if names[0] == names[1] {
		names = refs
	}
	if len(changes) == 0 {
		fmt.Fprintf(a.Stdout, "%s and %s have the same load\n", names[0], names[1])
		return nil
	}
	t := tables.Table{Columns: []tables.Column{{Name: "field"}, {Name: names[0]}, {Name: names[1]}}}
	for _, c := range changes {
		t.Rows = append(t.Rows, []string{c.Field, cmp.Or(c.Old, "-"), cmp.Or(c.New, "-")})
	}
	return t.Write(a.Stdout)
}
