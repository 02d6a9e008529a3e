package runcmd

import (
	"context"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/workloads"
)

// listWorkloads lists the built-in workloads with their summaries or, if stores are given,
// with the features that each store does not support.
func listWorkloads(ctx context.Context, a *cmdenv.App, stores []string, setup *setupFlags, format string) error {
	if format != "table" && format != "markdown" && format != "json" {
		return cmdenv.Usagef("invalid --format %q: want table, markdown or json", format)
	}
	if err := setup.read(len(stores)); err != nil {
		return err
	}
	definitions, err := workloads.All()
	if err != nil {
		return err
	}
	t := tables.Table{Columns: []tables.Column{{Name: "workload"}}}
	var plugins []DescriptionDocument
	for _, store := range stores {
		plugin, err := setup.ask(ctx, pluginLauncher(a), store)
		if err != nil {
			return err
		}
		if plugin.Guarantees == nil {
			tables.WriteNotes(a.Stderr, "!", []string{"the requested setup is invalid, so the plugin's general capabilities are shown: " + plugin.Impossible})
			plugin.Guarantees = &driver.Guarantees{}
		}
		plugins = append(plugins, plugin)
		t.Columns = append(t.Columns, tables.Column{Name: store})
	}
	if len(stores) == 0 {
		t.Columns = append(t.Columns, tables.Column{Name: "summary"})
	}
	documents := []WorkloadDocument{}
	for _, d := range definitions {
		row := []string{d.Ref()}
		document := documentOf(d)
		if len(stores) == 0 {
			row = append(row, d.Summary)
		}
		load, _, err := d.Bind(nil)
		if err != nil {
			return err
		}
		for _, plugin := range plugins {
			missing := lacking(load, plugin)
			row = append(row, supportCell(missing))
			document.Lacks[plugin.Name] = missing
		}
		t.Rows = append(t.Rows, row)
		documents = append(documents, document)
	}
	if format == "json" {
		return jsondoc.Write(a.JSON, documents)
	}
	if format == "markdown" {
		return t.WriteMarkdown(a.Stdout)
	}
	t.Rows = commonFirst(t.Rows)
	return t.Write(a.Stdout)
}

// commonWorkloads are those that most users want.
var commonWorkloads = []string{
	"create-set-delete",
	"put-then-get",
	"read-write",
	"latency-at-rate",
	"find-max-rate",
	"leader-kill",
	"watch-fanout",
	"kubernetes",
}

// commonFirst moves the rows of the common workloads to the top, above an empty row.
func commonFirst(rows [][]string) (sorted [][]string) {
	for _, name := range commonWorkloads {
		i := slices.IndexFunc(rows, func(row []string) bool { return strings.HasPrefix(row[0], name+"@") })
		sorted = append(sorted, rows[i])
		rows = slices.Delete(rows, i, i+1)
	}
	sorted = append(sorted, make([]string, len(rows[0])))
	return append(sorted, rows...)
}

// lacking lists the operations and faults of a workload that a setup does not support.
func lacking(l *load.Load, plugin DescriptionDocument) []string {
	missing := []string{}
	for _, lack := range experiment.Lacking(l, plugin.Description, *plugin.Guarantees) {
		missing = append(missing, lack.What)
	}
	return append(missing, executor.LackingFaults(l, plugin.Description)...)
}

func supportCell(missing []string) string {
	if len(missing) == 0 {
		return "runs"
	}
	return "no " + strings.Join(missing, ", ")
}
