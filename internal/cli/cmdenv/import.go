package cmdenv

import (
	"fmt"
	"os"

	"github.com/benchctl/benchctl/internal/text/escape"
)

// AdviseMerge completes the error for an archive that was given as a file to import.
func (a *App) AdviseMerge(file string, err error) error {
	given, givenErr := os.Stat(file)
	own, ownErr := os.Stat(a.ArchivePath)
	if givenErr == nil && ownErr == nil && os.SameFile(given, own) {
		return fmt.Errorf("%s is the archive that the import would write to, so its runs are already there", file)
	}
	return fmt.Errorf("%w: to add an archive's runs, use `benchctl archive merge %s%s`", err, escape.Shell(file), a.ArchiveFlag())
}
