package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// OmittedPhases returns a warning for each optional phase that the run's store or setup could
// not execute, in the order of the phases. The warning's Phase is the name of the phase, and its
// Strings["reason"] is a clause such as "the plugin does not support defragment". An omitted
// phase has no results and no targets.
func (r *ComparedRun) OmittedPhases() []record.Warning {
	return moreslices.Filter(r.WarningDetails, func(w record.Warning) bool { return w.Code == warning.PhaseOmitted.Code })
}

// Executed returns the clients of the phases that the run did not omit.
func (r *ComparedRun) Executed(clients []target.Clients) []target.Clients {
	omitted := r.OmittedPhases()
	return moreslices.Filter(clients, func(c target.Clients) bool {
		return !slices.ContainsFunc(omitted, func(w record.Warning) bool { return w.Phase == c.Phase })
	})
}

// Unfilled returns the message of the warning that a fill did not create all keys, or "".
func (r *ComparedRun) Unfilled() string { return r.Warned(warning.FillIncomplete.Code).Message }
