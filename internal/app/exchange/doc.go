// Package exchange exports archived runs in the formats of other programs, and imports the
// results of other tools.
//
// Exports are streamed. They hold at most the summaries of one batch of runs, the
// per-second rows of one run, or one chunk of samples in memory. docs/reference/export.md
// lists the columns.
package exchange
