package comparison_test

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestAPercentileFromFewSamplesHasAWarning(t *testing.T) {
	for name, c := range map[string]struct {
		samples   int64
		requested []string
		want      string
	}{
		"100 samples":       {100, []string{"p99"}, "p94.6 p99.8"},
		"enough samples":    {1000, []string{"p99"}, ""},
		"too few for a p99": {99, []string{"p99"}, ""},
		"p99 is not shown":  {100, nil, ""},
		"the median":        {10, []string{"p50"}, ""},
		"p99.9":             {1000, []string{"p99", "p999"}, "p99.44 p99.98"},
		"the lowest counts": {100, []string{"p99", "p999"}, "p94.6 p99.8"},
	} {
		t.Run(name, func(t *testing.T) {
			var runs comparisontest.ScoredRuns
			for _, store := range []string{"a", "b"} {
				runs.Add("w", store, 100, func(r *comparisontest.Record) { r.Ops = c.samples })
			}
			m := comparisontest.Measured(t, runs)
			m.Metrics = c.requested
			compared, err := reader.Of(m)
			if err != nil {
				t.Fatal(err)
			}
			var got string
			for _, caveat := range slices.DeleteFunc(compared.Caveats, func(w comparison.Caveat) bool { return w.Code != warning.FewTailSamples.Code }) {
				got += caveat.Strings["low"] + " " + caveat.Strings["high"]
			}
			if got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
