package experiment

import (
	"slices"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/internal/values/nativelock"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// lockNotes describes whether a load's measured locks and elections use the store's native
// primitive or the generic recipe. The recipe can need twice as many writes.
func lockNotes(l *load.Load, plugin protocol.Description) []string {
	var notes []string
	for _, phase := range l.Phases {
		for _, share := range phase.Mix {
			if phase.Warmup || nativelock.Capability(share.Op) == "" {
				continue
			}
			note := warning.RecipeNote(share.Op.String())
			if nativelock.Used(phase, share.Op, plugin.Capabilities) {
				note = warning.NativeNote(share.Op.String())
			}
			if !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
	}
	return notes
}
