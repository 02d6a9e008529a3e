package kinds

import (
	"github.com/benchctl/benchctl/core/comparison"
)

// keepsUp is the fraction of the offered rate below which an open loop counts as saturated.
// Requests then queue up, so latency reflects the run's length rather than the store's speed.
const keepsUp = 0.98

// isSaturated reports whether a series fell behind the offered rate in a part's client group
// or phase. The result of a rate search never counts as saturated.
func isSaturated(s *comparison.Series, of comparison.Part) bool {
	p := s.Load(of)
	return p.Offered.N > 0 && p.Searches == 0 && p.Throughput.Value+p.Slack < keepsUp*p.Offered.Value
}
