// Package compose builds the answers that commands print and pages show: those of `run`, `report`, `compare` and
// the gates, and the changes of a history.
//
// Start at [Printer.Print]. A [Builder] chooses a [Subject] for each workload, arranges its results in a [Grid],
// and fills the answer that package answer lays out. Package page takes its tables from the same grids, so that
// both show the same values.
//
// The list and the details of runs are in package rundetails, the rows of a query in package queryrows, and the
// JSON documents in package jsondoc.
package compose
