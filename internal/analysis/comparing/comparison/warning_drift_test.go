package comparison_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestWarnsOfPerformanceDrift(t *testing.T) {
	const said = "performance drifted: all series were 50 % faster in one repeat than in another"
	all := func(int, int) bool { return true }
	cases := map[string]struct {
		series  int
		faster  func(series, repeat int) bool // faster by 50 %
		missing func(series, repeat int) bool
		want    bool
	}{
		"all in one repeat":       {4, func(_, repeat int) bool { return repeat == 5 }, nil, true},
		"all the time":            {4, all, nil, false},
		"one of them":             {4, func(series, repeat int) bool { return series == 0 && repeat == 5 }, nil, false},
		"too few to tell":         {3, func(_, repeat int) bool { return repeat == 5 }, nil, false},
		"a repeat that is broken": {4, func(_, repeat int) bool { return repeat == 5 }, func(series, repeat int) bool { return repeat == 5 && series > 0 }, false},
	}
	for name, c := range cases {
		var records []comparisontest.Record
		for repeat := range 6 {
			for series := range c.series {
				if c.missing != nil && c.missing(series, repeat) {
					continue
				}
				r := comparisontest.NewRecord("etcd", 1, series+1, "set", float64(100*(series+1)))
				if c.faster(series, repeat) {
					r.Throughput *= 1.5
				}
				r.Experiment, r.Repeat = 1, repeat
				records = append(records, r)
			}
		}
		got := slices.ContainsFunc(warnings(t, records), func(w string) bool { return strings.HasPrefix(w, said) })
		if got != c.want {
			t.Errorf("%s: %q", name, warnings(t, records))
		}
	}
}
