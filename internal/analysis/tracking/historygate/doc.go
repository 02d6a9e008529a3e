// Package historygate builds the [History] of compared runs, and applies thresholds to its newest results. It
// supplies the lines in which package history finds changes of level, and takes account of accepted levels,
// missed nights and changed conditions.
//
// Start at [OfMeasured] for a history with its gate, or at [Of] for the history of a comparison.
package historygate
