package cmdenv

import "github.com/spf13/cobra"

// NotesFlag adds the --notes flag.
func (a *App) NotesFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&a.AllNotes, "notes", false, "print every workload, metric and warning, instead of the main ones")
}
