// Package analysis only groups the packages that turn archived runs into results. Their directories sort in the
// order in which a result passes through them:
//
//   - choosing reads the selected runs, and decides which of them count.
//   - comparing aggregates them, and builds the table in which each pair of sides is tested once.
//   - judging applies thresholds and targets, and decides what to measure next.
//   - tracking finds the changes over time.
//   - wording ranks the sides, and writes the sentences and the conditions.
//
// Start at package results, which takes a query through all five.
package analysis
