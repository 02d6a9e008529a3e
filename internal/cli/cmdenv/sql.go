package cmdenv

import "io"

// RowsOutput returns the output stream for a format.
func (a *App) RowsOutput(format string) io.Writer {
	switch format {
	case "json":
		return StoppingWriter{a.Json}
	case "csv":
		return StoppingWriter{a.Data}
	}
	return StoppingWriter{a.Stdout}
}
