package clitest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// GateDir is a directory with an experiment file, its workload and its archive.
type GateDir struct {
	T   *testing.T
	Dir string
}

// NewGateDir returns a temporary directory with the files, which are given by name.
func NewGateDir(t *testing.T, files map[string]string) GateDir {
	t.Helper()
	g := GateDir{t, t.TempDir()}
	for name, text := range files {
		g.Write(name, text)
	}
	return g
}

// Path returns the path of a file in the directory.
func (g GateDir) Path(name string) string { return filepath.Join(g.Dir, name) }

// Write writes an executable file in the directory.
func (g GateDir) Write(name, text string) {
	g.T.Helper()
	testenv.Must(g.T, os.WriteFile(g.Path(name), []byte(text), 0o700))
}

// Read returns the content of a file in the directory.
func (g GateDir) Read(name string) string {
	g.T.Helper()
	return string(FileBytes(g.T, g.Path(name)))
}

// Start starts benchctl on the archive a.db.
func (g GateDir) Start(args ...string) *Process {
	g.T.Helper()
	return StartIn(g.T, g.Dir, nil, g.Path("a.db"), args...)
}

// Benchctl runs a command, checks its exit code, and returns its standard output.
func (g GateDir) Benchctl(code int, args ...string) string {
	g.T.Helper()
	s := g.Start(args...)
	if got := s.Wait(); got != code {
		g.T.Errorf("%v: exit code %d, want %d:\n%s\n%s", args, got, code, &s.Stdout, &s.Stderr)
	}
	return s.Stdout.String()
}
