//go:build !short

package benchmarks_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// BenchmarkArchive10k runs the read-only commands on an archive with 10,000 runs.
func BenchmarkArchive10k(b *testing.B) { benchmarkCommands(b, "-runs", "10000") }

// BenchmarkArchive100k is like BenchmarkArchive10k, with ten times the runs.
func BenchmarkArchive100k(b *testing.B) { benchmarkCommands(b, "-runs", "100000") }

// BenchmarkArchiveLabels is like both, with a label for each experiment.
func BenchmarkArchiveLabels(b *testing.B) {
	for _, runs := range []string{"10000", "100000"} {
		b.Run(runs, func(b *testing.B) { benchmarkCommands(b, "-runs", runs, "-labels") })
	}
}

// benchmarkCommands generates an archive with the given flags of manyruns, and measures commands on it.
func benchmarkCommands(b *testing.B, flags ...string) {
	bin, dir := programs(b)
	file := filepath.Join(dir, "many.db")
	execute(b, filepath.Join(bin, "manyruns"), append(flags, "-o", file)...)
	commands := []struct{ name, args string }{
		{"runs", "runs --all"},
		{"runs selected", "runs --all store:etcd nodes:3 threads:10"},
		{"runs last", "runs last:5"},
		{"show", "show last"},
		{"compare", "compare --by store --vs etcd"},
		{"compare selected", "compare --by store --vs etcd workload:create-set-delete nodes:3 threads:10"},
		{"report", "report"},
		{"history", "history"},
	}
	if !slices.Contains(flags, "-labels") { // a chart cannot show thousands of series
		commands = append(commands, []struct{ name, args string }{
			{"plot", "plot throughput store:etcd workload:create-set-delete -o " + filepath.Join(dir, "x.svg")},
			{"plot history", "plot history store:etcd workload:create-set-delete nodes:3 threads:10 -o " + filepath.Join(dir, "x.svg")},
			{"report page", "report -o " + filepath.Join(dir, "review")},
		}...)
	}
	for _, c := range commands {
		b.Run(c.name, func(b *testing.B) {
			clitest.Measured(b, filepath.Join(bin, "benchctl"), append(strings.Fields(c.args), "--archive", file)...)
		})
	}
}

// BenchmarkArchive100M reads a run of 100 million samples.
func BenchmarkArchive100M(b *testing.B) {
	const samples = 100_000_000
	bin, dir := programs(b)
	file := filepath.Join(dir, "long.db")
	execute(b, filepath.Join(bin, "manyruns"), "-runs", "54", "-samples", fmt.Sprint(samples), "-o", file)
	info, err := os.Stat(file)
	if err != nil {
		b.Fatal(err)
	}
	for _, c := range []struct {
		name string
		args []string
	}{
		{"sql", []string{"sql", "select count(*), max(latency_ns) from samples where run_id = (select max(id) from runs)"}},
		{"cdf", []string{"plot", "cdf", "last:1", "-o", filepath.Join(dir, "cdf.svg")}},
		{"heatmap", []string{"plot", "heatmap", "last:1", "-o", filepath.Join(dir, "heatmap.svg")}},
	} {
		b.Run(c.name, func(b *testing.B) {
			median := clitest.Measured(b, filepath.Join(bin, "benchctl"), append(c.args, "--archive", file)...)
			b.ReportMetric(float64(median.Nanoseconds())/samples, "ns/sample")
			b.ReportMetric(float64(info.Size())/samples, "bytes/sample")
		})
	}
}

// programs builds benchctl and manyruns, and returns their directory and a working
// directory.
func programs(b *testing.B) (bin, dir string) {
	b.Helper()
	bin, err := clitest.Built()
	if err != nil {
		b.Fatal(err)
	}
	execute(b, "go", "build", "-o", filepath.Join(bin, "manyruns"), testenv.Path("internal/testing/manyruns/main.go"))
	return bin, b.TempDir()
}

func execute(b *testing.B, name string, args ...string) {
	b.Helper()
	if out, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		b.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
}
