package compose

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/viewtest"
)

func TestANarrowTableHasTheThroughputPerThreadOnlyIfItsWorkloadListsIt(t *testing.T) {
	for answers, want := range map[string]bool{"": false, "answers: {figures: [throughput-per-thread]},": true} {
		var records []comparisontest.Record
		for _, r := range viewtest.Measured(1, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: []int{1, 3}}) {
			r.Definition = "{name: w, version: 1, summary: s, source: t, keys: {space: shared, count: 10}, values: {size: 10}," + answers +
				"phases: [{name: set, mix: {set: 1}, for: 1s}, {name: get, mix: {get: 1}, for: 1s}]}"
			for _, op := range []string{"set", "get"} {
				r.Phase, r.Op = op, op
				r.Throughput = 4370
				records = append(records, r)
			}
		}
		out := fixedWidth{columns: 30}
		err := Printer{More: "--notes"}.Print(&out, comparisontest.Compare(t, records))
		if err != nil || !strings.Contains(out.String(), "4,370") || strings.Contains(out.String(), " 437") != want {
			t.Errorf("%q: %v\n%s", answers, err, &out)
		}
	}
}

func TestClientGroupsHaveTheOfferedRateOnlyIfOneMissedIt(t *testing.T) {
	for achieved, want := range map[float64]bool{200: false, 120: true} {
		var records []comparisontest.Record
		for _, r := range viewtest.Measured(4, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: []int{1}}, viewtest.Side{Store: "b", Factor: 1, Durability: driver.DurableFsync, Nodes: []int{1}}) {
			r.Definition = "{name: w, version: 1, summary: s, source: t, keys: {space: shared, count: 10}, values: {size: 10}, phases: [{name: load, " +
				"for: 1s, groups: [{name: pods, threads: 1, rate: 200, mix: {set: 1}}, {name: readers, threads: 1, mix: {get: 1}}]}]}"
			r.Phase = "load"
			r.Op = "get"
			r.Group = record.Group{Name: "readers", Threads: 1}
			records = append(records, r)
			r.Op = "set"
			r.Group = record.Group{Name: "pods", Threads: 1, OfferedRate: 200}
			r.Throughput = achieved
			r.Ops = int64(10 * achieved)
			records = append(records, r)
		}
		out := fixedWidth{columns: 120}
		err := Printer{More: "--notes"}.Print(&out, comparisontest.Compare(t, records))
		if err != nil || strings.Contains(out.String(), "offered/s") != want {
			t.Errorf("%v of 200 requests a second: %v\n%s", achieved, err, &out)
		}
	}
}
