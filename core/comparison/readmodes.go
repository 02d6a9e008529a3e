package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// readMode is the key whose value is the requested read consistency.
const readMode = "reads"

// aboutFreshness reports whether stale reads are among the workload's primary metrics.
func (l *Workload) aboutFreshness() bool { return l.Answers.Has(metric.StaleReads) }

// readModes returns the claim about a comparison of read modes. It has no cases for any other
// comparison.
func (s *Summary) readModes(l *Workload) (claim finding.ReadModes) {
	d := s.Differences
	if len(s.Ranking) == 0 || !l.aboutFreshness() || !slices.Equal(d.By, []string{readMode}) {
		return claim
	}
	claim.Metric, claim.Omitted = metric.Of(metric.StaleReads), s.primaryGaps(l)
	mode := func(rows []*Row) finding.ReadMode {
		r := rows[0]
		weakened := r.Setup.Reads == driver.Linearizable && r.reads() != driver.Linearizable
		return finding.ReadMode{Requested: r.Value(readMode), Weakened: weakened, Stale: anomalyValues(claim.Metric, rows)}
	}
	for _, c := range d.Compared() {
		if c.Primary && c.Row.Op == sample.OpGet.String() && c.Table.definition().Group == metric.Throughput && c.Ratio().Known() {
			claim.Cases = append(claim.Cases, finding.ReadModeCase{
				Series: selection.Name(s.Keys, c.Row.Values), Phase: nameIf(len(l.Phases) > 1, c.Row.Phase),
				Side: mode(c.Row.samples[c.Side].rows), Baseline: mode(c.Row.samples[0].rows), Speedup: c.Ratio().plain().Inverse(),
			})
		}
	}
	return claim
}
