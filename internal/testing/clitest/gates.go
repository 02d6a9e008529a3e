package clitest

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Columns holds the values in which imported rows differ from those of the baseline.
type Columns map[string]string

// With returns a copy in which `more` adds or replaces values.
func (c Columns) With(more Columns) Columns {
	all := Columns{}
	maps.Copy(all, c)
	maps.Copy(all, more)
	return all
}

// GatedBuilds imports an experiment a day.
type GatedBuilds struct {
	T                 *testing.T
	Archive, Baseline string
	days              int
}

// NewGatedBuilds chooses temporary paths for the archive and the baseline.
func NewGatedBuilds(t *testing.T) *GatedBuilds {
	dir := t.TempDir()
	return &GatedBuilds{T: t, Archive: filepath.Join(dir, "new.db"), Baseline: filepath.Join(dir, "release.db")}
}

// Measure imports the next day's experiment into the archive `file`. Each setup has a throughput of about `rate`.
func (b *GatedBuilds) Measure(file string, rate, repeats int, setups ...Columns) {
	b.days++
	usual := Columns{
		"store": "alpha", "store_version": "1.0", "nodes": "3", "threads": "16", "workload": "put-then-get", "workload_version": "1", "op": "put",
		"label.build": "a", "label.role": "old", "param.size": "100", "cpu": "Able", "cores": "2", "filesystem": "ext4",
	}
	names := slices.Sorted(maps.Keys(usual))
	var rows strings.Builder
	rows.WriteString(strings.Join(names, ",") + ",ops,throughput,started_at\n")
	for repeat := range repeats {
		for _, setup := range setups {
			values := usual.With(setup)
			for _, name := range names {
				rows.WriteString(values[name] + ",")
			}
			fmt.Fprintf(&rows, "100000,%d,2026-03-%02dT10:0%d:00Z\n", rate+7*repeat+b.days, b.days, repeat)
		}
	}
	testenv.Must(b.T, os.WriteFile(file+".csv", []byte(rows.String()), 0o600))
	ExpectExit(b.T, cmdenv.ExitDone, file, "import", file+".csv")
}

// BackUp copies the archive to the baseline.
func (b *GatedBuilds) BackUp() {
	ExpectExit(b.T, cmdenv.ExitDone, b.Archive, "archive", "backup", b.Baseline)
}

// ExpectGate runs a gate on throughput, checks its exit code, and returns its output. `sides` holds the
// arguments that choose the sides. If it is just "--baseline", the baseline's path is added.
func (b *GatedBuilds) ExpectGate(sides string, want int) string {
	b.T.Helper()
	args := strings.Fields("compare --accept durability,held-by,reads --fail-on throughput<-10% " + sides)
	if sides == "--baseline" {
		args = append(args, b.Baseline)
	}
	return ExpectExit(b.T, want, b.Archive, args...)
}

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
	if err := os.WriteFile(g.Path(name), []byte(text), 0o700); err != nil {
		g.T.Fatal(err)
	}
}

// Read returns the content of a file in the directory.
func (g GateDir) Read(name string) string {
	g.T.Helper()
	text, err := os.ReadFile(g.Path(name))
	if err != nil {
		g.T.Fatal(err)
	}
	return string(text)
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
