package deck

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/workloads"
)

// weaken makes some operations too rare for a percentile, and keeps some stores from coming back after a fault.
func weaken(records []comparisontest.Record, random *rand.Rand) {
	for i := range records {
		records[i].Ops = int64(math.Pow(10, 4*random.Float64()))
		isFirstOfRun := i == 0 || records[i-1].Run != records[i].Run
		for _, f := range records[i].Faults {
			if isFirstOfRun && random.IntN(3) == 0 {
				f.Recovery.FirstAck = nil
				f.Recovery.Recovered = nil
			}
		}
	}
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
			records := comparisontest.ShippedRecords(t, d, comparisontest.Shape{Stores: stores, Repeats: 1}, seed)
			weaken(records, random)
			c := comparisontest.Compare(t, records)
			drawing := Drawing{From: &comparisontest.Detailed{}, compared: c}
			slides, err := drawing.planSubject(t.Context(), subject{Workload: c.Workloads[0]}, false)
			if err != nil || len(slides) != 1 {
				t.Fatalf("there are %d slides, want one: %v", len(slides), err)
			}
			pages := drawDraft(t, &drawing, append(slides, &deckSlide{name: methodName}))[slides[0].name]
			if len(pages) != 1 || len(pages[0].Series) < len(stores) {
				t.Errorf("%d stores have the pages %+v, want one with the results of all", len(stores), pages)
			}
		})
	}
}
