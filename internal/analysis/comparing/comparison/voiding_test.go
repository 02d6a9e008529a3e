package comparison_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestPartlyTestedMetricNeverPasses(t *testing.T) {
	for _, m := range metric.All() {
		if !m.Anomaly {
			continue
		}
		w := warning.PartlyTested.New(warning.Phase("p"), warning.String("metric", cmp.Or(m.DetailOf, m.Name)), warning.Detail("planted cause"))
		w.Text = w.Message
		var records []comparisontest.Record
		for i := range 16 {
			records = append(records, comparisontest.Record{
				Run: int64(i + 1), Store: []string{"a", "b"}[i%2], Repeat: i / 2, Position: i, Phase: "p", Op: "get", Ops: 1000, Throughput: float64(1000 + i%3),
				Values: map[string]float64{m.Name: 0.1}, Warnings: []string{w.Text}, WarningDetails: []record.Warning{w},
			})
		}
		measured := comparisontest.Measured(t, records)
		measured.Metrics = []string{m.Name}
		c, err := reader.Of(measured)
		if err != nil {
			t.Fatal(err)
		}
		all, err := difference.By(c, []string{"store"}, "a")
		if err != nil {
			t.Fatal(err)
		}
		for text, passes := range map[string]bool{m.Name + ">+50%": false, "throughput<-50%": true} {
			threshold, err := difference.ParseThreshold(text)
			if err != nil {
				t.Fatal(err)
			}
			_, err = comparisontest.CheckThresholds(all, []comparison.Threshold{threshold})
			if (err == nil) != passes || err != nil && !strings.Contains(err.Error(), "planted cause") {
				t.Errorf("%s with a partly tested %s: %v", text, m.Name, err)
			}
		}
	}
}
