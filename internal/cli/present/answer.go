package present

import (
	"github.com/benchctl/benchctl/internal/app/answering"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
)

const notesFlag = "--notes"

// AnswerStyle returns the style of the answers on standard output.
func AnswerStyle(a *cmdenv.App) answering.Style {
	return answering.Style{
		More:        format.If(!a.AllNotes, notesFlag),
		Bars:        a.OnTerminal(),
		ArchiveFlag: a.ArchiveFlag(),
		Warn:        func(text string) { tables.WriteNotes(a.Stderr, "!", []string{text}) },
	}
}
