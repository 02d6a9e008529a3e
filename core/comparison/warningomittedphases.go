package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/target"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// omittedPhases returns a warning for each optional phase that the run's store or setup could
// not execute, in the order of the phases. The warning's Phase is the name of the phase, and its
// Strings["reason"] is a clause such as "the plugin does not support defragment". An omitted
// phase has no results and no targets.
func (r *Run) omittedPhases() []record.Warning {
	return slices.DeleteFunc(slices.Clone(r.WarningDetails), func(w record.Warning) bool { return w.Code != warning.PhaseOmitted.Code })
}

// executed returns the clients of the phases that the run did not omit.
func (r *Run) executed(clients []target.Clients) []target.Clients {
	omitted := r.omittedPhases()
	return slices.DeleteFunc(slices.Clone(clients), func(c target.Clients) bool {
		return slices.ContainsFunc(omitted, func(w record.Warning) bool { return w.Phase == c.Phase })
	})
}

// omits returns why the run omitted all phases that a target applies to, or "" if it did not.
func (r *targetRun) omits(t target.Target) string {
	if _, err := t.Resolve(r.clients); err == nil {
		return ""
	}
	if scope, err := t.Resolve(r.declared); err == nil {
		for _, w := range r.omittedPhases() {
			if w.Phase == scope.Clients[0].Phase {
				return "phase " + w.Phase + " was omitted: " + w.Strings["reason"]
			}
		}
	}
	return ""
}

// omittedBy reports whether a series has omitted the phases of a target. If all runs have, the
// target stays and is not judged, because the user has asked for a check that nothing performed.
func omittedBy(t target.Target, series, all []*targetRun) bool {
	executed := func(r *targetRun) bool { return r.omits(t) == "" }
	return !slices.ContainsFunc(series, executed) && slices.ContainsFunc(all, executed)
}

// unfilled returns the message of the warning that a fill did not create all keys, or "".
func (r *Run) unfilled() string {
	if i := slices.IndexFunc(r.WarningDetails, func(w record.Warning) bool { return w.Code == warning.FillIncomplete.Code }); i >= 0 {
		return r.WarningDetails[i].Message
	}
	return ""
}
