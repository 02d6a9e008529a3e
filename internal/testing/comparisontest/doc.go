// Package comparisontest builds comparisons from synthetic runs, for tests.
//
// Start with [Record], which describes one result, and [Compare], which aggregates records. [Blocks], [Plan],
// [Nightly] and [ShippedRecords] generate the records of whole experiments. [Source] and [Detailed] are fake archives.
package comparisontest
