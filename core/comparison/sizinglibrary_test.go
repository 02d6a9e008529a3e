package comparison

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/plugin/failover"
)

func TestALibrarysTimelineCountsTheRequestsServedInTime(t *testing.T) {
	const ms = time.Millisecond
	report := failover.LibraryReport{First: -100 * ms, Every: 125 * ms, Latencies: []int64{10, 50_000, 50_001, failover.NotServed, failover.NotServed, 10}}
	want := []ServedShare{{-250 * ms, 1}, {0, 0.5}, {250 * ms, 0}, {500 * ms, 1}}
	if got := libraryImpact(report, 50*ms).Served; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
