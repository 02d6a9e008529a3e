//go:build unix && !linux

package agent

// awaitWritten does nothing, because only Linux can detect open writers.
func awaitWritten(string) {}
