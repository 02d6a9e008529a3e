package main

import (
	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
)

func (a *app) showCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:     "show RUN",
		Short:   "Show the details of a run, given its number or \"last\"",
		Example: "  benchctl show last",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			id, err := parseNumber(args[0])
			if err != nil {
				return usagef("invalid run %q: want a run number or \"last\"; `benchctl runs` lists the runs", args[0])
			}
			from, err := a.readArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			if id == newest {
				if id, _, err = from.Newest(cmd.Context()); err != nil {
					return err
				}
				if id == 0 {
					return a.explainNoRuns(cmd.Context(), from, &comparison.NoRuns{})
				}
			}
			account, err := from.Account(cmd.Context(), id)
			if err != nil {
				return err
			}
			if account.State == record.Interrupted && account.EndedAt.IsZero() {
				a.warnOfUnsummarized(id)
			}
			if asJSON {
				return a.writeJSON([]record.Account{account})
			}
			return report.Show(a.stdout, account)
		},
	}
	jsonFlag(cmd, &asJSON)
	return cmd
}
