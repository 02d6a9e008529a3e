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
	repeat    pacedRuns // the runs that every repeat has
	once      pacedRuns // the runs that are not repeated
	focused   bool      // it may use only half of its budget to refine a decided headline
}

// pacedRuns is a number of runs, and the time that they take together.
type pacedRuns struct {
	count int
	took  time.Duration
}

func (p *pacedRuns) add(took time.Duration) {
	p.count++
	p.took += took
}

// scaledTo predicts the time of `count` such runs, if fewer were measured.
func (p pacedRuns) scaledTo(count int) pacedRuns {
	measured := max(p.count, 1)
	return pacedRuns{count, p.took * time.Duration(max(count, measured)) / time.Duration(measured)}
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
	pace := Pace{
		Budget:    budget,
		NeedsFlag: p.SoftBudget && p.Suite == nil,
		focused:   p.Gate == nil && slices.ContainsFunc(p.Runs, RunTerms.IsFocused),
	}
	var repeated, single int
	for _, r := range p.Runs {
		if r.Once {
			single++
		} else if r.Repeat == 0 {
			repeated++
		}
	}
	slowest, once := p.measurePace(archived)
	pace.repeat = slowest.scaledTo(repeated)
	if single > 0 && once.count == 0 { // they are still to come
		once.add(slowest.took / time.Duration(max(slowest.count, 1)))
	}
	pace.once = once.scaledTo(single)
	return pace
}

// measurePace returns the slowest repeat without the runs that are not repeated, and those runs.
func (p *Plan) measurePace(archived []*record.Run) (slowest, once pacedRuns) {
	superseded := Superseded(archived)
	repeats := map[int]pacedRuns{}
	for r, took := range TimeSpent(archived) {
		switch {
		case superseded[r] || r.Position < 0 || r.Position >= len(p.Runs):
		case p.Runs[r.Position].Once:
			once.add(took)
		default:
			repeat := repeats[r.Repeat]
			repeat.add(took)
			repeats[r.Repeat] = repeat
			if repeat.took >= slowest.took {
				slowest = repeat
			}
		}
	}
	if len(repeats) == 1 { // the time between two repeats has not been measured
		slowest.took += usualGap
	}
	return slowest, once
}

// TimeFor predicts how long a new experiment with a number of repeats takes.
func (p Pace) TimeFor(repeats int) time.Duration {
	return time.Duration(repeats)*p.repeat.took + p.once.took
}

// BudgetFor returns the budget with which a new experiment can have a number of repeats. It is never
// below the present one. `lengthened` means that short phases get their default durations.
func (p Pace) BudgetFor(repeats int, lengthened bool) time.Duration {
	if p.Budget == 0 {
		return 0
	}
	expected := p.TimeFor(repeats)
	if lengthened {
		expected += time.Duration(repeats*p.repeat.count+p.once.count) * lengthenedBy
	}
	if p.focused {
		expected *= 2
	}
	return max(p.Budget, BudgetFor(expected))
}
