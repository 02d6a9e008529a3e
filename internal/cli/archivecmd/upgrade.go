package archivecmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/results/derivedtables"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

func upgradeCommand(a *cmdenv.App) *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "upgrade",
		Short: "Migrate the archive to the current schema",
		Long: `Migrate the archive to the current schema, and finish runs whose benchctl process
was killed: they are marked as interrupted and summarized from the saved samples.

Every command that writes to the archive does this automatically. Commands that
only read leave the file unchanged. Older versions of benchctl cannot open a
migrated archive.

This command also rebuilds the SQL tables leads and sizings from the runs.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			from, err := a.ReadArchive(cmd.Context()) // open read-only, because opening for writing would create a missing archive
			if err != nil {
				return err
			}
			if err := from.Close(); err != nil {
				return err
			}
			into, err := a.WriteArchive(cmd.Context(), nil)
			if err != nil {
				return err
			}
			defer into.Archive.Close() // into.Close would update the derived tables, which are rebuilt here
			err = derivedtables.Rebuild(cmd.Context(), into.Archive, a.PrintWarning)
			if err != nil {
				return err
			}
			if asJSON {
				return jsondoc.Write(a.JSON, struct {
					Archive  string  `json:"archive"`
					Schema   int64   `json:"schema"`
					Finished []int64 `json:"finished"` // runs that were marked as interrupted
				}{a.ArchivePath, archive.Schema, append([]int64{}, into.Changes().Settled...)})
			}
			finished := ""
			if n := len(into.Changes().Settled); n > 0 {
				finished = fmt.Sprintf("; marked %s as interrupted", format.Count(n, "run"))
			}
			fmt.Fprintf(a.Stdout, "%s has schema %d%s\n", a.ArchivePath, archive.Schema, finished)
			return nil
		},
	}
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}
