package bisect

import (
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/culprit"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// Plan says what a bisection will do. It is also the document for --json.
type Plan jsondoc.BisectionPlan

// Plan returns the bisection's plan.
func (b *Bisection) Plan() Plan {
	run := experiment.Masked(b.round.Runs)[0]
	p := Plan{
		Version: jsondoc.Version, Workload: run.Workload, Store: run.Store, Nodes: run.Nodes, Threads: run.Threads, Params: run.Params,
		Paired: b.round.IsPaired(run), Metric: b.metric.String(), Notes: b.source.Notes(),
		RunSeconds: (b.round.Estimate(b.round.Runs) / 2).Round(100 * time.Millisecond).Seconds(),
	}
	p.DurationUnknown = !b.round.Estimates(b.round.Runs)[0].Known()
	p.Revisions = moreslices.Map(b.source.Revisions(), revisionOf)
	p.FewestRuns = fewestRuns(len(p.Revisions))
	return p
}

// String describes the plan in two lines.
func (p Plan) String() string {
	last := len(p.Revisions) - 1
	design := "interleaved"
	if p.Paired {
		design = "paired"
	}
	return fmt.Sprintf("%s after %s, up to %s\n%s on %s, %s, %s, %s: %s", count(last, p.Revisions[0]), p.Revisions[0].Name, p.Revisions[last].Name,
		p.Workload, p.Store, format.Count(p.Nodes, "node"), format.Count(p.Threads, "thread"), design, format.Pairs(p.Params))
}

// fewestRuns returns the number of runs of a search for a large change in the last of some revisions.
func fewestRuns(revisions int) (runs int) {
	s := culprit.New(revisions)
	for next, ok := s.Next(); ok; next, ok = s.Next() {
		rounds := make([][]float64, next.Rounds)
		for i := range rounds {
			for _, position := range positions(next) {
				runs++
				value := 1 + 1e-6*float64(runs%7) // a test needs some variance
				if position == revisions-1 {
					value *= 2
				}
				rounds[i] = append(rounds[i], value)
			}
		}
		s.Record(next, rounds)
	}
	return runs
}
