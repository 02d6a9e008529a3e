package nextcommand

import (
	"fmt"
	"os"

	"github.com/benchctl/benchctl/internal/text/escape"
)

// Paired is the flag that pairs the runs of a new experiment.
const Paired = "--paired"

// Resume returns the command line that resumes an experiment. [WithRepeats] makes it extend the
// experiment.
func Resume(experiment int64, archive string) string {
	return OnArchive(fmt.Sprintf("benchctl run --resume %d", experiment), archive)
}

// Verify returns the command line that checks an archive.
func Verify(archive string) string { return OnArchive("benchctl archive verify", archive) }

// Repair returns the command that repairs an archive.
func Repair(archive string) string { return OnArchive("benchctl archive verify --repair", archive) }

// OnArchive names an archive in a command line, unless it is certain to be the default.
func OnArchive(command, archive string) string {
	if archive != "benchctl.db" || os.Getenv("BENCHCTL_ARCHIVE") != "" {
		command += " --archive " + escape.Shell(archive)
	}
	return command
}
