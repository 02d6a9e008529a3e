package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/internal/values/calendar"
)

func (a *app) archiveCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "archive", Short: "Inspect and maintain the archive"}
	cmd.AddCommand(a.infoCommand(), a.verifyCommand(), a.upgradeCommand(), a.mergeCommand(), a.backupCommand())
	cmd.AddCommand(a.pruneCommand(), a.removeCommand(), a.noteCommand())
	return cmd
}

func (a *app) infoCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "info",
		Short: "Summarize the archive's contents",
		RunE: func(cmd *cobra.Command, _ []string) error {
			from, err := a.readArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			info, err := from.Info(cmd.Context())
			if err != nil {
				return err
			}
			if asJSON {
				return report.WriteJSON(a.json, info)
			}
			return a.printInfo(info)
		},
	}
	jsonFlag(cmd, &asJSON)
	return cmd
}

func (a *app) printInfo(info archive.Info) error {
	facts := report.Table{Columns: []report.Column{{Name: ""}, {Name: ""}}}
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
		add("first run", calendar.Local(info.First).Format(time.DateTime))
		add("last run", calendar.Local(info.Last).Format(time.DateTime))
	}
	if err := facts.Write(a.stdout); err != nil {
		return err
	}
	fmt.Fprintln(a.stdout)
	tables := report.Table{Columns: []report.Column{{Name: "table"}, {Name: "rows", Right: true}, {Name: "size", Right: true}}}
	for _, t := range info.Tables {
		tables.Rows = append(tables.Rows, []string{t.Name, format.Integer(t.Rows), format.Size(t.Bytes)})
	}
	return tables.Write(a.stdout)
}
