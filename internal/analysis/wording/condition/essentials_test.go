package condition_test

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestAWeakenedGuaranteeIsEssential(t *testing.T) {
	type run = comparisontest.Record
	warn := func(kind *warning.Kind) func(*run) {
		return func(r *run) { r.WarningDetails = []record.Warning{{Code: kind.Code, Severity: record.SeverityCaution}} }
	}
	for name, c := range map[string]struct {
		change func(*run)
		want   []condition.Kind
	}{
		"full guarantees":            {func(*run) {}, nil},
		"all nodes":                  {func(r *run) { r.HeldBy = driver.AllNodes }, nil},
		"an option":                  {func(r *run) { r.Options = map[string]string{"quota": "2"} }, nil},
		"no fsync":                   {func(r *run) { r.Durability = driver.DurableMemory }, []condition.Kind{condition.Settings}},
		"a periodic fsync":           {func(r *run) { r.Durability = driver.DurableInterval }, []condition.Kind{condition.Settings}},
		"no replication":             {func(r *run) { r.HeldBy = driver.Primary }, []condition.Kind{condition.Writes}},
		"a contradicted fsync":       {warn(warning.DurabilityContradicted), []condition.Kind{condition.Writes}},
		"a contradicted replication": {warn(warning.ReplicationContradicted), []condition.Kind{condition.Writes}},
		"a tmpfs":                    {warn(warning.DataInMemory), []condition.Kind{condition.Memory}},
		"sequential reads":           {func(r *run) { r.Promised = driver.Sequential }, []condition.Kind{condition.Reads}},
		"stale reads":                {func(r *run) { r.Promised = driver.Stale }, []condition.Kind{condition.Reads}},
	} {
		t.Run(name, func(t *testing.T) {
			plan := comparisontest.SimplePlan("ab", 1).With(func(r *run) {
				r.Op = "get"
				if r.Store == "a" {
					c.change(r)
				}
			})
			essential := condition.Of(comparisontest.Workload(t, comparisontest.InOrder(plan))).Essential()
			var got []condition.Kind
			for _, f := range essential {
				got = append(got, f.Kind)
				if f.Store == "b" {
					t.Errorf("the other store has %+v", f)
				}
			}
			if !slices.Equal(got, c.want) || len(essential.Sentences()) != len(c.want) {
				t.Errorf("got %q as %q, want %q", got, essential.Sentences(), c.want)
			}
		})
	}
}
