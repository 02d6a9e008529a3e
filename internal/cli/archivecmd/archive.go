package archivecmd

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Archive returns the command `benchctl archive`, with its subcommands.
func Archive(a *cmdenv.App) *cobra.Command {
	cmd := &cobra.Command{Use: "archive", Short: "Inspect and maintain the archive"}
	cmd.AddCommand(infoCommand(a), verifyCommand(a), upgradeCommand(a), mergeCommand(a), backupCommand(a))
	cmd.AddCommand(pruneCommand(a), removeCommand(a), noteCommand(a))
	return cmd
}

func infoCommand(a *cmdenv.App) *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "info",
		Short: "Summarize the archive's contents",
		RunE: func(cmd *cobra.Command, _ []string) error {
			from, err := a.ReadArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			info, err := from.Info(cmd.Context())
			if err != nil {
				return err
			}
			if asJSON {
				return jsondoc.Write(a.JSON, info)
			}
			return printInfo(a, info)
		},
	}
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

func printInfo(a *cmdenv.App, info archive.Info) error {
	facts := tables.Table{Columns: []tables.Column{{Name: ""}, {Name: ""}}}
	add := func(name, text string) {
		facts.Rows = append(facts.Rows, []string{name, text})
	}
	add("file", info.Path)
	add("size", format.Size(info.Bytes))
	add("schema", fmt.Sprint(info.Schema))
	add("experiments", format.Integer(info.Experiments))
	for _, state := range []record.State{record.Complete, record.Failed, record.Interrupted, record.Running} {
		if n := info.Runs[state]; n > 0 {
			add("runs "+string(state), format.Integer(n))
		}
	}
	add("samples", format.Integer(info.Samples))
	if info.Pruned > 0 {
		add("samples dropped", "of "+format.Count(int(info.Pruned), "run"))
	}
	if !info.First.IsZero() {
		add("first run", format.LocalTime(info.First).Format(time.DateTime))
		add("last run", format.LocalTime(info.Last).Format(time.DateTime))
	}
	if err := facts.Write(a.Stdout); err != nil {
		return err
	}
	fmt.Fprintln(a.Stdout)
	sizes := tables.Table{Columns: []tables.Column{{Name: "table"}, {Name: "rows", Right: true}, {Name: "size", Right: true}}}
	for _, t := range info.Tables {
		sizes.Rows = append(sizes.Rows, []string{t.Name, format.Integer(t.Rows), format.Size(t.Bytes)})
	}
	return sizes.Write(a.Stdout)
}
