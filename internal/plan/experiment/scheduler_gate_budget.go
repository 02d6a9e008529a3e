package experiment

import (
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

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
			p.Repeat = design.HeadlineRepeats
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
			invalid := usererr.Errorf(ErrNumber, "invalid number of repeats %d for a gate with a budget: want at most %d", n, stats.MostLooks)
			return usererr.With(usererr.ChangeRepeat, invalid)
		}
	}
	return nil
}
