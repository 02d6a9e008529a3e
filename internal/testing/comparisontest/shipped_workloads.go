package comparisontest

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// This file invents the results of shipped workloads, for laws that must hold for all of them.

const threads = 10

// Shape describes an invented experiment.
type Shape struct {
	Stores  []string // each is slower than the one before
	Repeats int
	Behind  bool // the last store reaches only half of every offered rate
}

// ShapeOf returns a shape, so that any six seeds in a row cover every number of stores, with and without a verdict.
func ShapeOf(seed int) Shape {
	return Shape{
		Stores:  []string{"etcd", "zookeeper", "consul"}[:1+seed%3],
		Repeats: []int{1, 6}[seed%2],
		Behind:  seed%5 == 4,
	}
}

// ShippedRecords returns an experiment of a workload with its default parameters.
func ShippedRecords(t testing.TB, d *workload.Definition, shape Shape, seed int) (records []Record) {
	t.Helper()
	l, params, err := d.Bind(nil)
	testenv.Must(t, err)
	random := rand.New(rand.NewPCG(uint64(seed), 1))
	run := Record{Experiment: 1, Nodes: 3, Threads: threads, Connections: 1, Workload: d.Name, Params: params, Definition: string(d.Text())}
	for run.Repeat = range shape.Repeats {
		for i, store := range shape.Stores {
			run.Run++
			run.Store = store
			slowness := float64(1+i) * (1 + 0.02*random.Float64())
			run.Faults = faultsOf(l, slowness)
			isBehind := shape.Behind && i == len(shape.Stores)-1
			for _, clients := range target.ClientsOf(l, threads) {
				records = append(records, recordsOf(run, clients, slowness, isBehind)...)
			}
			run.Position++
			run.Definition = "" // the first record supplies it
		}
	}
	return records
}

func recordsOf(r Record, clients target.Clients, slowness float64, isBehind bool) (records []Record) {
	if clients.Threads == 0 {
		return nil
	}
	r.Phase = clients.Phase
	total := 6000 / slowness
	if clients.Offered > 0 {
		total = clients.Offered
	}
	if clients.Offered > 0 && isBehind {
		total /= 2
	}
	switch {
	case clients.Group != "":
		r.Group = record.Group{Name: clients.Group, Threads: clients.Threads, OfferedRate: clients.Offered}
	case clients.Search:
		r.Offered = record.Offered{Rate: total, Bound: record.BoundKept}
	default:
		r.Offered = record.Offered{Rate: clients.Offered}
	}
	executed := moreslices.Filter(clients.Ops, func(op string) bool { return op != sample.OpWatch.String() })
	r.Ops = 20000 // enough for every percentile
	r.Throughput = total / float64(max(1, len(executed)))
	r.P50 = time.Duration(2.1e6 * slowness)
	r.P90 = 2 * r.P50
	r.P99 = 3 * r.P50
	r.P999 = 4 * r.P50
	r.Max = 5 * r.P50
	r.Values = map[string]float64{"lost-leases": 0, "stale-reads": 0, "slowest-second": total / 2, "disk-size": 1e8 * slowness}
	for _, r.Op = range clients.Ops {
		records = append(records, r)
		r.Values = nil
	}
	return records
}

func faultsOf(l *load.Load, slowness float64) (faults []record.Fault) {
	outage := time.Duration(1.2e9 * slowness)
	for _, phase := range l.Phases {
		for _, f := range target.Planned(phase) {
			f.Target = "leader"
			f.Injected = 5 * time.Second
			f.Lifted = 15 * time.Second
			f.Recovery = &record.Recovery{Outage: outage, ThreadOutage: outage, FirstAck: &outage, Recovered: new(2 * outage), RateBefore: 1000, LostOps: 1000}
			faults = append(faults, f)
		}
	}
	return faults
}
