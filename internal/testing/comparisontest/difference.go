package comparisontest

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Blocks returns repeats of one experiment with two stores, on a machine that slows down
// with each repeat. The second store has `factor` times the throughput of the first.
func Blocks(repeats int, factor float64, change ...func(*Record)) []Record {
	var records []Record
	for repeat := range repeats {
		for i, store := range []string{"etcd", "zookeeper"} {
			speed := 1000 / (1 + 0.1*float64(repeat)) * (1 + 0.002*float64((repeat*7+i*3)%5))
			if i == 1 {
				speed *= factor
			}
			written := int64(speed * 300)
			r := Record{
				Run: NextRunID(), Store: store, Nodes: 1, Threads: 10, Op: "set", Phase: "set", Ops: 5000, Throughput: speed,
				P50: time.Duration(1e9 / speed), P99: time.Duration(5e9 / speed), Durability: "fsync", Reads: "linearizable",
				Experiment: 1, Repeat: repeat, Cost: record.Cost{Phase: "set", Ops: int64(speed), CPUSeconds: 0.5, RSSBytes: 1 << 20, WrittenBytes: &written},
			}
			for _, f := range change {
				f(&r)
			}
			records = append(records, r)
		}
	}
	return records
}

// DifferencesBy divides records into sides by some keys, and tests their differences.
func DifferencesBy(t *testing.T, records []Record, keys ...string) []*difference.Differences {
	t.Helper()
	all, err := difference.By(Compare(t, records).Comparison, keys, "")
	testenv.Must(t, err)
	difference.Criteria{}.Judge(all)
	return all
}
