package results

import (
	"context"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/internal/execution/experimentkind"
)

// rules is what a kind of experiment makes of its archived runs.
type rules struct {
	// read returns the runs that count.
	read func(*Result, context.Context, *archive.Archive) (*comparison.Comparison, error)
	// judge sets the conclusion of a result whose runs have been read.
	judge func(*Result, context.Context, *archive.Archive) error
	// remaining implements [Scheduler.Needed].
	remaining func(*Scheduler, context.Context, int64, []experiment.Run) ([]experiment.Run, error)
}

// rulesOf has a row for each of [experimentkind.All].
func rulesOf(plan *experiment.Plan) rules {
	return map[*experimentkind.Kind]rules{
		experimentkind.Plain:            {(*Result).readLatest, (*Result).judgeComparison, (*Scheduler).allRuns},
		experimentkind.UntilDecided:     {(*Result).readLatest, (*Result).judgeComparison, (*Scheduler).undecidedRuns},
		experimentkind.Headline:         {(*Result).readLatest, (*Result).judgeComparison, (*Scheduler).headlineRuns},
		experimentkind.Scorecard:        {(*Result).readScorecard, (*Result).judgeScorecard, (*Scheduler).allRuns},
		experimentkind.DecidedScorecard: {(*Result).readScorecard, (*Result).judgeScorecard, (*Scheduler).undecidedRuns},
		experimentkind.Gate:             {(*Result).readGate, (*Result).judgeGate, (*Scheduler).allRuns},
		experimentkind.AdaptiveGate:     {(*Result).readGate, (*Result).judgeGate, (*Scheduler).gateRuns},
		experimentkind.Capacity:         {(*Result).readCapacity, (*Result).judgeCapacity, (*Scheduler).capacityRuns},
		experimentkind.Sizing:           {(*Result).readSizing, (*Result).judgeSizing, (*Scheduler).sizingRuns},
	}[plan.Kind()]
}
