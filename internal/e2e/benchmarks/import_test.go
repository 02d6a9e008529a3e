//go:build !short

package benchmarks_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// BenchmarkImport imports daily results of nine setups into a new archive. Each row is a run.
func BenchmarkImport(b *testing.B) {
	bin, err := clitest.Built()
	if err != nil {
		b.Fatal(err)
	}
	for _, rows := range []int{10_000, limits.ImportLines.Int() - 1} {
		b.Run(fmt.Sprint(rows), func(b *testing.B) {
			table := []byte("Date,Database,Nodes,Clients,Operation,Requests,rps,p99 (ms)\n")
			for i := range rows {
				day := time.Date(2016, 1, 1+i/9%3650, 0, 0, 0, 0, time.UTC)
				table = fmt.Appendf(table, "%s,store%d,%d,8,put,1000,%d,1.5\n", day.Format(time.DateOnly), i%3, 1+i/3%3*2, 1000+i)
			}
			file := filepath.Join(b.TempDir(), "t.csv")
			err := os.WriteFile(file, table, 0o600)
			if err != nil {
				b.Fatal(err)
			}
			clitest.Measured(b, "sh", "-c", `rm -f "$1".db* && exec "$0" import "$1" --archive "$1.db"`, filepath.Join(bin, "benchctl"), file)
		})
	}
}
