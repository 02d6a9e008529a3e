package warning

import (
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file has the rules and the short words by which a result is marked where it is shown.

// FellBehind reports whether a warning says that a phase fell behind its rate by more than the last few arrivals.
func FellBehind(w record.Warning, phase string) bool {
	return w.Code == RateNotReached.Code && w.Phase == phase && w.Numbers["fraction"] >= RateNotReached.Grade.Caution
}

// StateFailed is the short form of [OperationsFailed], such as "40 % failed". It returns "" if nothing failed, and
// reports whether the failures are more than a note.
func StateFailed(failed, total int64) (text string, serious bool) {
	fraction := float64(failed) / float64(total)
	switch {
	case failed == 0:
		return "", false
	case fraction < OperationsFailed.Grade.Caution:
		return format.Integer(failed) + " failed", false
	case failed == total:
		return "all failed", true
	case fraction > 0.99: // rounding would make that all
		return "over 99 % failed", true
	}
	return Fraction(fraction).text + " failed", true
}
