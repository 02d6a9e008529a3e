package experiment

import (
	"context"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
	"github.com/benchctl/benchctl/internal/values/yamlfile"
)

// Scheduler chooses the runs of an experiment with a budget.
type Scheduler interface {
	// Needed returns those of the pending runs that the gate would execute if its results stayed
	// as they are: see [Plan.WithinBudget].
	Needed(ctx context.Context, experiment int64, pending []Run) ([]Run, error)
}

// SetBudget makes the spec's gate adaptive, or gives it a fixed number of repeats if the budget is
// 0. An adaptive gate's repeat count of 1 is raised to MostBlocks.
func (s *Spec) SetBudget(budget time.Duration) {
	s.Gate.Budget = budget
	if budget > 0 && s.Repeat == 1 {
		s.Repeat = MostBlocks
	}
}

// gateSettings reads the top-level fields that apply to the thresholds of all workloads.
func (p *reading) gateSettings(top map[string]yamlfile.Entry) {
	field := func(name string, read func(yamlfile.Entry)) {
		p.Field(top, name, func(e yamlfile.Entry) {
			if p.Gate != nil {
				read(e)
			} else if p.Errors() == 0 {
				p.Fail(e.At, "%s needs a workload with `fail_on`", name)
			}
		})
	}
	if p.Capacity != nil {
		p.Field(top, "budget", func(e yamlfile.Entry) { p.Capacity.Budget = p.duration(e) })
		delete(top, "budget")
	} else if p.Gate == nil {
		p.Field(top, "budget", func(e yamlfile.Entry) { p.Budget = p.duration(e) })
		if _, given := top["repeat"]; !given && p.Budget > 0 {
			p.Repeat = experimentplan.HeadlineRepeats
		}
		delete(top, "budget")
	}
	field("budget", func(e yamlfile.Entry) {
		if _, given := top["repeat"]; given {
			p.Gate.Budget = p.duration(e)
		} else {
			p.SetBudget(p.duration(e))
		}
	})
	field("fail_on_inconclusive", func(e yamlfile.Entry) { p.Gate.FailOnInconclusive = p.Boolean(e) })
}

// checkBudget rejects an adaptive gate whose interim analyses cannot be planned.
func (s Spec) checkBudget() error {
	if s.Gate.Budget < 0 {
		return fmt.Errorf("invalid budget %v: want a positive duration", s.Gate.Budget)
	}
	for _, w := range s.Workloads {
		if n := s.of(w).Repeat; s.Adaptive() && n > stats.MostLooks {
			invalid := errkind.Errorf(ErrNumber, "invalid number of repeats %d for a gate with a budget: want at most %d", n, stats.MostLooks)
			return hint.With(hint.ChangeRepeat, invalid)
		}
	}
	return nil
}

// step identifies runs that a gate executes all or none of: the sides of one repeat.
type step struct {
	repeat int
	round  string
}

func (r Run) step() step { return step{r.Repeat, r.round()} }

// timeSpent returns how long the archived runs have taken in total, and how long each step has.
// Interrupted runs do not count.
func (p *Plan) timeSpent(archived []record.Run) (total time.Duration, steps map[step]time.Duration) {
	var planned []*record.Run
	for i, r := range archived {
		if r.Position >= 0 && r.Position < len(p.Runs) {
			planned = append(planned, &archived[i])
		}
	}
	steps = map[step]time.Duration{}
	for r, took := range experimentplan.TimeSpent(planned) {
		total += took
		steps[p.Runs[r.Position].step()] += took
	}
	return total, steps
}

// WithinBudget returns those of the pending runs that an adaptive gate still needs, given its
// archived runs and the workloads (name@version) whose results are undecided.
//
// A repeat of a workload is needed if the first interim analysis is still to come or the workload
// is undecided, and if it fits into the budget even when it takes as long as its slowest repeat.
// A repeat in which a run has ended is always completed. Times come from the archive, so a later
// reader can tell a gate whose budget has ended from one that was interrupted.
func (p *Plan) WithinBudget(pending []Run, archived []record.Run, undecided func(workload string) bool) (needed []Run) {
	spent, steps := p.timeSpent(archived)
	slowest, repeats, chosen := map[string]time.Duration{}, map[string]int{}, map[step]bool{}
	for s, took := range steps {
		slowest[s.round], chosen[s] = max(slowest[s.round], took), true
		repeats[s.round]++
	}
	for _, run := range pending {
		s := run.step()
		wanted := repeats[s.round] < stats.FirstLookEach || undecided(run.Workload)
		if !chosen[s] && wanted && spent+slowest[s.round] < p.Gate.Budget {
			chosen[s], spent = true, spent+slowest[s.round]
		}
		if chosen[s] {
			needed = append(needed, run)
		}
	}
	return needed
}

// budgetScheduler chooses the runs of a gate with a budget, or of a sizing experiment, again after
// every round.
type budgetScheduler struct{ fixedScheduler }

func (s budgetScheduler) start(ctx context.Context, q *queue) error {
	return q.choose(ctx, s.executor.Scheduler)
}

func (s budgetScheduler) update(ctx context.Context, q *queue, _ scheduledRound) error {
	if err := q.choose(ctx, s.executor.Scheduler); err != nil {
		return err
	}
	s.executor.Observer.Looked(q.needed)
	return nil
}
