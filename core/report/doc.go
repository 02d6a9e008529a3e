// Package report formats results as tables, JSON documents and HTML or Markdown pages. Selection
// and statistics belong to core/comparison.
//
// # Map of the files
//
// The name of a file begins with its topic:
//
//   - beforeafter: the short answer about two versions, options or labels of one store
//   - difference: the tests between sides, in a terminal and on a page
//   - fault: the impact of faults on each series
//   - gate: the verdict of thresholds and targets, and the table of thresholds
//   - history: the changes that `history` lists
//   - measurement: the table of results that ranks nothing
//   - overtime: the tables with a line for each experiment
//   - page: the report's sections, and their HTML and Markdown
//   - scorecard: the scorecard, which reviewtable.go uses for the review; cellmarks.go has the marks of both
//   - setup: the comparison of stores in every setup
//   - show: the details of one run
//   - sizing: the candidates of a sizing and their failovers
//   - terminal: the short answers, and how they are shortened to fit a screen
//
// Each other file is named for the one table, note or format that it prints.
package report
