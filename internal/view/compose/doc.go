// Package terminal builds what commands print: the answer of `run`, `report`, `compare` and the gates, the
// changes of a history, the list and the details of runs, the rows of a query, and the JSON documents.
//
// Start at [Printer.Print]. A [Builder] chooses a [Subject] for each workload, arranges its results in a [Grid],
// and fills the answer that package answer lays out. Package page takes its tables from the same grids, so that
// both show the same values.
package compose
