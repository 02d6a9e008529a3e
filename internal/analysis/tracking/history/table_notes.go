package history

import (
	"slices"

	"github.com/benchctl/benchctl/internal/text/format"
)

// addNotes says what limits the findings.
func (t *ResultTable) addNotes() {
	var incomplete, failing []string
	var unpaired, unlike, otherGuarantees bool
	for _, row := range t.Rows {
		id := format.Integer(row.Experiment)
		if row.Incomplete {
			incomplete = append(incomplete, id)
		}
		if row.Failures != "" {
			failing = append(failing, id+" ("+row.Failures+")")
		}
		otherGuarantees = otherGuarantees || slices.ContainsFunc(row.Changed, func(r Recorded) bool { return IsGuarantee(r.Key) })
		for _, c := range row.Cases {
			unpaired = unpaired || len(c.Leads) > 0 && !row.Paired
			unlike = unlike || c.Setup == t.Setup && slices.ContainsFunc(c.Leads, func(l Lead) bool { return l.Incomparable })
		}
	}
	t.Limits = slices.DeleteFunc([]string{
		format.If(len(incomplete) > 0, "Some runs failed or did not finish in "+nameExperiments(incomplete)+"."),
		format.If(len(failing) > 0, "Requests failed in "+nameExperiments(failing)+", and the figures cover only those that succeeded."),
		format.If(unlike, "The sides are not like for like, because their guarantees or transports differ."),
		format.If(otherGuarantees, "The experiments are not like for like, because a store's guarantees changed."),
		format.If(unpaired, "The sides did not take turns in every experiment, so a control may miss some drift of the machine."),
	}, func(note string) bool { return note == "" })
	t.Notes = slices.Clone(t.Limits)
	if t.Reference == "" {
		t.Notes = append(t.Notes, "No experiment compares two sides, so no ratio cancels the machine, which may be behind any change.")
	}
}

func nameExperiments(ids []string) string {
	ids = slices.Compact(ids) // the sessions of an import share one
	return "experiment" + format.If(len(ids) > 1, "s") + " " + format.JoinFew(ids, ", ")
}
