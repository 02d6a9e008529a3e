package experiment

import (
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

// SetBudget makes the spec's gate adaptive, or gives it a fixed number of repeats if the budget is
// 0. An adaptive gate's repeat count of 1 is raised to MaxBlocks.
func (s *Spec) SetBudget(budget time.Duration) {
	s.Gate.Budget = budget
	if budget > 0 && s.repeats() == 1 {
		s.Repeat = MaxBlocks
	}
}

// gateSettings reads the top-level fields that apply to the thresholds of all workloads.
func (r *reading) gateSettings(top map[string]yamlfile.Entry) {
	field := func(name string, read func(yamlfile.Entry)) {
		r.Field(top, name, func(e yamlfile.Entry) {
			if r.Gate != nil {
				read(e)
			} else if r.Errors() == 0 {
				r.Fail(e.At, "%s needs a workload with `fail_on`", name)
			}
		})
	}
	if r.Capacity != nil {
		r.Field(top, "budget", func(e yamlfile.Entry) { r.Capacity.Budget = r.duration(e) })
		delete(top, "budget")
	} else if r.Gate == nil {
		r.Field(top, "budget", func(e yamlfile.Entry) { r.Budget = r.duration(e) })
		if _, given := top["repeat"]; !given && r.Budget > 0 {
			r.Repeat = design.HeadlineRepeats
		}
		delete(top, "budget")
	}
	field("budget", func(e yamlfile.Entry) {
		if _, given := top["repeat"]; given {
			r.Gate.Budget = r.duration(e)
		} else {
			r.SetBudget(r.duration(e))
		}
	})
	field("fail_on_inconclusive", func(e yamlfile.Entry) { r.Gate.FailOnInconclusive = r.Boolean(e) })
}

// checkBudget rejects an adaptive gate whose interim analyses cannot be planned.
func (s Spec) checkBudget() error {
	if s.Gate.Budget < 0 {
		return fmt.Errorf("invalid budget %v: want a positive duration", s.Gate.Budget)
	}
	for _, w := range s.Workloads {
		if n := s.of(w).Repeat; s.Adaptive() && n > stats.MaxLooks {
			invalid := usererr.Errorf(ErrNumber, "invalid number of repeats %d for a gate with a budget: want at most %d", n, stats.MaxLooks)
			return usererr.With(usererr.ChangeRepeat, invalid)
		}
	}
	return nil
}

// budgetStep identifies runs that a gate executes all or none of: the sides of one repeat.
type budgetStep struct {
	repeat int
	round  string
}

func budgetStepOf(r PlannedRun) budgetStep { return budgetStep{r.Repeat, r.Round()} }

// timeSpent returns how long the archived runs have taken in total. For each step in which a run has ended, it
// also returns the time that another repeat would need again. Interrupted runs do not count.
func timeSpent(p *Plan, archived []record.Run) (total time.Duration, steps map[budgetStep]time.Duration) {
	var planned []*record.Run
	for i, r := range archived {
		if r.Position >= 0 && r.Position < len(p.Runs) {
			planned = append(planned, &archived[i])
		}
	}
	steps = map[budgetStep]time.Duration{}
	superseded := design.Superseded(planned)
	for r, took := range design.TimeSpent(planned) {
		total += took
		recurs := !p.Runs[r.Position].Once && !superseded[r]
		if !recurs && !p.wholeRepeats {
			took = 0
		}
		steps[budgetStepOf(p.Runs[r.Position])] += took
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
func WithinBudget(p *Plan, pending []PlannedRun, archived []record.Run, undecided func(workload string) bool) (needed []PlannedRun) {
	spent, steps := timeSpent(p, archived)
	slowest := map[string]time.Duration{}
	repeats := map[string]int{}
	chosen := map[budgetStep]bool{}
	for s, took := range steps {
		slowest[s.round] = max(slowest[s.round], took)
		chosen[s] = true
		repeats[s.round]++
	}
	for _, run := range pending {
		s := budgetStepOf(run)
		wanted := repeats[s.round] < stats.FirstLookEach || undecided(run.Workload)
		if !chosen[s] && wanted && spent+slowest[s.round] < p.Gate.Budget {
			chosen[s] = true
			spent += slowest[s.round]
		}
		if chosen[s] {
			needed = append(needed, run)
		}
	}
	return needed
}

// HeadlineRuns returns those of the pending runs that an experiment with [design.Terms.Budget] would execute
// if its headline stayed decided, or undecided. With [design.Terms.Precision], a decided headline must also be precise.
//
// A repeat in which a run has ended is always completed. Another begins only if it fits into the
// budget even when it takes as long as the slowest so far, or if the budget is soft and the first verdict needs it.
// Runs that are not repeated, and attempts that were replaced, spend the budget but make no repeat slower.
// Unless the experiment stops at its verdict, or is paired and has reached its precision, a decided headline still
// gets the repeats that the confidence interval of a median needs, as far as they fit into half of the budget.
func HeadlineRuns(p *Plan, pending []PlannedRun, archived []record.Run, decided bool) []PlannedRun {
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
	fewest := p.FirstStop()
	wanted := stats.Enough
	if p.StopAtVerdict || p.Paired && p.Precision > 0 {
		wanted = fewest
	}
	limit, maxRepeats := p.Budget, max(wanted, len(chosen)+1)
	if decided && len(chosen) >= fewest {
		limit, maxRepeats = p.Budget/2, wanted
	}
	for _, run := range pending {
		allowed := spent+slowest < limit || p.SoftBudget && len(chosen) < fewest
		if !chosen[run.Repeat] && len(chosen) < maxRepeats && allowed {
			chosen[run.Repeat] = true
			spent += slowest
		}
	}
	return moreslices.Filter(pending, func(run PlannedRun) bool { return chosen[run.Repeat] })
}
