package cmdenv

import "github.com/spf13/cobra"

// JSONFlag adds the standard --json flag.
func JSONFlag(cmd *cobra.Command, asJSON *bool) {
	cmd.Flags().BoolVar(asJSON, "json", false, "print JSON (see docs/reference/json.md)")
}

// AllFlag adds the flag that turns off the shortening of a list.
func AllFlag(cmd *cobra.Command, all *bool) {
	cmd.Flags().BoolVar(all, "all", false, "print the whole list on a terminal too, instead of the part that fits")
}

// NotesFlag adds the --notes flag.
func (a *App) NotesFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&a.AllNotes, "notes", false, "print every workload, metric and warning, instead of the main ones")
}
