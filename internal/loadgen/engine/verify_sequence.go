package engine

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/loadgen/verify/journal"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
)

// sequence checks for duplicate or out-of-order sequence numbers.
func (v *verifier) sequence() record.Verdict {
	verdict := record.Verdict{Property: propertySequence, Result: record.Held}
	journals := v.journals()
	var created int64
	for thread, j := range journals {
		created += j.Sequence.Created
		switch {
		case j.Sequence.Twice != "":
			verdict.Result = record.Violated
			verdict.Detail = fmt.Sprintf("sequential key %s was assigned to thread %d twice", j.Sequence.Twice, thread)
		case j.Sequence.Backwards != "" && verdict.Result == record.Held:
			verdict.Result = record.Violated
			verdict.Detail = fmt.Sprintf("thread %d was assigned %s after a key with a higher sequence number", thread, j.Sequence.Backwards)
		}
	}
	verdict.Checked = created
	if verdict.Result == record.Violated {
		return verdict
	}
	for _, sharing := range v.journaled().Sharing(journals) { // any other thread has its own sequence
		number, compared := journal.Duplicate(sharing)
		for _, j := range sharing {
			verdict.Checked -= j.Sequence.Created
		}
		verdict.Checked += compared
		if number >= 0 {
			verdict.Result = record.Violated
			verdict.Detail = fmt.Sprintf("sequence number %d was assigned to two threads", number)
			return verdict
		}
	}
	verdict.Detail = "checked " + format.Coverage(verdict.Checked, created) + ": no sequence number was assigned twice, and each session's numbers increase"
	if verdict.Checked < created || slices.ContainsFunc(journals, func(j *journal.Journal) bool { return j.Full }) {
		verdict.Result = record.Undecided
		verdict.Detail = verdict.Detail + "; " + v.whyIncomplete()
	}
	return verdict
}
