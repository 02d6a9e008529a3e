package archive

import (
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// isUncounted is the SQL condition for a row whose successes no total includes: see [sample.Op.InTotal].
var isUncounted = isOp(func(op sample.Op) bool { return !op.InTotal() })

// isOp returns the SQL condition that a row's operation has a property.
func isOp(has func(sample.Op) bool) string {
	var names []string
	for _, op := range sample.Ops() {
		if has(op) {
			names = append(names, op.String())
		}
	}
	return "(op in ('" + strings.Join(names, "', '") + "'))"
}

// runTotals reduces the measured summaries of one run to the throughput and p99 of a record.Line.
type runTotals struct {
	phases   []phaseTotal
	p99      int64
	lacksP99 bool
}

type phaseTotal struct {
	name                string
	throughput, seconds float64
	unknown             bool // an imported operation has no throughput
}

func (t *runTotals) reset() { *t = runTotals{phases: t.phases[:0]} }

// add adds the summary of an operation that the threads executed.
func (t *runTotals) add(s *record.Summary) {
	t.addThroughput(s)
	t.addLatency(s)
}

func (t *runTotals) addThroughput(s *record.Summary) {
	i := len(t.phases) - 1
	for i >= 0 && t.phases[i].name != s.Phase {
		i--
	}
	if i < 0 {
		i = len(t.phases)
		t.phases = append(t.phases, phaseTotal{name: s.Phase})
	}
	p := &t.phases[i]
	p.throughput += s.Throughput
	p.seconds = max(p.seconds, s.Seconds)
	allFailed := s.Ops == 0 && s.Errors > 0
	p.unknown = p.unknown || s.Throughput == 0 && !allFailed
}

func (t *runTotals) addLatency(s *record.Summary) {
	// An import may give a percentile without the number of operations.
	t.lacksP99 = t.lacksP99 || s.P99NS <= 0 || s.Ops > 0 && !stats.Carries(s.Ops, 99)
	t.p99 = max(t.p99, s.P99NS)
}

// throughput returns the mean throughput of the phases, weighted by their durations, or 0 if it
// is unknown.
func (t *runTotals) throughput() float64 {
	var ops, seconds float64
	for _, p := range t.phases {
		switch {
		case p.unknown:
			return 0
		case len(t.phases) == 1:
			return p.throughput
		case p.seconds <= 0:
			return 0
		}
		ops += p.throughput * p.seconds
		seconds += p.seconds
	}
	if seconds == 0 {
		return 0
	}
	return ops / seconds
}

// worstP99 returns the highest p99, or 0 if any is unknown, because that one may be the highest.
func (t *runTotals) worstP99() int64 {
	if t.lacksP99 {
		return 0
	}
	return t.p99
}
