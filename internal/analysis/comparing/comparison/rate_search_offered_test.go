package comparison

import (
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestParseSearchResult(t *testing.T) {
	for detail, want := range map[string]record.Offered{
		"p99 < 500ms is kept at 200 arrivals a second, the highest rate that was to be tried": {Rate: 200, Bound: record.BoundKept},
		"p99 < 10ms is kept at 1.04858e+06 arrivals a second, and broken at 1.09e+06":         {Rate: 1048580, Bound: record.BoundKept},
		"no rate keeps p99 < 1ms: 12.5 arrivals a second, the lowest, break it":               {Rate: 12.5, Bound: record.BoundBroken},
		"p99 < 1ms is kept at NaN arrivals a second":                                          {},
		"50 arrivals a second: p99 24.15 ms: kept":                                            {},
	} {
		if got := parseSearchResult(detail); got != want {
			t.Errorf("%q: got %+v, want %+v", detail, got, want)
		}
	}
}
