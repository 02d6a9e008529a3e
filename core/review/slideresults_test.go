package review

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/workloads"
)

// plantRun invents the results of every measured operation and fault of a workload.
func plantRun(t *testing.T, random *rand.Rand, d *workload.Definition, run int64, store string) (records []comparisontest.Record) {
	bound, params, err := d.Bind(nil)
	if err != nil {
		t.Fatal(err)
	}
	var faults []record.Fault
	for _, phase := range slices.DeleteFunc(bound.Phases, func(p load.Phase) bool { return p.Warmup }) {
		for _, f := range phase.Faults {
			outage := time.Duration(1e8 + random.IntN(1e9))
			recovery := &record.Recovery{Outage: outage, RateBefore: 100}
			if random.IntN(3) > 0 { // otherwise the store never came back
				recovery.FirstAck = &outage
				recovery.Recovered = &outage
			}
			faults = append(faults, record.Fault{Phase: phase.Name, Action: string(f.Do), Target: string(f.To), Recovery: recovery})
		}
		for _, group := range bound.Members(10) {
			own, _ := phase.Of(group.Name)
			for _, share := range append(own.Mix, load.Share{Op: sample.OpWatch, Weight: float64(own.Watchers)}) {
				if share.Weight == 0 {
					continue
				}
				ops := int64(math.Pow(10, 4*random.Float64())) // some are too few for a percentile
				latency := time.Duration(1e6 + random.IntN(1e7))
				records = append(records, comparisontest.Record{
					Run: run, Store: store, Nodes: 3, Threads: 10, Workload: d.Name, Definition: string(d.Text()), Params: params,
					Phase: phase.Name, Group: record.Group{Name: group.Name, Threads: group.Threads, OfferedRate: own.Rate},
					Op: share.Op.String(), Ops: ops, Throughput: float64(ops), P50: latency, P90: 2 * latency, P99: 3 * latency, Max: 4 * latency,
				})
			}
		}
	}
	records[0].Faults = faults
	return records
}

func TestLawEveryWorkloadHasASlideOfItsResults(t *testing.T) {
	all, err := workloads.All()
	if err != nil {
		t.Fatal(err)
	}
	for seed, d := range all {
		t.Run(d.Ref(), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(uint64(seed), 1))
			stores := []string{"etcd", "zookeeper", "consul"}[:1+random.IntN(3)]
			var records []comparisontest.Record
			for i, store := range stores {
				records = append(records, plantRun(t, random, d, int64(i+1), store)...)
			}
			drawing := Drawing{From: &comparisontest.Detailed{}, WithSlides: true, onlyDeck: true}
			slides, err := drawing.drawSlides(t.Context(), comparisontest.Workload(t, records), nil, "")
			if err != nil {
				t.Fatal(err)
			}
			var results []chart.Figure
			for _, slide := range slides {
				if slide.Topic == "stores" {
					results = append(results, drawing.drawn[slide.PNG])
				}
			}
			if len(results) != 1 || len(results[0].Series) != len(stores) || len(results[0].Estimates()) == 0 {
				t.Errorf("%d stores have the slides %+v, want one with the results of all", len(stores), slides)
			}
		})
	}
}
