package executor

import (
	"slices"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// lockNotes describes whether a load's measured locks and elections use the store's native
// primitive or the generic recipe. The recipe can need twice as many writes.
func lockNotes(l *load.Load, plugin protocol.Description) []string {
	var notes []string
	for _, phase := range l.Phases {
		for _, share := range phase.Mix {
			if phase.Warmup || protocol.NativeLockCapability(share.Op) == "" {
				continue
			}
			note := warning.RecipeNote(share.Op.String())
			if protocol.UsesNativeLock(phase, share.Op, plugin.Capabilities) {
				note = warning.NativeNote(share.Op.String())
			}
			if !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
	}
	return notes
}
