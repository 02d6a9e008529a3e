// Package core has no code. This comment says which of the packages below it are meant for you.
//
// A plugin needs three:
//
//   - [github.com/benchctl/benchctl/core/driver] has the interfaces that a driver implements.
//   - [github.com/benchctl/benchctl/core/plugin] serves a driver from the plugin's main function.
//   - [github.com/benchctl/benchctl/core/driver/drivertest] runs the conformance suite in a Go test.
//
// A program that measures or reads results needs some of these:
//
//   - [github.com/benchctl/benchctl/internal/plan/experiment] describes an experiment.
//   - [github.com/benchctl/benchctl/internal/app/runner] executes it into an archive.
//   - [github.com/benchctl/benchctl/internal/archive] opens an archive, and runs SQL on it.
//   - [github.com/benchctl/benchctl/internal/workload/selection] selects runs.
//   - [github.com/benchctl/benchctl/internal/analysis/results] judges them.
//   - [github.com/benchctl/benchctl/internal/view/terminal] prints the result.
//
// The other packages hold the types that these return, or are parts of benchctl itself. Their released names keep
// working, but you should not need to import them to begin with.
package core
