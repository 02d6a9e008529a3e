package exchange_test

import (
	"bytes"
	"encoding/csv"
	"os/exec"
	"strconv"
	"testing"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// The benchstat from this module's golang.org/x/perf must recognize the repeats, put the
// stores side by side, and compute the same medians as benchctl.
func TestBenchstatReadsTheExport(t *testing.T) {
	testenv.Slow(t)
	c := compared(t, measured(t, 6), "")
	var out bytes.Buffer
	if _, err := exchange.WriteBenchfmt(&out, c); err != nil {
		t.Fatal(err)
	}
	benchstat := exec.Command("go", "run", "golang.org/x/perf/cmd/benchstat", "-format", "csv", "-col", "store", "-row", "/op", "-")
	benchstat.Stdin = bytes.NewReader(out.Bytes())
	text, err := benchstat.Output()
	if err != nil {
		t.Fatalf("%v, of\n%s", err, out.String())
	}
	in := csv.NewReader(bytes.NewReader(text))
	in.FieldsPerRecord = -1
	rows, err := in.ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	found := map[string][]string{} // the row of the set operation, by unit
	unit := ""
	for _, row := range rows {
		if len(row) > 1 && row[0] == "" && row[1] != "etcd" {
			unit = row[1]
		}
		if row[0] == "set" {
			found[unit] = row
		}
	}
	part := c.Workloads[0].Parts[0]
	for i, s := range c.Workloads[0].Series {
		o := s.Operation(part)
		for unit, want := range map[string]float64{"ops/s": o.Throughput.Value, "p99-sec": o.Latency.P99.Value / 1e9} {
			row := found[unit]
			if len(row) < 4 {
				t.Fatalf("no row of %s in\n%s\nof\n%s", unit, text, out.String())
			}
			got, err := strconv.ParseFloat(row[1+2*i], 64)
			if err != nil || got/want-1 > 1e-9 || want/got-1 > 1e-9 {
				t.Errorf("%s of %s: benchstat has %v, we have %v", unit, s.Name, row, want)
			}
		}
	}
}
