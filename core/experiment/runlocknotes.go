package experiment

import (
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// lockNotes describes whether a load's locks and elections use the store's native
// primitive or the generic recipe. The recipe can need twice as many writes.
func lockNotes(l *load.Load, plugin protocol.Description) []string {
	primitives := map[sample.Op]driver.Capability{
		sample.OpLock:     driver.CapabilityNativeLock,
		sample.OpElection: driver.CapabilityNativeElection,
	}
	var notes []string
	for _, phase := range l.Phases {
		for _, share := range phase.Mix {
			primitive, ok := primitives[share.Op]
			if !ok {
				continue
			}
			note := warning.RecipeNote(share.Op.String())
			if phase.Native && plugin.Has(primitive) {
				note = warning.NativeNote(share.Op.String())
			}
			if !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
	}
	return notes
}
