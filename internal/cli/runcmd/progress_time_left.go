package runcmd

import (
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// timeLeft predicts when an experiment ends. It scales the estimates of the remaining runs by
// the ratio between the actual and the estimated duration of the complete runs. A run whose
// duration is unknown takes as long as its first repeat, and says nothing about other runs.
type timeLeft struct {
	pending   map[int]pendingRun       // by position: the runs of the rounds that have not ended
	measured  map[string]time.Duration // by combination: replaces an unknown duration
	remaining experiment.RunEstimate   // of the pending runs
	unknown   bool                     // too much of `remaining` is guessed
	prior     time.Duration            // a mean run; it keeps one unusual run from setting the pace
	deadline  time.Time                // of a capacity search with a budget; otherwise zero

	expected, took time.Duration // of the complete rounds
	ended          int           // runs, complete or not

	// The round in progress. A run that is not paired is a round of its own.
	began   time.Time
	runs    []experiment.PlannedRun
	round   experiment.RunEstimate
	running int // its runs that have not ended
	failed  bool
}

type pendingRun struct {
	combination string // the same for all repeats
	planned     experiment.RunEstimate
}

// plan sets the runs that remain.
func (t *timeLeft) plan(runs []experiment.PlannedRun, estimates []experiment.RunEstimate) {
	if t.measured == nil {
		t.measured = map[string]time.Duration{}
	}
	t.pending = map[int]pendingRun{}
	for i, run := range runs {
		t.pending[run.Position] = pendingRun{fmt.Sprint(run.String(), run.Workload, run.Params), estimates[i]}
	}
	t.sumPending()
	t.prior = t.remaining.Typical / time.Duration(max(len(runs), 1))
}

// expects reports whether a run is one of those that remain.
func (t *timeLeft) expects(run experiment.PlannedRun) bool {
	_, pending := t.pending[run.Position]
	return pending
}

func (t *timeLeft) estimate(run pendingRun) experiment.RunEstimate {
	if took, ok := t.measured[run.combination]; ok {
		return experiment.RunEstimate{Typical: took}
	}
	return run.planned
}

// sumPending adds up the remaining runs. It weighs guesses against the planned durations, because
// they would look negligible next to a run that has taken ten times as long as was guessed.
func (t *timeLeft) sumPending() {
	t.remaining = experiment.RunEstimate{}
	var planned time.Duration
	for _, run := range t.pending {
		t.remaining = t.remaining.Add(t.estimate(run))
		planned += run.planned.Typical
	}
	t.unknown = !experiment.RunEstimate{Typical: planned, Guessed: t.remaining.Guessed}.Known()
}

// start notes that a round begins.
func (t *timeLeft) start(now time.Time, runs ...experiment.PlannedRun) {
	t.began = now
	t.runs = runs
	t.running = len(runs)
	t.failed = false
	t.round = experiment.RunEstimate{}
	for _, run := range runs {
		t.round = t.round.Add(t.estimate(t.pending[run.Position]))
	}
}

// end notes that a run has ended, and reports whether it was the last of its round.
func (t *timeLeft) end(now time.Time, complete bool) (last bool) {
	t.failed = t.failed || !complete
	t.ended++
	t.running--
	if t.running > 0 {
		return false
	}
	took := now.Sub(t.began)
	switch {
	case t.failed: // a failed run says nothing about the duration of the others
	case t.round.Known():
		t.expected += t.round.Typical
		t.took += took
	default:
		for _, run := range t.runs {
			t.measured[t.pending[run.Position].combination] = took / time.Duration(len(t.runs))
		}
	}
	for _, run := range t.runs {
		delete(t.pending, run.Position)
	}
	t.round = experiment.RunEstimate{}
	t.sumPending()
	return true
}

// at returns the time that is left, or 0 if it is unknown.
func (t *timeLeft) at(now time.Time) time.Duration {
	if t.unknown {
		return 0
	}
	pace := float64(t.took+t.prior+1) / float64(t.expected+t.prior+1) // the added nanosecond avoids 0/0
	scaled := func(d time.Duration) time.Duration { return time.Duration(pace * float64(d)) }
	ofRound := max(scaled(t.round.Typical)-now.Sub(t.began), 0)
	left := ofRound + scaled(t.remaining.Typical-t.round.Typical)
	if !t.deadline.IsZero() {
		left = min(left, max(t.deadline.Sub(now), ofRound)) // a budget does not cut a round short
	}
	return left
}
