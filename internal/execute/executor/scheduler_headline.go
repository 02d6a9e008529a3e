package executor

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// HeadlineRuns returns those of the pending runs that an experiment with [design.Terms.Budget] would execute
// if its headline stayed decided, or undecided. With [design.Terms.Precision], a decided headline must also be precise.
//
// A repeat in which a run has ended is always completed. Another begins only if it fits into the
// budget even when it takes as long as the slowest so far. Unless a paired experiment has
// reached its precision, a decided headline still gets the repeats that the confidence interval of a median
// needs, as far as they fit into half of the budget.
func HeadlineRuns(p *experiment.Plan, pending []experiment.Run, archived []record.Run, decided bool) []experiment.Run {
	spent, steps := timeSpent(p, archived)
	repeats := map[int]time.Duration{}
	for s, took := range steps {
		repeats[s.repeat] += took
	}
	chosen := map[int]bool{}
	var slowest time.Duration
	for repeat, took := range repeats {
		chosen[repeat] = true
		slowest = max(slowest, took)
	}
	fewest := design.FirstStop(p.Paired, p.Precision)
	wanted := stats.Enough
	if p.Paired && p.Precision > 0 {
		wanted = fewest
	}
	limit, most := p.Budget, max(wanted, len(chosen)+1)
	if decided && len(chosen) >= fewest {
		limit, most = p.Budget/2, wanted
	}
	for _, run := range pending {
		if !chosen[run.Repeat] && len(chosen) < most && spent+slowest < limit {
			chosen[run.Repeat] = true
			spent += slowest
		}
	}
	return slices.DeleteFunc(slices.Clone(pending), func(run experiment.Run) bool { return !chosen[run.Repeat] })
}
