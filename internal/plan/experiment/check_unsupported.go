package experiment

import (
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Lack is an operation that a load needs but that a setup cannot execute.
type Lack struct {
	What string // such as "transaction" or "set with values of 2 MiB"
	But  string // such as "does not support it" or "accepts at most 1 MiB"
}

// roomForKey is the size in bytes that is assumed for each key when a transaction is
// checked against LargestValue.
const roomForKey = 250

// Lacking returns the operations that a load needs and a setup does not support, each at
// most once. g holds the guarantees of the setup.
func Lacking(l *load.Load, plugin protocol.Description, g driver.Guarantees) []Lack {
	var lacks []Lack
	seen := map[sample.Op]bool{}
	add := func(op sample.Op, more, but string) {
		if !seen[op] {
			seen[op] = true
			lacks = append(lacks, Lack{op.String() + more, but})
		}
	}
	here := plugin.Of(g)
	for _, op := range l.Ops() {
		if detail, ok := checkOp(op, l, plugin, here); !ok {
			add(op, "", "does not support it; "+detail)
		}
		if op.OpensSession() && g.SharedConnections > 0 && here.Has(driver.CapabilitySharedConnections) {
			add(op, "", "opens no connection for a session")
		}
	}
	if l.LiveClients() > 0 && !here.Can(sample.OpCreateEphemeral) {
		add(sample.OpCreateEphemeral, "", "does not support it; it supports "+names(here.Ops))
	}
	if l.SharesSessions() && !here.Has(driver.CapabilityShare) {
		lacks = append(lacks, Lack{"in-flight", "cannot have several requests in flight on a session"})
	}
	if len(l.Connections()) > 0 && !here.Has(driver.CapabilityShare) {
		lacks = append(lacks, Lack{"connection", "cannot have several requests in flight on a session"})
	}
	if l.Compacts() && !here.Has(driver.CapabilityCompactHistory) {
		lacks = append(lacks, Lack{"compact-every", "cannot compact its history on a schedule"})
	}
	for _, own := range l.Each() {
		tooLarge(own, g, add)
	}
	return lacks
}

// lockFeatures names the capabilities of locks and elections.
var lockFeatures = map[driver.Capability]string{
	driver.CapabilityNativeLock:          "native locks",
	driver.CapabilityNativeElection:      "native elections",
	driver.CapabilityEphemeralSequential: "ephemeral sequential keys",
	driver.CapabilityAwait:               "waits",
	driver.CapabilityAbandon:             "a way to crash a session",
	driver.CapabilitySilence:             "a way to silence a session",
}

// featureOf names a capability that a setup lacks.
func featureOf(c driver.Capability, plugin protocol.Description) string {
	return lockFeatures[c] + format.If(plugin.Has(c), " (unavailable in this setup)")
}

// checkNative is checkOp for a lock or an election whose generic recipe is not supported.
func checkNative(op sample.Op, l *load.Load, plugin, here protocol.Description) (detail string, ok bool) {
	if protocol.NativeLocksThroughout(l, op, here.Capabilities) {
		return "", true
	}
	var missing []string
	for _, c := range op.Needs() {
		if !here.Has(c) {
			missing = append(missing, featureOf(c, plugin))
		}
	}
	recipe := strings.Join(missing, " and ")
	native := protocol.NativeLockCapability(op)
	if protocol.NativeLocksThroughout(l, op, []driver.Capability{native}) {
		return "it needs " + featureOf(native, plugin) + ", or " + recipe + " for the generic recipe", false
	}
	return "a phase without `native: true` uses the generic recipe, which needs " + recipe, false
}

// tooLarge calls the function `add` for each operation that exceeds the store's size
// limits. The load must have no client groups.
func tooLarge(l *load.Load, g driver.Guarantees, add func(op sample.Op, more, but string)) {
	value := l.Values.Largest()
	large := func(bytes int) bool { return g.LargestValue > 0 && bytes > g.LargestValue }
	size := func(bytes int) string { return format.ExactSize(float64(bytes)) }
	for _, phase := range l.Phases {
		for _, share := range phase.Mix {
			op, keys := share.Op, phase.KeysPerTransaction
			bytes := keys * (value + roomForKey)
			switch {
			case !op.TakesValue():
			case !op.Several() && large(value):
				add(op, " with values of "+size(value), "accepts at most "+size(g.LargestValue))
			case op.Several() && g.LargestTransaction > 0 && keys > g.LargestTransaction:
				add(op, fmt.Sprintf(" with %d keys", keys), fmt.Sprintf("accepts at most %d", g.LargestTransaction))
			case op.Several() && large(bytes):
				add(op, " with "+size(bytes)+" of keys and values", "accepts at most "+size(g.LargestValue))
			}
		}
	}
}
