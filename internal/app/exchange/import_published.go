package exchange

import (
	"fmt"
	"strconv"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/workload"
)

// ReadPublished converts a set of published results to runs.
func ReadPublished(set published.Set, loads Loads) ([]archive.External, error) {
	ref := set.Load
	if set.Definition != "" {
		d, err := workload.Parse(set.Name, []byte(set.Definition))
		if err != nil {
			return nil, err
		}
		ref = d.Name
		loads = func(string) (record.Workload, bool) { return LoadOf(d), true }
	}
	c := NewImporter(loads).newCollector(set.Name)
	c.decimal = input.Point
	for _, r := range set.Results {
		for _, f := range r.Figures {
			row := cells{
				"store": r.Store, "store_version": r.Version, "nodes": strconv.Itoa(r.Nodes), "threads": strconv.Itoa(r.Threads),
				"cpu": r.CPU, "cores": strconv.Itoa(r.Cores), "memory_bytes": strconv.FormatInt(r.MemoryBytes, 10),
				"workload": ref, "started_at": set.Year.Format(momentLayout), "phase": f.Phase, "op": f.Op,
				"ops": strconv.FormatInt(f.Ops, 10), "errors": strconv.FormatInt(f.Errors, 10), "throughput": exact(f.Throughput),
			}
			latencies := map[string]int64{
				"p50_ns":  int64(f.P50),
				"p90_ns":  int64(f.P90),
				"p99_ns":  int64(f.P99),
				"p999_ns": int64(f.P999),
				"max_ns":  int64(f.Max),
			}
			for name, latency := range latencies {
				row[name] = strconv.FormatInt(latency, 10)
			}
			if err := c.take(row); err != nil {
				return nil, fmt.Errorf("%s, %s: %w", set.Name, r.Label, err)
			}
		}
	}
	runs, err := c.appendRuns(nil, record.Origin{Kind: record.Published, Source: set.Source + ": " + set.Lacks})
	return unshare(runs), err
}

// LoadOf converts a workload definition to its archive record.
func LoadOf(d *workload.Definition) record.Workload {
	return record.Workload{Name: d.Name, Version: d.Version, SHA256: d.SHA256(), Definition: d.Canonical(), Source: string(d.Text())}
}
