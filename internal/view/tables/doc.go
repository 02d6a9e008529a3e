// Package tables builds the tables and notes that terminal output and pages share: the scorecard, and the tables
// of targets, thresholds, sizings, capacity searches and results over time.
//
// Start at [Table], which writes itself as text or Markdown. A [Named] table has a caption for a page. The
// package only formats what the analysis has concluded.
package tables
