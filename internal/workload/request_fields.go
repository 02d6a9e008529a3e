package workload

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

const defaultKeysPerTransaction = 2

// clientFields belong to a group if the phase has groups, and otherwise to the phase.
var clientFields = slices.Concat([]fieldType{
	{"keys-per-transaction", ParamInt, UnitNone}, {"watchers", ParamInt, UnitNone}, {"in-flight", ParamInt, UnitNone},
	{"limit", ParamInt, UnitNone}, {"page-size", ParamInt, UnitNone}, {"ttl", ParamDuration, UnitDuration},
	{"hold", ParamDuration, UnitDuration},
}, paceFields)

// clients binds the mix and the clientFields of a phase, or of a group in a phase.
func (b *binder) clients(p phaseDefinition, phase *load.Phase) {
	phase.Mix = b.mix(p)
	if phase.Mix == nil {
		phase.Mix = []load.Share{{Op: sample.OpCreate, Weight: 1}} // suits every phase
		b.partial = true
	}
	b.pace(b.paceOf(p), phase)
	phase.KeysPerTransaction = int(b.integer(p.fields, "keys-per-transaction", load.Limits.KeysPerTransaction))
	switch {
	case phase.Transacts():
		phase.KeysPerTransaction = cmp.Or(phase.KeysPerTransaction, defaultKeysPerTransaction)
	case slices.ContainsFunc(p.mix, func(s shareDefinition) bool { return s.op.Several() }):
		phase.KeysPerTransaction = 0 // so that a sweep of the transaction weight can begin with 0
	}
	phase.Watchers = int(b.integer(p.fields, "watchers", load.Limits.Watchers))
	phase.InFlight = int(b.integer(p.fields, "in-flight", load.Limits.InFlight))
	keys := load.Span[int64]{Max: load.Limits.Count.Max}
	phase.Limit = int(b.integer(p.fields, "limit", keys))
	phase.PageSize = int(b.integer(p.fields, "page-size", keys))
	phase.TTL = b.duration(p.fields, "ttl")
	phase.HoldFor = b.duration(p.fields, "hold")
	weightless := func(op sample.Op) bool { // as above, a sweep can begin with 0
		return !phase.Has(op) && slices.ContainsFunc(p.mix, func(s shareDefinition) bool { return s.op == op })
	}
	if weightless(sample.OpRange) {
		phase.Limit, phase.PageSize = 0, 0
	}
	if weightless(sample.OpCreateLeased) {
		phase.TTL = 0
	}
	if (weightless(sample.OpLock) || weightless(sample.OpElection)) && !phase.Has(sample.OpLock, sample.OpElection) {
		phase.HoldFor = 0
	}
}
