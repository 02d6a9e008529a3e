package archivecmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
)

// demoLink is the symbolic link to its newest archive that `make demo` leaves.
const demoLink = "benchctl-demo.db"

// demoReaders lists the top-level commands that may use the demo's archive. None writes to it.
var demoReaders = []string{"compare", "experiments", "export", "history", "plot", "report", "runs", "serve", "show", "sql"}

// FallBackToDemo lets a query read the demo's archive until the user has an archive. A gate never
// does, because it must not pass on the results of a demo.
func FallBackToDemo(a *cmdenv.App, cmd *cobra.Command) {
	reads := cmd.Parent() == cmd.Root() && slices.Contains(demoReaders, cmd.Name())
	chosen := cmd.Flags().Changed("archive") || a.Getenv("BENCHCTL_ARCHIVE") != ""
	gates := slices.ContainsFunc([]string{"fail-on", "require", "baseline"}, cmd.Flags().Changed)
	if !reads || chosen || gates {
		return
	}
	if _, err := os.Lstat(cmdenv.DefaultArchive); !errors.Is(err, fs.ErrNotExist) {
		return
	}
	target, err := os.Readlink(demoLink)
	if err != nil || !cmdenv.AreFiles([]string{target}) {
		return
	}
	a.ArchivePath = target
	fmt.Fprintf(a.Stderr, "· reading %s, because there is no %s yet\n", target, cmdenv.DefaultArchive)
}
