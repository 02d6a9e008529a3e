package results

import (
	"context"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/execution/kind"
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

// rulesOf has a row for each of [kind.All].
func rulesOf(plan *experiment.Plan) rules {
	return map[*kind.Kind]rules{
		kind.Plain:            {(*Result).readLatest, (*Result).judgeComparison, (*Scheduler).allRuns},
		kind.UntilDecided:     {(*Result).readLatest, (*Result).judgeComparison, (*Scheduler).undecidedRuns},
		kind.Headline:         {(*Result).readLatest, (*Result).judgeComparison, (*Scheduler).headlineRuns},
		kind.Scorecard:        {(*Result).readScorecard, (*Result).judgeScorecard, (*Scheduler).allRuns},
		kind.DecidedScorecard: {(*Result).readScorecard, (*Result).judgeScorecard, (*Scheduler).undecidedRuns},
		kind.Gate:             {(*Result).readGate, (*Result).judgeGate, (*Scheduler).allRuns},
		kind.AdaptiveGate:     {(*Result).readGate, (*Result).judgeGate, (*Scheduler).gateRuns},
		kind.Capacity:         {(*Result).readCapacity, (*Result).judgeCapacity, (*Scheduler).capacityRuns},
		kind.Sizing:           {(*Result).readSizing, (*Result).judgeSizing, (*Scheduler).sizingRuns},
	}[plan.Kind()]
}
