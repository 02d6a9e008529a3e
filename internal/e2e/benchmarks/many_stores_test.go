//go:build !short

package benchmarks_test

import (
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
)

// BenchmarkManyStores draws four nights of results. The time for each store must not grow with their number.
func BenchmarkManyStores(b *testing.B) {
	for _, stores := range []int{60, 600} {
		random := rand.New(rand.NewPCG(1, 2))
		table := []byte("date,workload,store,nodes,threads,op,ops,errors,throughput,p99_ms\n")
		for i := range 4 * stores {
			for _, op := range []string{"put", "get"} {
				rate := float64(2000+74*(i%stores)) * (0.95 + random.Float64()/10)
				table = fmt.Appendf(table, "2024-01-0%d,nightly,store%d,3,4,%s,10000,0,%.0f,3\n", 1+i/stores, i%stores, op, rate)
			}
		}
		dir := b.TempDir()
		command := func(b *testing.B, args ...string) {
			args = append(args, "--archive", filepath.Join(dir, "benchctl.db"))
			code := cli.Run(b.Context(), cmdenv.Environment{Args: args, Stdout: io.Discard, Stderr: io.Discard, Getenv: func(string) string { return "" }})
			if code != cmdenv.ExitDone {
				b.Fatalf("%v: exit code %d", args, code)
			}
		}
		file := filepath.Join(dir, "nights.csv")
		if err := os.WriteFile(file, table, 0o600); err != nil {
			b.Fatal(err)
		}
		command(b, "import", file)
		for _, kind := range []string{"throughput", "latency", "history"} {
			b.Run(fmt.Sprint(kind, "/", stores), func(b *testing.B) {
				for b.Loop() {
					command(b, "plot", kind, "-o", filepath.Join(dir, kind+".svg"))
				}
				b.ReportMetric(b.Elapsed().Seconds()*1000/float64(b.N*stores), "ms/store")
			})
		}
	}
}
