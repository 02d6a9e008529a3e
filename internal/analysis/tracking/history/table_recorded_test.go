package history_test

import (
	"slices"
	"strings"
	"testing"
)

func TestAChangedGuaranteeIsNamedWithoutATest(t *testing.T) {
	for _, durability := range []string{"fsync", "memory"} {
		once := week{version: "1.0", alpha: 1, machine: 1, alone: true, rough: true}
		results := resultsOf([]week{once, once}, noNoise)
		for i, value := range []string{"fsync", durability} {
			for _, c := range results[i].Cases {
				c.Values[0].Conditions["durability"] = value
			}
		}
		_, answer := analyze(results)
		table := answer.ByFirstChange()[0]
		changed := durability != "fsync"
		named := strings.Contains(table.Headline, "durability went from fsync to memory")
		unlike := slices.ContainsFunc(table.Limits, func(note string) bool { return strings.Contains(note, "like for like") })
		if table.Tested() || named != changed || unlike != changed {
			t.Errorf("with %s: %q, %q", durability, table.Headline, table.Limits)
		}
	}
}
