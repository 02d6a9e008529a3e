package comparison_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// fasterButLarger returns runs of two setups. The second is twice as fast, and takes eight times the memory.
func fasterButLarger(stores, heaps [2]string) (records []comparisontest.Record) {
	for repeat := range 20 {
		for side, store := range stores {
			r := comparisontest.Record{
				Run: int64(len(records) + 1), Experiment: 1, Repeat: repeat + 1, Position: len(records),
				Workload: []string{"v", "w"}[repeat/10],
				Store:    store, Nodes: 3, Threads: 16, Phase: "p", Op: "set", Ops: 1000,
				Throughput: float64(1000*(1+side) + repeat),
				Cost:       record.Cost{Ops: 1000, CPUSeconds: 1, RSSBytes: int64(150*(1+7*side)+repeat) << 20},
			}
			if heaps[side] != "" {
				r.Options = map[string]string{"heap": heaps[side]}
			}
			records = append(records, r)
		}
	}
	return records
}

func TestReservedMemoryIsNotRankedAgainstAnotherStore(t *testing.T) {
	for name, c := range map[string]struct {
		stores, heaps [2]string
		reservedBy    string
	}{
		"no reservation":         {[2]string{"a", "b"}, [2]string{}, ""},
		"two heaps of one store": {[2]string{"b", "b"}, [2]string{"128m", "512m"}, ""},
		"a heap":                 {[2]string{"a", "b"}, [2]string{"", "512m"}, "b.heap=512m"},
		"heaps of two stores":    {[2]string{"a", "b"}, [2]string{"64m", "auto"}, "a.heap=64m, b.heap=auto"},
	} {
		t.Run(name, func(t *testing.T) {
			ranked := c.reservedBy == ""
			compared, err := concluded.OfRead(reader.Of(comparisontest.Measured(t, fasterButLarger(c.stores, c.heaps))))
			if err != nil {
				t.Fatal(err)
			}
			text := compared.Workloads[0].Summarize().Text()
			if strings.Contains(text, "worse") != ranked {
				t.Errorf("the summary is %q", text)
			}
			all, err := difference.Criteria{}.Split(compared.Comparison, nil, "")
			if err != nil {
				t.Fatal(err)
			}
			for _, cell := range all[0].Compared() {
				want := ""
				if cell.Table.Name == "memory" {
					want = c.reservedBy
				}
				if cell.ReservedBy != want || (cell.Verdict == difference.Different) != (want != "") {
					t.Errorf("%s is %s, and reserved by %q", cell.Table.Name, cell.Verdict, cell.ReservedBy)
				}
			}
		})
	}
}
