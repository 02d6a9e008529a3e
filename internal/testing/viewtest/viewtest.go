// Package viewtest has the synthetic results and the checks that the tests of tables, terminal output and pages share.
package viewtest

import (
	"bytes"
	"io"
	"math"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Side describes a store's synthetic results.
type Side struct {
	Store      string
	Factor     float64
	Durability driver.Durability
	Nodes      []int
}

// Measured returns repeats of the given sides, with one block per repeat. The added noise is the
// same in every test.
func Measured(repeats int, sides ...Side) []comparisontest.Record {
	var records []comparisontest.Record
	for repeat := range repeats {
		for s, of := range sides {
			for _, nodes := range of.Nodes {
				id := int64(1 + repeat*100 + s*10 + nodes)
				noise := 1 + 0.02*math.Sin(float64(7*repeat+3*s+nodes))
				records = append(records, comparisontest.Record{
					Run: id, Experiment: 3, Repeat: repeat, Store: of.Store, Nodes: nodes, Threads: 10,
					Phase: "set", Op: "set", Ops: 100_000, Throughput: 1000 * of.Factor * noise,
					P50: time.Duration(float64(time.Millisecond) / noise), P99: 2 * time.Millisecond,
					Durability: of.Durability, Promised: driver.Linearizable, Reads: driver.Linearizable,
					Cost: record.Cost{Ops: 1000, CPUSeconds: noise, RSSBytes: 1 << 20},
				})
			}
		}
	}
	return records
}

// Printed returns the output of write, which must be valid UTF-8 without control characters.
func Printed(t *testing.T, write func(io.Writer) error) string {
	t.Helper()
	var b bytes.Buffer
	testenv.Must(t, write(&b))
	if !utf8.Valid(b.Bytes()) || bytes.ContainsFunc(b.Bytes(), format.Steers) {
		t.Errorf("the output has invalid UTF-8 or control characters:\n%q", b.String())
	}
	return b.String()
}
