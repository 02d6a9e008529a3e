package experiment

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// sentAs returns the operation that a plugin is asked to execute for an operation of a load.
func sentAs(op sample.Op, l *load.Load, plugin protocol.Description) (sample.Op, error) {
	if op != sample.OpPut || plugin.Can(op) {
		return op, nil
	}
	return client.PutReplacement(l)
}

// checkOp reports whether a plugin can execute an operation of a load. If not, `detail` is a
// clause that explains the refusal. `here` describes the plugin in the run's setup.
func checkOp(op sample.Op, l *load.Load, plugin, here protocol.Description) (detail string, ok bool) {
	sent, err := sentAs(op, l, here)
	switch {
	case err != nil:
		return err.Error(), false
	case here.Can(sent):
		return "", true
	case op.TakesOver() && !here.Has(driver.CapabilityAbandon):
		return "it needs " + featureOf(driver.CapabilityAbandon, plugin), false
	case op == sample.OpSilenceTakeover && !here.Has(driver.CapabilitySilence):
		return "it needs " + featureOf(driver.CapabilitySilence, plugin), false
	case protocol.NativeLockCapability(op) != "":
		return checkNative(op, l, plugin, here)
	}
	return "it supports " + names(here.Ops), false
}

// PutRequest names the request that a plugin sends for the puts of a load, or returns "" if it
// sends none.
func PutRequest(l *load.Load, plugin protocol.Description) string {
	sent, err := sentAs(sample.OpPut, l, plugin)
	if err != nil || !slices.Contains(l.Ops(), sample.OpPut) {
		return ""
	}
	return cmp.Or(protocol.Line(plugin.Requests[sent.String()]), "the driver's "+sent.String())
}

// LockNotes describes whether a load's measured locks and elections use the store's native
// primitive or the generic recipe. The recipe can need twice as many writes.
func LockNotes(l *load.Load, plugin protocol.Description) []string {
	var notes []string
	for _, phase := range l.Phases {
		for _, share := range phase.Mix {
			if phase.Warmup || protocol.NativeLockCapability(share.Op) == "" {
				continue
			}
			note := warning.RecipeNote(share.Op.Primitive().String())
			if protocol.UsesNativeLock(phase, share.Op, plugin.Capabilities) {
				note = warning.NativeNote(share.Op.Primitive().String())
			}
			if !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
	}
	return notes
}
