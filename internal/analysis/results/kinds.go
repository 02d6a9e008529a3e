package results

import (
	"context"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// rules is what a kind of experiment makes of its archived runs.
type rules struct {
	// read returns the runs that count.
	read func(*Result, context.Context, *archive.Archive) (*conclusion.Comparison, error)
	// judge sets the conclusion of a result whose runs have been read.
	judge func(*Result, context.Context, *archive.Archive) error
	// remaining implements [Scheduler.Needed].
	remaining func(*Scheduler, context.Context, int64, []experiment.Run) ([]experiment.Run, error)
}

// rulesOf has a row for each of [design.Kinds].
func rulesOf(plan *experiment.Plan) rules {
	return map[*design.Kind]rules{
		design.PlainKind:            {(*Result).readLatest, (*Result).judgeComparison, (*Scheduler).allRuns},
		design.UntilDecidedKind:     {(*Result).readLatest, (*Result).judgeComparison, (*Scheduler).undecidedRuns},
		design.HeadlineKind:         {(*Result).readLatest, (*Result).judgeComparison, (*Scheduler).headlineRuns},
		design.ScorecardKind:        {(*Result).readScorecard, (*Result).judgeScorecard, (*Scheduler).allRuns},
		design.DecidedScorecardKind: {(*Result).readScorecard, (*Result).judgeScorecard, (*Scheduler).undecidedRuns},
		design.GateKind:             {(*Result).readGate, (*Result).judgeGate, (*Scheduler).allRuns},
		design.AdaptiveGateKind:     {(*Result).readGate, (*Result).judgeGate, (*Scheduler).gateRuns},
		design.CapacityKind:         {(*Result).readCapacity, (*Result).judgeCapacity, (*Scheduler).capacityRuns},
		design.SizingKind:           {(*Result).readSizing, (*Result).judgeSizing, (*Scheduler).sizingRuns},
	}[plan.Kind()]
}
