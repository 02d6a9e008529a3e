package comparison

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// This file collects the evidence about the rows that imports skipped for lack of a rate.

func (r *Run) skipped() bool { return warning.IsSkipped(r.Run) }

// likenesses returns keys that ever more results share with a row. Versions and labels may change with every import.
func (r *Row) likenesses() [3]string {
	setup := fmt.Sprintln(r.Workload, r.Store, r.Nodes, r.Threads, r.Params, r.Phase, r.part().Label())
	return [3]string{fmt.Sprintln(setup, r.StoreVersion, r.Labels), setup, ""}
}

// judgeSkipped returns a decision for each skipped result that a threshold covers, unless the most similar of the judged
// results are newer. Within one import, only a history takes a later session for a newer result.
func judgeSkipped(selected []*Run, judged []*Row, thresholds []Threshold, overTime bool) (decisions []gate.Decision) {
	if !slices.ContainsFunc(selected, (*Run).skipped) {
		return nil
	}
	newest := map[string]*Row{}
	for _, r := range judged {
		for _, key := range r.likenesses() {
			known := newest[key]
			if sideOf(r.ID) > 0 && (known == nil || r.StartedAt.After(known.StartedAt) || r.follows(known.Run)) {
				newest[key] = r
			}
		}
	}
	for _, run := range selected {
		if !run.skipped() || sideOf(run.ID) == 0 {
			continue
		}
		w := run.storedWarnings[0]
		row := Row{run, run.noteGroup(&record.Summary{Phase: w.Phase, Op: strings.Join(w.Ops, "")})}
		covered := len(thresholds) == 0 || row.Op == "" || slices.ContainsFunc(thresholds, func(t Threshold) bool { return t.covers(row.part()) })
		superseded := false
		for _, key := range row.likenesses() {
			if r := newest[key]; r != nil {
				superseded = r.follows(run) || (overTime || r.Experiment != run.Experiment) && history.StartsSession(run.StartedAt, r.StartedAt)
				break
			}
		}
		if covered && !superseded {
			decisions = append(decisions, gate.Judge(gate.Evidence{SkippedRow: w.Message}))
		}
	}
	return decisions
}

// follows reports whether a run was archived after another, and was not measured before it.
func (r *Run) follows(other *Run) bool {
	return r.Experiment > other.Experiment && !r.StartedAt.Before(other.StartedAt)
}

func (j Judgement) skippedResults() []gate.Decision {
	if j.Gate == nil || j.Comparison == nil {
		return nil
	}
	var judged []*Row
	var thresholds []Threshold
	for _, t := range j.Gate.tests {
		if !t.threshold.implied {
			thresholds = append(thresholds, t.threshold)
		}
		for _, c := range t.cells {
			judged = append(append(judged, c.RowsOf(0)...), c.RowsOf(c.Side)...)
		}
	}
	return judgeSkipped(j.Comparison.selected, judged, thresholds, false)
}

func (g *historyGate) skippedResults() []gate.Decision {
	var judged []*Row
	for _, s := range g.current {
		for _, l := range s.Lines {
			judged = append(judged, l.rows[len(l.rows)-1]...)
		}
	}
	return judgeSkipped(g.selected, judged, g.criteria.Thresholds, true)
}

// noteSkippedRows names the skipped results among the decisions of a gate.
func (v *FinalVerdict) noteSkippedRows(decisions []gate.Decision) {
	var reasons []string
	for _, d := range decisions {
		if d.Rule == gate.SkippedByImport {
			reasons = append(reasons, d.Reason)
			v.noteRemedies(d.Remedy)
		}
	}
	if len(reasons) > 0 {
		v.Obstacles = append(v.Obstacles, "not judged: "+joinFew(reasons, "; "))
	}
}
