package concluded

import (
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
)

// Review is the scorecard with which a report begins.
type Review struct {
	scorecard.Scorecard
	Title string
	// Recommendation is that of a sizing, if it names a cluster and no store has violated a guarantee.
	Recommendation string
	// Recommended and Reason are the Recommendation as a title and a sentence.
	Recommended, Reason string
	// Finding says who meets the target, or else who leads. A violated guarantee or an invalid result takes its place.
	Finding string
	// Topic is the question of the rows on which the Finding rests, or "".
	Topic string
	// Cause is the code of the first warning that invalidates cells of a comparison, or "".
	Cause string
	// Doubts holds the reasons not to rely on some cells, the most severe first.
	Doubts []string
	// Caveat is the condition that changes the meaning of a comparison most, unless there are Doubts.
	Caveat string
	// UnlikeValues means that some lead is not the ratio of the values beside it.
	UnlikeValues bool
	// Notes begins with one note for each of the Sources, which has the conditions that the others do not share.
	// The shared conditions, the clients and their settings follow.
	Notes       []string
	Experiments []int64 // in the order of the rows
	Sources     []*ReviewSource
	// LeftOut lists the other selected experiments: the suites and then the rest, each the newest first. They change no cell.
	LeftOut []int64
	// Listed means that the selection lists its experiments or runs by number.
	Listed bool
	// Unfinished is set if one of these experiments has runs left.
	Unfinished *summary.Unfinished
	// Command adds the rows that nothing has measured. Its words in capitals are placeholders.
	Command string
}

// ReviewSource is the result of one experiment and workload, which gives a review some rows and slides. Sizings that ask
// the same question are one source, whose Experiment is the newest.
type ReviewSource struct {
	Experiment int64
	Suite      string // name@version
	Started    time.Time
	Sizing     bool           // otherwise it is a comparison
	Status     verdict.Status // of the experiment's verdict, if it has one
	Name       string         // of the workload
	// Experiments lists all that the source covers.
	Experiments []int64
	// SharesRows lists the experiments that share the rows of a comparison, including its own. It is empty if no other does.
	SharesRows []int64
	// Conditions says what the rows depend on.
	Conditions []ReviewCondition
	// Distrust holds the review's Doubts that name a violation or an invalid result of this source.
	Distrust []string
	// OnCharts holds those of Distrust that the source's charts lack. They state an invalid comparison themselves.
	OnCharts []string
	// Workload has only the selected runs of this experiment. It is nil if none of them is complete.
	Workload *Workload
	// Shown has only the runs behind the rows, and the series whose measured time is stated. It is nil without rows.
	Shown *Workload
}

// ReviewCondition is one condition of a [ReviewSource].
type ReviewCondition struct {
	Kind  string // load, values, time, machine, disk, emulation, guarantees, failover, options or members
	Store string // empty if it applies to all stores
	Text  string
}
