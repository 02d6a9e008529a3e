package experiment

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deployment/upsert"
	"github.com/benchctl/benchctl/internal/values/nativelock"
)

// sentAs returns the operation that a plugin is asked to execute for an operation of a load.
func sentAs(op sample.Op, l *load.Load, plugin protocol.Description) (sample.Op, error) {
	if op != sample.OpPut || plugin.Can(op) {
		return op, nil
	}
	return upsert.Replacement(l)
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
	case nativelock.Capability(op) != "":
		return checkNative(op, l, plugin, here)
	}
	return "it supports " + names(here.Ops), false
}

// putRequest names the request that a plugin sends for the puts of a load, or returns "" if it
// sends none.
func putRequest(l *load.Load, plugin protocol.Description) string {
	sent, err := sentAs(sample.OpPut, l, plugin)
	if err != nil || !slices.Contains(l.Ops(), sample.OpPut) {
		return ""
	}
	return cmp.Or(protocol.Line(plugin.Requests[sent.String()]), "the driver's "+sent.String())
}
