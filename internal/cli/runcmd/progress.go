package runcmd

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/compose"
)

// progress displays an experiment's progress.
type progress struct {
	*cmdenv.Console
	plan    *experiment.Plan
	archive string                                         // the archive's path
	verbose bool                                           // print details
	readRun func(id int64) (*comparison.Comparison, error) // nil if throughputs are not shown

	mu       sync.Mutex
	count    runCount
	timeLeft timeLeft
	bar      progressBar
	name     string    // of the current run, in parentheses; empty for a round
	at       time.Time // when the phase began
}

var (
	_ executor.AdviceObserver = (*progress)(nil)
	_ executor.DetailObserver = (*progress)(nil)
	_ executor.NoticeObserver = (*progress)(nil)
	_ executor.RoundObserver  = (*progress)(nil)
)

func newProgress(c *cmdenv.Console, plan *experiment.Plan, archive string) *progress {
	return &progress{Console: c, plan: plan, archive: archive}
}

// showThroughputs makes each complete run print its throughput, even if an interrupt follows the run.
func (p *progress) showThroughputs(ctx context.Context, from comparison.Source) {
	p.readRun = func(id int64) (*comparison.Comparison, error) {
		return reader.SingleRun(context.WithoutCancel(ctx), from, id, difference.Needs{})
	}
}

// showBar starts the progress bar, which covers the given runs.
func (p *progress) showBar(runs []experiment.PlannedRun) {
	p.mu.Lock()
	defer p.mu.Unlock()
	runs = expectedRuns(p.plan, runs)
	p.timeLeft.plan(runs, p.plan.Estimates(runs))
	now := time.Now()
	if budget := budgetOf(p.plan); p.plan.Capacity != nil && budget > 0 {
		p.timeLeft.deadline = now.Add(budget)
	}
	p.bar = newProgressBar(now, p.timeLeft.at(now))
	p.Animate(p.drawBar)
}

func (p *progress) ExperimentStarted(id int64, runs []experiment.PlannedRun) {
	p.showBar(runs)
	p.mu.Lock()
	defer p.mu.Unlock()
	fmt.Fprintf(p, "experiment %d: %s, %s, archived in %s\n",
		id, p.plan.Title(), describePlannedRuns(p.plan, runs), p.archive)
	if warmUps := describeWarmUps(p.plan, runs); warmUps != "" {
		fmt.Fprintln(p, warmUps)
	}
	if p.plan.Budget > 0 {
		fmt.Fprintln(p, describeStoppingRule(p.plan))
	}
	if least := describeLeastTime(p.plan, runs); least != "" {
		fmt.Fprintln(p, least)
	}
}

func (p *progress) RunStarted(run experiment.PlannedRun) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.count.start(run)
	p.timeLeft.start(time.Now(), run)
	p.name = ""
	if run.String() != "" {
		p.name = " (" + run.String() + ")"
	}
}

func (p *progress) RoundStarted(runs []experiment.PlannedRun) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.count.start(runs...)
	p.timeLeft.start(time.Now(), runs...)
	p.name = ""
}

// Doing puts the run's name last, because a narrow terminal cuts off the end.
func (p *progress) Doing(what string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Status("%s%s", what, p.name)
}

func (p *progress) Left(what string) { fmt.Fprintln(p, what) }

// Detail prints a line only with --verbose.
func (p *progress) Detail(what string) {
	if p.verbose {
		p.Left(what)
	}
}

// Advise shows a caveat, and the flag that removes it.
func (p *progress) Advise(caveat error) { p.Left(cmdenv.Hinted(caveat)) }

func (p *progress) PhaseStarted(phase load.Phase) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.at = time.Now()
	p.Status("%s%s", phase.Name, p.name)
}

func (p *progress) Progress(phase load.Phase, _ time.Duration, ops, failed int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	activity := phase.Name
	if ops > 0 { // a verification reports none
		activity += " " + format.Number(float64(ops)/time.Since(p.at).Seconds()) + "/s"
	}
	if failed > 0 {
		activity += ", " + format.Integer(failed) + " failed"
		var faults []string
		for _, f := range phase.Faults {
			faults = append(faults, describeFault(record.Fault{Phase: phase.Name, Action: string(f.Do), Target: f.Whom()}))
		}
		if faults != nil {
			activity += " with " + describeInjected(faults)
		}
	}
	p.Status("%s%s", activity, p.name)
}

// locked reports that another process has locked or released the archive.
func (p *progress) locked(locked bool) {
	if !locked {
		fmt.Fprintf(p, "archive %s is no longer locked\n", p.archive)
		return
	}
	fmt.Fprintf(p, "archive %s is locked by another program: buffering results in memory until the lock is released\n", p.archive)
}

// drawBar returns the start of the status line.
func (p *progress) drawBar(columns int) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.bar.advance(time.Now(), &p.timeLeft)
	return p.bar.draw(columns, &p.timeLeft)
}

// longExperiment is the remaining time from which the permanent progress lines show it.
const longExperiment = 2 * time.Minute

func (p *progress) Looked(runs []experiment.PlannedRun) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if awaitsFirstRepeat(p.plan, runs) { // the estimate still knows best which further repeats will fit
		runs = moreslices.Filter(runs, func(run experiment.PlannedRun) bool {
			return run.Position == runs[0].Position || p.timeLeft.expects(run)
		})
	}
	more := slices.ContainsFunc(runs, func(run experiment.PlannedRun) bool { return !p.timeLeft.expects(run) })
	p.timeLeft.plan(runs, p.plan.Estimates(runs))
	if more && !p.timeLeft.unknown {
		now := time.Now()
		p.bar.extend(now, p.timeLeft.at(now))
	}
}

func (p *progress) RunEnded(run experiment.PlannedRun, id int64, state record.State, took time.Duration, failure error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	left := ""
	p.count.ended++
	last := p.timeLeft.end(now, state == record.Complete)
	if last {
		p.Status("")
	}
	if last && state == record.Complete && p.timeLeft.at(now) >= longExperiment {
		bound := atMost(p.plan)
		if bound == "" || p.plan.Kind().Grows {
			bound = "about "
		}
		left = fmt.Sprintf("; %s%s left", bound, roughly(p.timeLeft.at(now)))
	}
	fmt.Fprintln(p, p.describeEnd(run, id, state, took)+left)
	if failure != nil && state == record.Failed && len(p.plan.Runs) > 1 { // a single run's failure is printed on exit
		fmt.Fprintf(p, "  %s\n", cmdenv.Hinted(failure))
	}
}

// describeEnd returns a run's progress line. If the run has no valid result, the line has its number in the archive.
func (p *progress) describeEnd(run experiment.PlannedRun, id int64, state record.State, took time.Duration) string {
	title := fmt.Sprintf("run %d of %s%d", p.count.number(), atMost(p.plan), p.count.total(p.plan))
	full := fmt.Sprintf("%s (archived as %d): %s: %s in %s", title, id, run, state, format.Duration(took))
	if state != record.Complete || p.readRun == nil {
		return full
	}
	archived, err := p.readRun(id)
	if err != nil {
		return full + ", but its results cannot be read: " + err.Error()
	}
	text, valid := describeThroughput(archived)
	switch {
	case !valid:
		return full + ", but " + text
	case p.verbose:
		return full + ": " + text
	}
	return title + distinguishRun(run, p.plan.Runs) + ": " + text
}

// printAnalyses returns a function that prints the results of an interim analysis that differ
// from those of the previous one.
func printAnalyses(w io.Writer) func([]difference.Decided) {
	printed := map[int]string{} // by pair
	return func(decided []difference.Decided) {
		names, _ := compose.NamesOfPairs(decided)
		for i, pair := range decided {
			analyzed := slices.ContainsFunc(pair.Parts, func(look difference.Look) bool { return look.Difference != nil })
			if line := compose.DescribeLook(names[i], pair); analyzed && line != printed[i] {
				printed[i] = line
				fmt.Fprintf(w, "look: %s\n", line)
			}
		}
	}
}

// atMost returns the prefix for the run count of an experiment that may stop early.
func atMost(plan *experiment.Plan) string {
	if !plan.StopsEarly() {
		return ""
	}
	return "at most "
}
