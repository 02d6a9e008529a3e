package warning

import "github.com/benchctl/benchctl/internal/model/record"

// IsSkipped reports whether a run only records a row that an import skipped.
func IsSkipped(r *record.Run) bool {
	return len(r.WarningDetails) > 0 && r.WarningDetails[0].Code == ResultSkipped.Code
}

// RetryLine names the number in [ResultSkipped] that is set if a later row of the file has a result for the same setup and time.
const RetryLine = "retry_line"

// IsRetried reports whether the warning of a skipped row has a [RetryLine].
func IsRetried(w record.Warning) bool { return w.Numbers[RetryLine] > 0 }

// UnstatedRate names the number in [ResultSkipped] that is set if the row's rate is empty or unreadable, and not a stated 0.
// Releases up to 0.14.0 never set it.
const UnstatedRate = "unstated_rate"

// Warnings about imported and corrupt runs.
var (
	Imported = define(Kind{
		Code: "imported", Scope: run, Severity: note,
		Template: "not measured by benchctl; imported from {source}",
		Meaning:  "Another tool measured these results.",
		Effect:   "Method and machine may differ from benchctl's, and there are no samples.",
		Remedy:   "Measure all stores with one tool before relying on a small difference.",
	})
	ImportedInvalid = define(Kind{
		Code: "imported-invalid", Scope: phase, Severity: invalid,
		Template: "the imported file marks the results as invalid",
		Meaning:  "A row of this phase has 1 in the column `invalid`. If benchctl exported the row, the run's other warnings give the cause.",
		Effect:   "The results were already invalid where they were measured.",
		Remedy:   "Remove the cause, measure again, and import the new results.",
	})
	ImportedMix = define(Kind{
		Code: "imported-mix", Scope: run, Severity: note,
		Prominence: Stated,
		Template:   "the operations are read as one mix, because the table's total is the sum of their rates",
		Meaning:    "The imported table names no phases, and its total shows that the operations ran concurrently.",
		Effect:     "They share the phase `mix`, whose throughput is their sum.",
		Remedy:     "If they ran one after another, remove the import, and repeat it without the total.",
	})
	ErrorsUnknown = define(Kind{
		Code: "errors-unknown", Scope: run, Severity: note,
		Prominence: Stated,
		Template:   "the number of failed requests is not known",
		Meaning:    "An imported row counts its requests, but does not say how many failed.",
		Effect:     "The run's results without failed requests have no error rate, so no target or threshold on it is judged.",
		Remedy:     "If no request failed, repeat the import with `errors` set to 0. Otherwise remove it, and repeat it with a column for `errors`.",
	})
	ResultSkipped = define(Kind{
		Code: "result-skipped", Scope: run, Severity: note,
		Template: "the import skipped line {line} of {source}, which has no rate[ for {ops}]",
		Meaning:  "An imported row has neither a rate nor failed requests, and is recorded as a failed run.",
		Effect:   "A gate that covers the row does not pass until the same setup has a newer result on the same hardware.",
		Remedy:   "Measure the setup again, and import its result.",
	})
	Published = define(Kind{
		Code: "published", Scope: run, Severity: note,
		Template: "published in {source}",
		Meaning:  "These results were copied from a publication.",
		Effect:   "They come from other hardware, versions and methods.",
		Remedy:   "Use them only as a rough guide.",
	})
	ThreadsAssumed = define(Kind{
		Code: "threads-assumed", Scope: run, Severity: note,
		Template: "the number of threads was not given, so 1 is assumed",
		Meaning:  "The imported file has no thread count.",
		Effect:   "Throughput per thread is wrong if there were more threads.",
		Remedy:   "Add a `threads` column, and import the file again.",
	})
	ThreadsUnknown = define(Kind{
		Code: "threads-unknown", Scope: run, Severity: note,
		Template: "the number of threads is not known",
		Meaning:  "The imported row has an empty thread count, or 0.",
		Effect:   "The run has no throughput per thread, and shares no series with runs whose thread count is known.",
		Remedy:   "Fill in the `threads` column, and import the file again.",
	})
	SamplesCorrupt = define(Kind{
		Code: "samples-corrupt", Scope: run, Severity: invalid,
		Template: "no summaries: {detail}",
		Meaning:  "The summaries of an interrupted run could not be computed, because some of its samples are corrupt.",
		Effect:   "The run has no results.",
		Remedy:   "Check the archive with `benchctl archive verify`, and repeat the run.",
	})
	RecordChanged = define(Kind{
		Code: "record-changed", Scope: run, Severity: caution,
		Prominence: Essential,
		Template:   "this run's row in the table {table} was changed after the run had ended",
		Meaning: "Several runs share the archive's row for their machine, workload or experiment. " +
			"`benchctl archive verify --repair` found that such a row no longer matches this run's checksum.",
		Effect: "The measurements are intact, but their machine, workload or experiment may be described wrongly.",
		Remedy: "Compare with a backup of the archive.",
	})
	RunCorrupt = define(Kind{
		Code: "run-corrupt", Scope: run, Severity: caution,
		Prominence: Essential,
		Template:   "[{archive}: ]run {run} is corrupt and was skipped",
		Meaning:    "A selected run could not be read from the archive.",
		Effect:     "The results are based on fewer repeats.",
		Remedy:     "Check the archive with `benchctl archive verify`.",
	})
)
