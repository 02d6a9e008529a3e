package cmdenv

import (
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/internal/text/escape"
)

// archiveCommand matches a quoted command that works on an existing archive.
var archiveCommand = regexp.MustCompile("`benchctl (archive|compare|experiments|export|history|plot|profile|report|run --resume|runs|show|sql)\\b[^`\n]*`")

// CompleteCommands adds --archive to the commands that a text quotes, unless they would find the
// archive without it. Most such texts come from packages that do not know how the archive was chosen.
func (a *App) CompleteCommands(text string) string {
	return archiveCommand.ReplaceAllStringFunc(text, func(quoted string) string {
		if strings.Contains(quoted, " --archive") {
			return quoted
		}
		return strings.TrimSuffix(quoted, "`") + a.ArchiveFlag() + "`"
	})
}

// ArchiveFlag returns the flag that a suggested command needs to find the archive.
func (a *App) ArchiveFlag() string {
	if a.ArchivePath == a.DefaultArchivePath() {
		return ""
	}
	return " --archive " + escape.Shell(a.ArchivePath)
}
