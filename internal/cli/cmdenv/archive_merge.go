package cmdenv

import "fmt"

// LockReporter returns a callback that reports when the command waits for a locked archive.
func (a *App) LockReporter(line *Console) func(locked bool) {
	return func(locked bool) {
		if locked {
			fmt.Fprintf(line, "archive %s is locked by another program: waiting until it is free\n", a.ArchivePath)
		}
	}
}
