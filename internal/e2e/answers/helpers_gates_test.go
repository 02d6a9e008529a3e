package answers_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// buildColumns holds the values in which imported rows differ from those of the baseline.
type buildColumns map[string]string

// with returns a copy in which `more` adds or replaces values.
func (c buildColumns) with(more buildColumns) buildColumns {
	all := buildColumns{}
	maps.Copy(all, c)
	maps.Copy(all, more)
	return all
}

// gatedBuilds imports an experiment a day.
type gatedBuilds struct {
	T                 *testing.T
	Archive, Baseline string
	days              int
}

// newGatedBuilds chooses temporary paths for the archive and the baseline.
func newGatedBuilds(t *testing.T) *gatedBuilds {
	dir := t.TempDir()
	return &gatedBuilds{T: t, Archive: filepath.Join(dir, "new.db"), Baseline: filepath.Join(dir, "release.db")}
}

// measure imports the next day's experiment into the archive `file`. Each setup has a throughput of about `rate`.
func (b *gatedBuilds) measure(file string, rate, repeats int, setups ...buildColumns) {
	b.days++
	usual := buildColumns{
		"store": "alpha", "store_version": "1.0", "nodes": "3", "threads": "16", "workload": "put-then-get", "workload_version": "1", "op": "put",
		"label.build": "a", "label.role": "old", "param.size": "100", "cpu": "Able", "cores": "2", "filesystem": "ext4",
	}
	names := slices.Sorted(maps.Keys(usual))
	var rows strings.Builder
	rows.WriteString(strings.Join(names, ",") + ",ops,throughput,started_at\n")
	for repeat := range repeats {
		for _, setup := range setups {
			values := usual.with(setup)
			for _, name := range names {
				rows.WriteString(values[name] + ",")
			}
			fmt.Fprintf(&rows, "100000,%d,2026-03-%02dT10:0%d:00Z\n", rate+7*repeat+b.days, b.days, repeat)
		}
	}
	testenv.Must(b.T, os.WriteFile(file+".csv", []byte(rows.String()), 0o600))
	clitest.ExpectExit(b.T, cmdenv.ExitDone, file, "import", file+".csv")
}

// backUp copies the archive to the baseline.
func (b *gatedBuilds) backUp() {
	clitest.ExpectExit(b.T, cmdenv.ExitDone, b.Archive, "archive", "backup", b.Baseline)
}

// expectGate runs a gate on throughput, checks its exit code, and returns its output. `sides` holds the
// arguments that choose the sides. If it is just "--baseline", the baseline's path is added.
func (b *gatedBuilds) expectGate(sides string, want int) string {
	b.T.Helper()
	args := strings.Fields("compare --accept durability,held-by,reads --fail-on throughput<-10% " + sides)
	if sides == "--baseline" {
		args = append(args, b.Baseline)
	}
	return clitest.ExpectExit(b.T, want, b.Archive, args...)
}
