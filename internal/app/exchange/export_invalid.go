package exchange

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// invalidColumn is the last column of every row. It has the same meaning as in the SQL view `results`.
var invalidColumn = described{"invalid", integer}

// result identifies a result of a run. Without a phase it stands for the whole run, and without an operation for the phase.
type result struct{ phase, group, op string }

func resultOf(s *record.Summary) result { return result{s.Phase, s.Group, s.Op} }

func (of result) covers(other result) bool {
	return of.phase == "" || of.phase == other.phase && of.op == "" || of == other
}

// findMostlyFailed returns the results that their failed operations invalidate.
func (r *run) findMostlyFailed() (failed []result) {
	for i := range r.summaries {
		if warning.MostlyFailed(&r.summaries[i], r.faults) {
			failed = append(failed, resultOf(&r.summaries[i]))
		}
	}
	return failed
}

// isInvalid reports whether a result is invalid, or for a phase or a run, whether any of its results is.
func (r *run) isInvalid(of result) bool {
	isOtherPhase := func(phase string) bool {
		return of.phase != "" && slices.ContainsFunc(r.summaries, func(s record.Summary) bool { return s.Phase == phase && !s.Warmup })
	}
	return warning.Invalidates(r.WarningDetails, of.phase, isOtherPhase) || slices.ContainsFunc(r.mostlyFailed, of.covers)
}
