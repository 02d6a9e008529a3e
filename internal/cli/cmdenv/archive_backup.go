package cmdenv

import "github.com/spf13/cobra"

// BackupWords completes the file, and then the selection.
func (a *App) BackupWords(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return Files("db")(cmd, args, begun)
	}
	return a.SelectWords(cmd, args[1:], begun)
}
