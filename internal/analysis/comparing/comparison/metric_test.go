package comparison_test

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func TestErrorRateThresholds(t *testing.T) {
	// Failures per 10,000 operations, by repeat.
	none, some, more := []int64{0, 0, 0, 0, 0, 0}, []int64{50, 52, 48, 51, 49, 50}, []int64{100, 104, 96, 102, 98, 100}
	for name, c := range map[string]struct {
		baseline, next  []int64
		threshold, want string
	}{
		"no errors on either side":    {none, none, "error-rate>+0%", "passed"},
		"the same, in points":         {none, none, "error-rate>+0.1pp", "passed"},
		"errors appear":               {none, some, "error-rate>+1000%", "exceeded"},
		"beyond the points":           {none, some, "error-rate>+0.4pp", "exceeded"},
		"within the points":           {none, some, "error-rate>+0.6pp", "passed"},
		"one run is far worse":        {none, []int64{50, 50, 50, 50, 50, 9000}, "error-rate>+0.4pp", "exceeded"},
		"everything fails":            {none, slices.Repeat([]int64{10_000}, 6), "error-rate>+99pp", "exceeded"},
		"errors in half of the runs":  {none, []int64{0, 50, 0, 50, 0, 50}, "error-rate>+0.1pp", "unjudged"},
		"errors in one run":           {none, []int64{0, 0, 0, 0, 0, 50}, "error-rate>+10%", "blind"},
		"errors disappear":            {some, none, "error-rate>+0%", "passed"},
		"doubled":                     {some, more, "error_rate>+50%", "exceeded"},
		"not tripled":                 {some, more, "error-rate>+200%", "passed"},
		"too few repeats":             {none[:3], none[:3], "error-rate>+1pp", "unjudged"},
		"no errors to take a mean of": {none, none, "error-mean>+10%", "unjudged"},
	} {
		t.Run(name, func(t *testing.T) {
			m := comparisontest.Measured(t, comparisontest.Blocks(len(c.next), 1, func(r *comparisontest.Record) {
				r.Errors = map[string][]int64{"etcd": c.baseline, "zookeeper": c.next}[r.Store][r.Repeat]
				r.Ops = 10_000 - r.Errors
			}))
			criteria := difference.Criteria{Thresholds: comparisontest.Thresholds(t, c.threshold)}
			m.Metrics = strings.Split(criteria.Needs().Metrics, ",")
			compared, err := reader.Of(m)
			if err != nil {
				t.Fatal(err)
			}
			all, err := difference.By(compared, []string{"store"}, "")
			if err != nil {
				t.Fatal(err)
			}
			criteria.Judge(all)
			if _, err := json.Marshal(moreslices.Map(all, jsondoc.NewWorkloadDifferences)); err != nil {
				t.Error(err)
			}
			checked, err := comparisontest.CheckThresholds(all, criteria.Thresholds)
			got := "passed"
			switch one := checked[0]; {
			case err != nil:
				got = "unjudged"
			case len(one.Exceeded) > 0:
				got = "exceeded"
			case len(one.Unsure) > 0:
				got = "unsure"
			case one.Blind():
				got = "blind"
			}
			if got != c.want {
				t.Errorf("%s, want %s: %+v", got, c.want, checked[0])
			}
		})
	}
}

func TestParseMetrics(t *testing.T) {
	if got, err := comparison.ParseMetrics("p99.9, median,p999"); err != nil || !slices.Equal(got, []string{"p999", "p50"}) {
		t.Errorf("%q, %v", got, err)
	}
	for _, list := range []string{"p98", "p95,", "offered"} {
		if _, err := comparison.ParseMetrics(list); err == nil {
			t.Errorf("%q was accepted", list)
		}
	}
	for _, text := range []string{"p95>+1pp", "error-rate>+100pp"} {
		if _, err := difference.ParseThreshold(text); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}

// columnSource records which optional columns were read.
type columnSource struct {
	comparisontest.LenientSource
	columns []string
}

func (s *columnSource) FiguresWith(ctx context.Context, columns []string, ids ...int64) ([]record.Summary, error) {
	s.columns = columns
	return s.Figures(ctx, false, ids...)
}

func TestOnlyTheColumnsOfRequestedMetricsAreRead(t *testing.T) {
	everything, err := selection.Parse("")
	if err != nil {
		t.Fatal(err)
	}
	for metrics, want := range map[string][]string{"": nil, "error-rate": nil, "p95,service-mean": {"p95_ns", "service_mean_ns"}} {
		s := &columnSource{Source: &comparisontest.Source{Measured: comparisontest.Measured(t, comparisontest.Blocks(2, 1))}}
		if _, err := reader.Select(t.Context(), s, everything, difference.Needs{Metrics: metrics}); err != nil {
			t.Fatal(err)
		}
		if s.Latency || !slices.Equal(s.columns, want) {
			t.Errorf("%q: read the percentiles: %v, and %q; want only %q", metrics, s.Latency, s.columns, want)
		}
	}
}
