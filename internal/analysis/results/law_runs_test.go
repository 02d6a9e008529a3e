package results_test

import "github.com/benchctl/benchctl/internal/testing/resultstest"

// This file turns the abstract runs of the laws into archived runs that have any metric of the
// registry. It reads only the metric's entry, so a new metric needs no edit here.

var flaws = []resultstest.Flaw{resultstest.GeneratorLimit, resultstest.BusyMachine, resultstest.Crashed, resultstest.LostNode, resultstest.LostData, resultstest.NoValue}
