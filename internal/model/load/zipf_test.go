package load

import (
	"math"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/sample"
)

// The expected frequencies come from YCSB's ScrambledZipfianGenerator with 1,000 records.
func TestScrambledZipfianMatchesYCSB(t *testing.T) {
	const records, draws = 1000, 200_000
	g := NewGenerator(&Load{
		Keys:   Keys{Space: SpaceShared, Count: records, Choose: ChooseScrambledZipfian, Skew: 0.99},
		Phases: []Phase{only(sample.OpGet)},
	}, 1, 0, 1, "/b")
	g.StartPhase(0)
	shares := make([]float64, records)
	for range draws {
		g.Next()
		shares[numberOf(t, g.Key())] += 100.0 / draws
	}
	if allocs := testing.AllocsPerRun(100, func() { g.Next() }); allocs > 0 {
		t.Errorf("a draw allocates %v times", allocs)
	}
	hottest := slices.Max(shares)
	if shares[0] == hottest {
		t.Error("key 0 is the hottest: the ranks are not scattered")
	}
	slices.Sort(shares)
	var ten, collisions float64
	for i, share := range shares {
		collisions += share * share / 100
		if i >= records-10 {
			ten += share
		}
	}
	t.Logf("hottest key %.2f %%, ten hottest %.2f %%, collisions %.3f %%", hottest, ten, collisions)
	if math.Abs(hottest-3.8) > 0.25 || math.Abs(ten-12.6) > 0.7 || math.Abs(collisions-0.35) > 0.03 {
		t.Error("want 3.8 %, 12.6 % and 0.35 %")
	}
}
