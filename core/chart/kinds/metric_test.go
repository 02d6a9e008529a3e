package kinds

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
)

func TestMetricOptionReplacesPrimaryMetrics(t *testing.T) {
	for kind, records := range map[string][]comparisontest.Record{"answers": costed(), "boxplot": costed(), "history": nightly(30, 20, 12)} {
		f := mustMake(t, kind, records, Options{Metric: "error-rate,p99.9"})
		labelled := func(label string, unit chart.Unit) func(chart.Panel) bool {
			return func(p chart.Panel) bool { return strings.HasSuffix(p.YLabel, label) && p.Y.Unit == unit }
		}
		others := slices.DeleteFunc(slices.Clone(f.Panels), labelled("error rate", chart.Share))
		if len(others) == len(f.Panels) || len(slices.DeleteFunc(others, labelled("p99.9 latency", chart.Time))) > 0 {
			t.Errorf("%s: panels %+v", kind, f.Panels)
		}
		if got := OptionsOf(f.Provenance).Metric; got != "error-rate,p99.9" {
			t.Errorf("%s: the provenance has the metrics %q", kind, got)
		}
	}
	if f := mustMake(t, "answers", costed(), Options{Metric: "cpu,memory"}); len(f.Panels) != 2 || !strings.HasPrefix(f.Title, "CPU time") {
		t.Errorf("%q has %d panels", f.Title, len(f.Panels))
	}
	for _, list := range []string{"p98", "outage"} {
		if _, err := made(t, "answers", costed(), Options{Metric: list}); err == nil {
			t.Errorf("%s was drawn", list)
		}
	}
}
