package results

import (
	"context"

	"github.com/benchctl/benchctl/internal/analysis/judging/schedule"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// rules is what a kind of experiment makes of its archived runs.
type rules struct {
	// read returns the runs that count.
	read func(*Result, context.Context, *archive.Archive) (*concluded.Comparison, error)
	// judge sets the conclusion of a result whose runs have been read.
	judge func(*Result, context.Context, *archive.Archive) error
	// remaining chooses the runs that the experiment still needs.
	remaining schedule.Rule
}

// rulesOf has a row for each of [design.Kinds].
func rulesOf(plan *experiment.Plan) rules {
	return map[*design.Kind]rules{
		design.PlainKind:            {(*Result).readLatest, (*Result).judgeComparison, (*schedule.Scheduler).AllRuns},
		design.UntilDecidedKind:     {(*Result).readLatest, (*Result).judgeComparison, (*schedule.Scheduler).UndecidedRuns},
		design.HeadlineKind:         {(*Result).readLatest, (*Result).judgeComparison, (*schedule.Scheduler).HeadlineRuns},
		design.ScorecardKind:        {(*Result).readScorecard, (*Result).judgeScorecard, (*schedule.Scheduler).AllRuns},
		design.DecidedScorecardKind: {(*Result).readScorecard, (*Result).judgeScorecard, (*schedule.Scheduler).UndecidedRuns},
		design.GateKind:             {(*Result).readGate, (*Result).judgeGate, (*schedule.Scheduler).AllRuns},
		design.AdaptiveGateKind:     {(*Result).readGate, (*Result).judgeGate, (*schedule.Scheduler).GateRuns},
		design.CapacityKind:         {(*Result).readCapacity, (*Result).judgeCapacity, (*schedule.Scheduler).CapacityRuns},
		design.SizingKind:           {(*Result).readSizing, (*Result).judgeSizing, (*schedule.Scheduler).SizingRuns},
	}[plan.Kind()]
}
