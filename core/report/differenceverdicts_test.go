package report

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/values/warning"
)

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
		want    bool
	}{
		"stores":          {stores(6), true},
		"setups":          {setups, true},
		"too few repeats": {stores(3), false},
		"only nodes vary": {measured(6, side{"etcd", 1, driver.DurableFsync, []int{1, 3}}), false},
	} {
		var got strings.Builder
		compared := comparisontest.Compare(t, c.records)
		if err := PrintVerdicts(&got, compared.BetweenSetups(), compared); err != nil || strings.Contains(got.String(), "1.4×") != c.want || (got.Len() > 0) != c.want { //nolint:staticcheck // the deprecated API must keep working
			t.Errorf("%s: %q, %v; want %t", name, got.String(), err, c.want)
		}
	}
}

func TestVerdictMentionsUnsteadyRuns(t *testing.T) {
	m := comparisontest.Measured(t, measured(6, side{"a", 1, driver.DurableFsync, []int{1, 3}}, side{"b", 2, driver.DurableFsync, []int{1, 3}}))
	m.Unsettled = map[int64]bool{}
	for _, r := range m.Runs {
		m.Unsettled[r.ID] = r.Store == "a"
	}
	c, err := comparison.Of(m)
	if err != nil {
		t.Fatal(err)
	}
	if got := Verdicts(c.BetweenSetups()[0]); !strings.Contains(strings.Join(got, " "), warning.NotSteady.Code) { //nolint:staticcheck // the deprecated API must keep working
		t.Errorf("%q", got)
	}
}
