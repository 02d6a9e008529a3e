package experiment

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
)

// This file plans an experiment that repeats until its headline is decided: see Terms.Budget.

// checkHeadline rejects a spec that has a budget, but not exactly one headline to decide.
func (s Spec) checkHeadline() error {
	switch {
	case s.Precision < 0 || s.Precision >= 1:
		return fmt.Errorf("invalid precision %v: want a fraction between 0 and 1", s.Precision)
	case s.Budget == 0 && s.Precision > 0:
		return errors.New("`precision` needs a `budget`, and no `fail_on` or `raise`")
	case s.Budget == 0:
		return nil
	case s.Budget < 0:
		return fmt.Errorf("invalid budget %v: want a positive duration", s.Budget)
	case s.ReuseClusters:
		return errors.New("a budget for deciding the headline cannot be combined with reused clusters, whose runs count as one repeat")
	case len(s.Workloads) != 1:
		return fmt.Errorf("a budget without `fail_on` or `raise` needs one workload, whose headline it decides, but the experiment has %d", len(s.Workloads))
	case s.of(s.Workloads[0]).Repeat > stats.MostLooks:
		invalid := errkind.Errorf(ErrNumber, "invalid number of repeats for an experiment with a budget: want at most %d", stats.MostLooks)
		return hint.With(hint.ChangeRepeat, invalid)
	}
	return nil
}

// HeadlineRuns returns those of the pending runs that an experiment with [experimentplan.Terms.Budget] would execute
// if its headline stayed decided, or undecided. With [experimentplan.Terms.Precision], a decided headline must also be precise.
//
// A repeat in which a run has ended is always completed. Another begins only if it fits into the
// budget even when it takes as long as the slowest so far. Unless a paired experiment has
// reached its precision, a decided headline still gets the repeats that the confidence interval of a median
// needs, as far as they fit into half of the budget.
func (p *Plan) HeadlineRuns(pending []Run, archived []record.Run, decided bool) []Run {
	spent, steps := p.timeSpent(archived)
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
	fewest := experimentplan.FirstStop(p.Paired, p.Precision)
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
	return slices.DeleteFunc(slices.Clone(pending), func(run Run) bool { return !chosen[run.Repeat] })
}
