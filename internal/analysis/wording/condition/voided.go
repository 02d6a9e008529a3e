package condition

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Interference hits the sides of a paired run alike. A comparison therefore only cautions of it, although the runs' own values are invalid.

// Voided returns the paired runs whose absolute values are invalid because of a caveat that leaves the ratios within their round valid.
func Voided(runs []*comparison.ComparedRun, c comparison.Caveat) []*comparison.ComparedRun {
	if c.Severity == record.SeverityInvalid {
		return nil
	}
	voids := func(w record.Warning) bool { return w.Code == c.Code && w.Severity == record.SeverityInvalid }
	return moreslices.Filter(runs, func(r *comparison.ComparedRun) bool {
		return r.Setup.Paired && slices.ContainsFunc(r.WarningDetails, voids)
	})
}

// StateVoided says that the values of the [Voided] runs among those shown are invalid, without a full stop.
func StateVoided(shown []*comparison.ComparedRun, c comparison.Caveat, cause string) string {
	text := "The absolute values of " + format.Integer(len(Voided(shown, c))) + " of the runs shown are invalid"
	switch {
	case ArePaired(shown):
		text += ", but ratios between paired runs still hold"
	case selection.Varies(shown, "experiment"):
		text += ", and so are ratios between experiments"
	}
	return text + ": " + cause
}

// ArePaired reports whether some runs belong to one experiment, in which two of their series took turns. Series with
// other nodes or threads may have been in separate rounds.
func ArePaired(runs []*comparison.ComparedRun) bool {
	if selection.Varies(runs, "experiment") {
		return false
	}
	for _, round := range selection.GroupBy(runs, selection.Paired, "nodes", "threads") {
		first := round.Rows[0]
		if first.Setup.Paired && slices.ContainsFunc(round.Rows, func(r *comparison.ComparedRun) bool { return r.Series != first.Series }) {
			return true
		}
	}
	return false
}
