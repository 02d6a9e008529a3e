package report

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/stats"
)

func TestVerdictSentences(t *testing.T) {
	for _, c := range []struct {
		metric            string
		effect, low, high float64
		incomparable      string
		want              string
	}{
		{"throughput", 0.55, 0.2, 0.8, "", "b is 1.55× as fast as a (98.3 % CI 1.20 to 1.80)"},
		{"throughput", 0.01, 0.0004, 0.02, "", "b is 1.0100× as fast as a (98.3 % CI 1.0004 to 1.0200)"},
		{"throughput", -0.997, -0.998, -0.996, "", "b is 0.0030× as fast as a (98.3 % CI 0.0020 to 0.0040)"},
		{"p99", 0.78, 0.18, 6.58, "", "b has 1.78× the p99 of a (98.3 % CI 1.18 to 7.58), which is worse"},
		{"p99", 0.78, 0.18, 6.58, comparison.UnequalGuarantees, "b has 1.78× the p99 of a (98.3 % CI 1.18 to 7.58); unequal guarantees, so neither is called better"},
		{"p50", 0.01, -0.02, 0.04, "", "b is equivalent to a within 5 % (p50 ratio 1.01, 98.3 % CI 0.98 to 1.04)"},
		{"p50", 0.01, -0.02, 0.052, "", "b against a is inconclusive (p50 ratio 1.010, 98.3 % CI 0.980 to 1.052); needs about 9 repeats"},
	} {
		metric, _ := comparison.FindMetric(c.metric)
		f := finding{subject: "set", side: "b", baseline: "a", metric: metric, difference: stats.Difference{Effect: c.effect, Low: c.low, High: c.high},
			confidence: 1 - 0.05/3, margin: 0.05, needed: 9, incomparable: c.incomparable}
		if got := f.String(); got != "set: "+c.want {
			t.Errorf("got  %s\nwant set: %s", got, c.want)
		}
	}
}

func TestVerdictsOfAnExperiment(t *testing.T) {
	one := []int{1}
	create := map[string][]float64{"etcd": {123, 199, 180, 193, 231, 253}, "zookeeper": {131, 319, 312, 271, 296, 324}}
	stores := func(repeats int) []comparisontest.Record {
		return changed(measured(repeats, side{"etcd", 1, driver.DurableFsync, one}, side{"zookeeper", 1, driver.DurableFsync, one}), func(r *comparisontest.Record) {
			r.Phase, r.Op, r.Throughput = "create", "create", create[r.Store][r.Repeat]
		})
	}
	setups := changed(stores(6), func(r *comparisontest.Record) { r.Store, r.Labels = "etcd", map[string]string{"setup": r.Store[:1]} })
	for name, c := range map[string]struct {
		records []comparisontest.Record
		want    string
	}{
		"stores":          {stores(6), "\ncreate: zookeeper is 1.38× as fast as etcd (95 % CI 1.13 to 1.68)\n"},
		"setups":          {setups, "\ncreate: setup z is 1.38× as fast as setup e (95 % CI 1.13 to 1.68)\n"},
		"too few repeats": {stores(3), ""},
		"only nodes vary": {measured(6, side{"etcd", 1, driver.DurableFsync, []int{1, 3}}), ""},
	} {
		var got strings.Builder
		compared := comparisontest.Compare(t, c.records)
		if err := PrintVerdicts(&got, compared.BetweenSetups(), compared); err != nil || got.String() != c.want { //nolint:staticcheck // the deprecated API must keep working
			t.Errorf("%s: %q, %v; want %q", name, got.String(), err, c.want)
		}
	}
}

func TestVerdictMentionsUnsteadyRuns(t *testing.T) {
	m := comparisontest.Measured(t, measured(6, side{"a", 1, driver.DurableFsync, []int{1, 3}}, side{"b", 2, driver.DurableFsync, []int{1, 3}}))
	m.Unsettled = map[int64]bool{m.Runs[0].ID: true} // store a on one node
	c, err := comparison.Of(m)
	if err != nil {
		t.Fatal(err)
	}
	if got := Verdicts(c.BetweenSetups()[0]); len(got) != 2 || !strings.HasSuffix(got[0], notSteady) || strings.HasSuffix(got[1], notSteady) { //nolint:staticcheck // the deprecated API must keep working
		t.Errorf("%q", got)
	}
}
