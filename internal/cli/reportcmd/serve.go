package reportcmd

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
)

// Serve returns the command `benchctl serve`.
func Serve(a *cmdenv.App) *cobra.Command {
	listen := present.DefaultAddress
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Serve a web UI for the archive and for runs in progress",
		Long: `Serve a read-only web UI with the archive's runs, comparisons, charts and SQL
queries, and a live view of runs in progress, whichever process executes them.
If there is no archive yet, it waits for the first run.

By default only this machine can connect. If --listen names an address that other
machines can reach, they need the access token in the printed URL.`,
		Example: `  benchctl serve
  benchctl serve --listen 0.0.0.0:7070`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			defer cmdenv.CollectRarely()()
			from, err := a.ReadArchive(cmd.Context())
			switch {
			case errors.Is(err, archive.ErrMissing):
				fmt.Fprintf(a.Stderr, "there is no archive at %s yet: waiting for the first run\n", a.ArchivePath)
			case err != nil:
				return err
			default:
				defer from.Close()
			}
			shown, err := present.StartWebUI(cmd.Context(), a, from, listen, false)
			if err != nil {
				return err
			}
			fmt.Fprintf(a.Stderr, "%s is shown at %s until Ctrl-C\n", a.ArchivePath, shown.Page(""))
			return shown.Wait()
		},
	}
	cmd.Flags().StringVar(&listen, "listen", listen, "listen on `ADDRESS`, as HOST:PORT; port 0 picks a free port")
	return cmd
}
