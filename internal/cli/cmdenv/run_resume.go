package cmdenv

import "fmt"

// ResumeCommand returns the command line that resumes an experiment.
func (a *App) ResumeCommand(id int64) string {
	return fmt.Sprintf("benchctl run --resume %d%s", id, a.ArchiveFlag())
}
