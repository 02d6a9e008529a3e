package comparison_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestMessagesHaveLabelsAndValuesKeepNames(t *testing.T) {
	m := comparisontest.Measured(t, []comparisontest.Record{
		{Run: 1, Store: "redis", StoreVersion: "Valkey 8.0.1", Phase: "set", Op: "set", Ops: 10, Throughput: 10, HeldBy: driver.Primary},
		{Run: 2, Store: "zookeeper", Phase: "set", Op: "set", Ops: 10, Throughput: 10},
	})
	m.ShownAs = &storename.Sides{Renames: []storename.Rename{{Key: "store", Value: "zookeeper", Name: "Today"}}}
	c, err := comparison.Aggregate(m)
	if err != nil {
		t.Fatal(err)
	}
	w := c.Workloads[0]
	i := slices.IndexFunc(w.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.UnequalGuarantees.Code })
	if i < 0 {
		t.Fatalf("no warning of unequal guarantees among %v", w.Caveats)
	}
	message := w.Caveats[i].Message
	value := w.Caveats[i].Strings["guarantees"]
	for at, label := range []string{"Valkey", "Today"} {
		s := w.Series[at]
		if !strings.HasPrefix(s.Name, s.Store) || !strings.HasPrefix(s.Label, label) {
			t.Errorf("the series of %s has the name %q and the label %q", s.Store, s.Name, s.Label)
		}
		if !strings.Contains(message, label) || strings.Contains(message, s.Store) || !strings.Contains(value, s.Store) {
			t.Errorf("for %s, the warning has the message %q and the value %q", s.Store, message, value)
		}
	}
}
