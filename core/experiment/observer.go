package experiment

import (
	"time"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
)

// Observer receives the progress of an experiment for display.
type Observer interface {
	ExperimentStarted(experiment int64, runs []Run) // `runs` lists the runs to be executed
	RunStarted(run Run)
	RunEnded(run Run, id int64, state record.State, took time.Duration, failure error)
	Looked(runs []Run) // called after each interim analysis with the runs that remain
	RunObserver
}

// RoundObserver is an Observer that shows the runs of a paired round together. Its
// RoundStarted is called instead of RunStarted.
type RoundObserver interface {
	RoundStarted(runs []Run)
}

// RunObserver receives the progress of the current run.
type RunObserver interface {
	Doing(what string)
	Left(what string) // prints a permanent line, such as leftover data or the outcome of a warm-up
	PhaseStarted(phase load.Phase)
	Progress(phase load.Phase, at time.Duration, ops, failures int64)
}
