package historygate

import (
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
)

// History holds the changes of the selected runs over time, and what else changed then.
type History struct {
	history.History
	// OverTime says what changed between experiments. It is set by package results unless thresholds apply.
	OverTime history.Tables
	// Verdict is set if thresholds apply.
	Verdict *verdict.Verdict
	// Attempts counts the newest runs that keep the verdict from being a pass, and Unaccepted names
	// the changed guarantees that do.
	Attempts   verdict.Attempts
	Unaccepted []string
	// Acceptable holds the acceptances that would end the gate's regressions, and Absent those that
	// would retire the series that are missing from the newest job.
	Acceptable []history.Acceptance
	Absent     []history.Acceptance
	// AcceptCommand and RetireCommand are shell commands that accept the gate's regressions, and retire
	// the series that are no longer measured. The caller sets both.
	AcceptCommand string
	RetireCommand string

	selected []*comparison.ComparedRun
	lines    map[*history.Series][]*MeasuredLine
}

// MeasuredLine is a line of a history with the rows from which its values are computed.
type MeasuredLine struct {
	*history.Line
	Measure comparison.RunMetric // computes the values
	// Averages has the average at each point, or NaN if a run has no value. Unlike the line's Values, they are never
	// relative to a baseline, and include the invalid results.
	Averages []float64

	rows        [][]*comparison.Row // by point
	baseline    *MeasuredLine       // nil unless the ratios to it are analyzed
	invalidRuns map[int64]string    // see history.Measurement
}

// LinesOf returns the lines of one of the history's series.
func (h *History) LinesOf(s *history.Series) []*MeasuredLine { return h.lines[s] }

// RunsAt returns the runs of a point of a [History].
func RunsAt(p history.Point) []*comparison.ComparedRun {
	runs := make([]*comparison.ComparedRun, len(p.Runs))
	for i, r := range p.Runs {
		runs[i] = r.Row.(*comparison.ComparedRun) // see comparison.ComparedRun.InHistory
	}
	return runs
}

// FirstRunAt returns the first of [RunsAt], which stands for the setup of them all.
func FirstRunAt(p history.Point) *comparison.ComparedRun {
	return p.Runs[0].Row.(*comparison.ComparedRun)
}

// Of finds the changes of all workloads. It lists changes of at least `margin`, which is a
// fraction; 0 means stats.DefaultMargin. If nothing changed, fewer than 5 % of histories list a
// change, however many series and metrics they have.
func Of(c *comparison.Comparison, margin float64) *History {
	return withTables(c, margin, nil)
}

// OfWorkload is like [Of], for one workload.
func OfWorkload(w *comparison.Workload, margin float64) *History {
	h := &History{From: w.From, Until: w.Until, selected: w.SelectedRuns}
	h.analyze([]*comparison.Workload{w}, margin)
	return h
}

// LevelChanges returns whether the history lists a change, and the periods between its changes.
func (h *History) LevelChanges() comparison.LevelChanges {
	return comparison.LevelChanges{Listed: len(h.Changes) > 0, Periods: h.Periods()}
}

// ChangesIn finds the changes of level in a workload's results, without a margin. Gates choose their runs by it, so it only searches.
func ChangesIn(w *comparison.Workload) comparison.LevelChanges {
	h := &History{From: w.From, Until: w.Until, SearchOnly: true, selected: w.SelectedRuns}
	h.analyze([]*comparison.Workload{w}, 0)
	return h.LevelChanges()
}
