package metric

import (
	"math"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestServerNames(t *testing.T) {
	for name, want := range map[string]struct {
		name, better, benchfmt string
		unit                   Unit
	}{
		"allocations":          {"allocations", Lower, "allocations/op", Count},
		"server.allocations":   {"allocations", Lower, "allocations/op", Count},
		"wal_bytes":            {"wal_bytes", Lower, "wal_bytes-B/write", Bytes},
		"server.cpu":           {"server.cpu", Lower, "server.cpu-ns/op", Nanoseconds},
		"wal_fsync.p99":        {"wal_fsync.p99", Lower, "wal_fsync.p99-ns", Nanoseconds},
		"compaction_pause.gap": {"compaction_pause.gap", Higher, "compaction_pause.gap-ns", Nanoseconds},
		"keys.peak":            {"keys.peak", "", "keys.peak-count", Count},
		"server.hits":          {"server.hits", "", "server.hits-count", Count},
		"hits":                 {}, "allocations.p99": {}, "wal_fsync.gap": {}, "server.": {}, "server.hits.p98": {}, "allocations.scrapes": {},
	} {
		if m := Of(name); m.Name != want.name || m.Better != want.better || m.Unit != want.unit || m.Benchfmt != want.benchfmt {
			t.Errorf("%s is %+v, want %+v", name, m, want)
		}
	}
	for _, name := range ServerNames(Bundled()) {
		if m := Of(name); m.Name != name || m.Server == nil {
			t.Errorf("%s finds %q", name, m.Name)
		}
	}
}

func TestServerValues(t *testing.T) {
	reading := func(node, name string, value, count float64) record.ServerPhase {
		return record.ServerPhase{Node: node, Metric: name, Value: value, Count: count, Peak: 2 * value}
	}
	tail := reading("a", "apply", 1, 100)
	tail.Buckets = []record.Bucket{{Le: 1, Count: 98}, {Le: 8, Count: 2}}
	beyondBuckets := tail
	beyondBuckets.Metric, beyondBuckets.Count = "range", 200
	readings := []record.ServerPhase{
		reading("a", "allocations", 5000, 0), reading("a", "allocations.scrapes", 1000, 0),
		reading("b", "allocations", 3000, 0), reading("b", "allocations.scrapes", 1000, 0),
		reading("a", "allocated_bytes", 500, 0), reading("a", "allocated_bytes.scrapes", 100, 0), reading("b", "allocated_bytes", 300, 0),
		reading("a", "wal_fsyncs", 30, 0), reading("b", "wal_fsyncs", 20, 0), reading("a", "slow_read_indexes", 0, 0),
		reading("a", "leader_changes", 2, 0), reading("b", "leader_changes", 2, 0),
		reading("a", "heap_bytes", 10, 0), reading("b", "heap_bytes", 30, 0),
		reading("a", "wal_fsync", 1, 4), reading("b", "wal_fsync", 1, 2), reading("a", "snapshot_save", 0, 0), tail, beyondBuckets,
		reading("a", "compaction_pause", 1, 8), reading("a", "compaction_duration", 3, 1),
	}
	for name, test := range map[string]struct {
		metric                string
		restarted, incomplete bool
		want                  float64
		missing               Missing
	}{
		"counter":                {metric: "allocations", want: 60},
		"with scrapes":           {metric: "allocations.raw", want: 80},
		"one node not corrected": {metric: "allocated_bytes", missing: Uncorrected},
		"per write":              {metric: "wal_fsyncs", want: 2},
		"per read without reads": {metric: "slow_read_indexes", missing: NothingToMeasure},
		"replicated event":       {metric: "leader_changes", want: 2},
		"gauge":                  {metric: "heap_bytes", want: 30},
		"peak":                   {metric: "heap_bytes.peak", want: 60},
		"histogram":              {metric: "wal_fsync", want: 0.5e9},
		"no observation":         {metric: "snapshot_save", missing: NothingToMeasure},
		"p99":                    {metric: "apply.p99", want: 6e9},
		"p99 beyond the buckets": {metric: "range.p99", missing: NothingToMeasure},
		"gap":                    {metric: "compaction_pause.gap", want: 0.25e9},
		"not published":          {metric: "goroutines", missing: NotRecorded},
		"counter after restart":  {metric: "wal_fsyncs", restarted: true, missing: Restarted},
		"mean after restart":     {metric: "wal_fsync", restarted: true, want: 0.5e9},
		"failed scrape":          {metric: "heap_bytes", incomplete: true, missing: Incomplete},
	} {
		s := &Servers{Ops: 100, Writes: 25, Catalog: Bundled(), Readings: slices.Clone(readings), Restarted: test.restarted, Incomplete: test.incomplete}
		if got, missing := Of(test.metric).OfServers(s); math.Abs(got-test.want) > 1e-3 || missing != test.missing {
			t.Errorf("%s: got %v (%s), want %v (%s)", name, got, missing, test.want, test.missing)
		}
	}
}
