package exchange_test

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/listing"
	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestOnlyAnImportWithoutRunsIsPassedOver(t *testing.T) {
	for name, c := range map[string]struct {
		plan      string
		counted   []int64
		resumable int64
	}{
		"imported": {`{"version":1,"runs":[]}`, []int64{1}, 0},
		"measured": {`{"version":1,"runs":[{}]}`, []int64{2, 1}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			a := opened(t)
			imported(t, a, given(t, basic+"\ns,get,5\n", exchange.CSV))
			_, err := a.BeginExperiment(t.Context(), record.Experiment{Plan: json.RawMessage(c.plan)})
			if err != nil {
				t.Fatal(err)
			}
			open := func() (*archive.Archive, error) { return a, nil }
			counted, err := results.Shorthand(t.Context(), open, time.Now()).Newest("experiment")
			if err != nil || !slices.Equal(counted, c.counted) {
				t.Errorf("last and previous are %v, %v; want %v", counted, err, c.counted)
			}
			_, resumable, err := a.Newest(t.Context())
			if err != nil || resumable != c.resumable {
				t.Errorf("the newest measured experiment is %d, %v; want %d", resumable, err, c.resumable)
			}
			if listed := listing.Describe(t.Context(), a, 2); (listed.State == "imported") != (name == "imported") {
				t.Errorf("listed as %+v", listed)
			}
			merged, err := opened(t).Merge(t.Context(), a, archive.MergeOptions{}, func(int, int) {})
			if err != nil || merged.Experiments != len(c.counted) {
				t.Errorf("merged %+v, %v", merged, err)
			}
		})
	}
}
