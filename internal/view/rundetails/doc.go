// Package rundetails builds the list of runs and the details of one run, for the terminal and for pages.
//
// Start at [WriteRuns] for the list, and at [ShowRun] for the details. Pages take the same tables from [RunsTable],
// [RunFacts] and [RunParts].
package rundetails
