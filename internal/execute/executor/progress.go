package executor

import (
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// AdviceObserver is an Observer that can show a caveat together with the remedy that it carries.
type AdviceObserver interface{ Advise(caveat error) }

// NoticeObserver is an Observer that summarizes the risks to a cluster's storage. It is called before every run.
type NoticeObserver interface{ Notify(notice quota.Notice) }

// Observer receives the progress of an experiment for display.
type Observer interface {
	ExperimentStarted(experiment int64, runs []experiment.PlannedRun) // `runs` lists the runs to be executed
	RunStarted(run experiment.PlannedRun)
	RunEnded(run experiment.PlannedRun, id int64, state record.State, took time.Duration, failure error)
	Looked(runs []experiment.PlannedRun) // called after each interim analysis with the runs that remain
	RunObserver
}

// RoundObserver is an Observer that shows the runs of a paired round together. Its
// RoundStarted is called instead of RunStarted.
type RoundObserver interface {
	RoundStarted(runs []experiment.PlannedRun)
}

// DetailObserver is an Observer that shows background, such as the outcome of a warm-up, only on
// request. Any other observer gets these lines through Left.
type DetailObserver interface {
	Detail(what string)
}

func showDetail(observer RunObserver, what string) {
	if o, ok := observer.(DetailObserver); ok {
		o.Detail(what)
	} else {
		observer.Left(what)
	}
}

// RunObserver receives the progress of the current run.
type RunObserver interface {
	Doing(what string)
	Left(what string) // prints a permanent line, such as one on leftover data
	PhaseStarted(phase load.Phase)
	Progress(phase load.Phase, at time.Duration, ops, failures int64)
}
