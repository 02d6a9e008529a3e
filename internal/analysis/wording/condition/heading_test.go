package condition

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/workloads"
)

func TestTheHeadingHasTheNumbersThatDefineALoad(t *testing.T) {
	for name, c := range map[string]struct{ has, lacks string }{
		"lock":              {has: "1 lock"},
		"config-push":       {has: "1 active thread, 100 watchers"},
		"list-depth":        {has: "lists of about 100 keys"},
		"service-discovery": {has: "3 % writes"}, // its parameter is the share of each of three operations
		"read-freshness":    {has: "readers with 6 threads, writers at 100/s", lacks: "rate="},
		"kubernetes":        {has: "a simulated cluster of 50 nodes"},
		"dbtester":          {lacks: "simulated"},
		"cache-directory":   {has: "50 clients", lacks: "thread"},
		"data-size":         {has: "10,000 keys with 95.4 MiB, rate=200/s, values of 10,000 B"}, // its parameter `size` is that of all values
		"slow-disk-leader":  {has: "slow-disk:leader by 100ms for 5.00 s"},
		"put-then-get":      {has: "put-then-get@1, 10 threads, values of 100 B, writes with fsync"},
	} {
		d, err := workloads.Find(name)
		if err != nil {
			t.Fatal(err)
		}
		w := comparisontest.Workload(t, comparisontest.ShippedRecords(t, d, comparisontest.ShapeOf(0), 1))
		w.Details.Definition = d
		heading := Heading(w)
		if !strings.Contains(heading, c.has) || c.lacks != "" && strings.Contains(heading, c.lacks) {
			t.Errorf("got %q, want %+v", heading, c)
		}
	}
}

func TestALockInMemoryIsNeverHeadedWithFsync(t *testing.T) {
	type side struct{ store, locks string }
	for want, sides := range map[string][]side{
		"writes with fsync":                        {{"postgres", "stored"}},
		"locks only in memory":                     {{"postgres", "advisory"}},
		"locks only in memory on PostgreSQL":       {{"etcd", ""}, {"postgres", "advisory"}},
		"locks only in memory with locks=advisory": {{"etcd", ""}, {"postgres", "advisory"}, {"postgres", "stored"}},
	} {
		var records []comparisontest.Record
		for i, s := range sides {
			r := comparisontest.Record{Run: int64(i + 1), Store: s.store, Nodes: 1, Threads: 1, Phase: "contend", Op: "lock", Ops: 100, Throughput: 100}
			if s.locks != "" {
				r.Options = map[string]string{"locks": s.locks}
			}
			if s.locks == "advisory" {
				r.Notes = []string{warning.NativeNote("lock")}
			}
			records = append(records, r)
		}
		w := comparisontest.Workload(t, records)
		for _, r := range w.Runs {
			if r.Store == "postgres" {
				r.Guarantees.NativeLocks = driver.LocksInMemory
			}
		}
		heading := Heading(w)
		if !strings.HasSuffix(heading, "1 thread, "+want+", linearizable reads") {
			t.Errorf("got %q, want only %q about the locks", heading, want)
		}
	}
}
