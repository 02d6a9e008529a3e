// Package report formats results as tables, JSON documents and HTML or Markdown pages. Selection
// and statistics belong to core/comparison.
//
// # Map of the files
//
// The name of a file begins with its topic:
//
//   - answer: the builder of the one answer of `run`, `report`, `compare` and the gates; terminal.go prints it, and
//     resulttables.go gives its tables to pages
//   - gate: the verdict of thresholds and targets, and the table of thresholds
//   - history: the changes that `history` lists
//   - overtime: the tables with a line for each experiment
//   - page: the report's sections, and their HTML and Markdown
//   - scorecard: the scorecard, which reviewtable.go uses for the review; cellmarks.go has the marks of both
//   - show: the details of one run
//   - sizing: the candidates of a sizing and their failovers
//
// Each other file is named for the one table, note or format that it prints.
package report
