package cmdenv

import (
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/view/terminal"
)

// WriteJSON prints the details of runs as JSON.
func (a *App) WriteJSON(accounts []record.Account) error {
	return terminal.WriteJSON(a.Json, terminal.Document{
		Version: terminal.DocumentVersion, Archive: a.ArchivePath, Runs: accounts,
	})
}
