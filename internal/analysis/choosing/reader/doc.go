// Package reader finds the selected runs in an archive, and reads them into a comparison.
//
// Start with [Select], which compares the runs of a selection. [Experiment], [Runs] and [SingleRun] take IDs instead.
// [Versus] compares two selections, [AgainstArchive] compares two archives, and [History] follows a selection over
// time. They read only what the [difference.Needs] or the criteria ask for. [Details] adds what charts need from
// the samples, and [Completions] lists the keys and values that a selection can name.
package reader
