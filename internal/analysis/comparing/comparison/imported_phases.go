package comparison

import (
	"path"

	"github.com/benchctl/benchctl/internal/model/record"
)

// A result that 0.8.0 or earlier imported without a phase is compared under its workload's phase. This
// file lets selections and targets use either that name or the stored name.

// StoredPhaseKey is an internal key that a selection by phase also tests.
const StoredPhaseKey = "stored-phase"

// storedPhase returns the phase under which the row is archived.
func (r *Row) storedPhase() string {
	for stored, name := range r.Renamings {
		if name.Phase == r.Phase && name.Op == (Part{Group: r.Group, Op: r.Op}).Label() {
			return stored.Phase
		}
	}
	return r.Phase
}

// storedPhases returns the stored phases of the parts that have a row whose phase was renamed.
func (w *Workload) storedPhases() map[Part]string {
	phases := map[Part]string{}
	for _, r := range w.Rows {
		stored := r.storedPhase()
		if stored != r.Phase {
			phases[r.Part().Key()] = stored
		}
	}
	return phases
}

// VoidingStored is like voiding for a part that may have its stored names, which computed warnings do not use.
func (r *ComparedRun) VoidingStored(part Part) []record.Warning {
	invalid := r.Voiding(part)
	for stored, name := range r.Renamings {
		if stored.Phase == part.Phase && (part.Op == "" || part.Op == stored.Op) {
			invalid = append(invalid, r.Voiding(Part{Phase: name.Phase, Op: path.Base(name.Op)})...) // without its group
		}
	}
	return invalid
}
