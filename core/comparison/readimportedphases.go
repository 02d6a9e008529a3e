package comparison

import (
	"context"
	"path"
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/execution/importrenames"
	"github.com/benchctl/benchctl/internal/values/target"
)

// A result that 0.8.0 or earlier imported without a phase is compared under its workload's phase. This
// file lets selections and targets use either that name or the stored name.

// storedPhaseKey is an internal key that a selection by phase also tests.
const storedPhaseKey = "stored-phase"

// renamingSource is a Source that renames imported results.
type renamingSource interface {
	Renamings(ctx context.Context, ids ...int64) (map[int64]map[[2]string][2]string, error)
}

func (m *Measured) readRenamings(ctx context.Context, from Source, ids []int64) error {
	source, ok := from.(renamingSource)
	if !ok || !slices.ContainsFunc(m.Runs, func(r record.Run) bool { return r.Origin != nil }) {
		return nil
	}
	all, err := source.Renamings(ctx, ids...)
	m.renamings = map[int64]importrenames.Renamings{}
	for run, pairs := range all {
		m.renamings[run] = importrenames.Renamings{}
		for stored, name := range pairs {
			m.renamings[run][importrenames.Name{Phase: stored[0], Op: stored[1]}] = importrenames.Name{Phase: name[0], Op: name[1]}
		}
	}
	return err
}

// storedPhase returns the phase under which the row is archived.
func (r *Row) storedPhase() string {
	for stored, name := range r.renamings {
		if name.Phase == r.Phase && name.Op == (Part{Group: r.Group, Op: r.Op}).Label() {
			return stored.Phase
		}
	}
	return r.Phase
}

// storedPhases returns the stored phases of the parts that have a row whose phase was renamed.
func (l *Workload) storedPhases() map[Part]string {
	phases := map[Part]string{}
	for _, r := range l.Rows {
		stored := r.storedPhase()
		if stored != r.Phase {
			phases[r.part().key()] = stored
		}
	}
	return phases
}

// namedAsIn returns the run with the names that a target uses. An account has the stored names, so
// it is renamed if the target does not apply to those.
func (r *targetRun) namedAsIn(t target.Target) *targetRun {
	if len(r.renamings) == 0 {
		return r
	}
	_, err := t.Select(r.clients)
	if err == nil {
		return r
	}
	account := *r.account
	account.Summaries = slices.Clone(account.Summaries)
	for i := range account.Summaries {
		r.renamings.Apply(&account.Summaries[i])
	}
	renamed := *r
	renamed.account = &account
	renamed.clients = renamed.clientsOfSummaries()
	return &renamed
}

// voidingStored is like voiding for a part that may have its stored names, which computed warnings do not use.
func (r *Run) voidingStored(part Part) []record.Warning {
	invalid := r.voiding(part)
	for stored, name := range r.renamings {
		if stored.Phase == part.Phase && (part.Op == "" || part.Op == stored.Op) {
			invalid = append(invalid, r.voiding(Part{Phase: name.Phase, Op: path.Base(name.Op)})...) // without its group
		}
	}
	return invalid
}
