package condition

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Interference hits the sides of a paired run alike. A comparison therefore only cautions of it, although the runs' own values are invalid.

// Voided returns the paired runs whose absolute values are invalid because of a caveat that leaves their ratios valid.
func Voided(runs []*comparison.Run, c comparison.Caveat) []*comparison.Run {
	if c.Severity == record.SeverityInvalid {
		return nil
	}
	voids := func(w record.Warning) bool { return w.Code == c.Code && w.Severity == record.SeverityInvalid }
	return slices.DeleteFunc(slices.Clone(runs), func(r *comparison.Run) bool { return !r.Setup.Paired || !slices.ContainsFunc(r.WarningDetails, voids) })
}

// VoidedOpening begins the text of [StateVoided].
const VoidedOpening = "The absolute values of "

// StateVoided says that the values of some [Voided] runs are invalid, without a full stop.
func StateVoided(runs []*comparison.Run, cause string) string {
	return VoidedOpening + format.Count(len(runs), "run") + " are invalid, but ratios between paired runs still hold: " + cause
}
