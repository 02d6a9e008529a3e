// Package gate applies thresholds to the differences between a baseline and its candidates. It also accounts
// for the selected results that were skipped or have no counterpart, so that none passes unjudged.
//
// Start at [Of], which returns a [Gate] with a [Check] for each gated cell. Package judge has the rules for
// one result, package verdict concludes from all of them, and package historygate gates results over time.
package gate
