package comparison

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestSingleNodesThatWereAskedForSequentialReadsAreComparable(t *testing.T) {
	for name, c := range map[string]struct {
		setup driver.Setup
		want  string
	}{
		"one node":                    {driver.Setup{Nodes: 1, Reads: driver.Sequential}, ""},
		"three nodes":                 {driver.Setup{Nodes: 3, Reads: driver.Sequential}, UnequalGuarantees},
		"one endpoint of any cluster": {driver.Setup{Nodes: 1, Reads: driver.Sequential, External: true}, UnequalGuarantees},
		"less than was asked for":     {driver.Setup{Nodes: 1, Reads: driver.Linearizable}, UnequalGuarantees},
	} {
		declaring := func(reads driver.Consistency) DeclaredSetup {
			return DeclaredSetup{c.setup, driver.Guarantees{Durability: driver.DurableFsync, HeldBy: driver.Majority, Reads: reads}}
		}
		got := declaring(driver.Linearizable).Incomparable(declaring(driver.Sequential))
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
