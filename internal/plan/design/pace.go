package design

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// lengthenedBy is a generous guess of the time that a run gains when its phases get their default durations.
const lengthenedBy = 30 * time.Second

// Pace is how quickly an experiment spent its budget. The zero value is that of an experiment without one.
type Pace struct {
	Budget time.Duration
	// NeedsFlag means that the budget is a default, which a command with --repeat would not get.
	NeedsFlag bool
	repeat    time.Duration // the duration of the largest repeat
	runs      int           // in that repeat
	once      int           // those of them that are not repeated
	focused   bool          // it may use only half of its budget to refine a decided headline
}

// Pace needs all archived runs of the plan's experiment. Paired runs overlap, so a part of them
// would seem to take as long as the whole round.
func (p *Plan) Pace(archived []*record.Run) Pace {
	budget := p.Budget
	if p.Gate != nil {
		budget = p.Gate.Budget
	}
	if budget == 0 {
		return Pace{}
	}
	size := RepeatSize(p.Runs, func(r Run) int { return r.Repeat })
	return Pace{
		Budget:    budget,
		NeedsFlag: p.SoftBudget && p.Suite == nil,
		repeat:    RepeatTime(archived, size),
		runs:      size,
		once:      len(slices.DeleteFunc(slices.Clone(p.Runs), func(r Run) bool { return !r.Once })),
		focused:   p.Gate == nil && slices.ContainsFunc(p.Runs, Run.IsFocused),
	}
}

// BudgetFor returns the budget with which a new experiment can have a number of repeats. It is never
// below the present one. `lengthened` means that short phases get their default durations.
func (p Pace) BudgetFor(repeats int, lengthened bool) time.Duration {
	if p.Budget == 0 {
		return 0
	}
	each := p.repeat
	if lengthened {
		each += time.Duration(max(p.runs-p.once, 0))*lengthenedBy + time.Duration(p.once)*lengthenedBy/time.Duration(max(repeats, 1))
	}
	if p.focused {
		each *= 2
	}
	return max(p.Budget, BudgetFor(repeats, each))
}
