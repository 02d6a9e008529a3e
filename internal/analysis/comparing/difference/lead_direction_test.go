package difference_test

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestADisturbedRunReversesOnlyTheChangeOfAGate(t *testing.T) {
	zookeeper := []float64{4.32, 3.98, 4.14, 3.54}
	disturbed := []float64{25.1, 4.18, 3.35, 3.20}
	for name, c := range map[string]struct {
		etcd       []float64
		thresholds []string
		failures   int64 // of etcd
		want       float64
		noLead     finding.Flaw
	}{
		"the medians":      {etcd: disturbed, want: 4.06/3.765 - 1},
		"a gate":           {etcd: disturbed, thresholds: []string{"p50>+10%"}, want: -0.312},
		"a flawed median":  {etcd: disturbed, failures: 500, want: 4.06/3.765 - 1, noLead: finding.ManyFailed},
		"undisturbed runs": {etcd: []float64{3.0, 4.18, 3.35, 3.20}, want: 0.170},
	} {
		t.Run(name, func(t *testing.T) {
			records := comparisontest.Blocks(4, 1, func(r *comparisontest.Record) {
				r.P50 = time.Duration(zookeeper[r.Repeat] * 1e6)
				if r.Store == "etcd" {
					r.P50 = time.Duration(c.etcd[r.Repeat] * 1e6)
					r.Errors = c.failures
				}
			})
			criteria := difference.Criteria{Thresholds: comparisontest.Thresholds(t, c.thresholds...)}
			all, err := criteria.Split(comparisontest.Compare(t, records).Comparison, []string{"store"}, "etcd")
			testenv.Must(t, err)
			got := cellOf(t, all, "p50")
			if math.Abs(got.Difference.Effect-c.want) > 0.002 || got.Outcome != finding.Inconclusive || got.NoLead != string(c.noLead) {
				t.Errorf("got %+v and %+v, want an inconclusive change of %.3f", got.Cell, got.Difference, c.want)
			}
		})
	}
}

func TestOnlyAVerdictContradictsTheValues(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 8))
	for trial := range 40 {
		d := comparisontest.DifferencesBy(t, generated(random), "store")[0]
		pairs := d.AllPairs()
		for i := 0; d.BySetup != nil && i < len(d.BySetup.Setups); i++ {
			pairs = append(pairs, difference.PairsOf(d.BySetup.Setups[i].Results)...)
		}
		for _, c := range pairs {
			change := c.Row.Cells[c.Side].Estimate.Value/c.Row.Cells[c.Versus].Estimate.Value - 1
			ruledOut := c.Outcome == finding.Differs || c.Outcome == finding.Equivalent && max(change, -change) > d.Margin
			contradicts := !ruledOut && change*c.Difference.Effect < 0
			exceedsMargin := c.Outcome == finding.Equivalent && max(-c.Difference.Low, c.Difference.High) > d.Margin
			if contradicts || exceedsMargin {
				t.Errorf("trial %d, %s: the values differ by %v: %+v, %+v", trial, c.Table.Name, change, c.Cell, c.Difference)
			}
		}
	}
}
