package workload

import (
	"cmp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/benchctl/benchctl/core/internal/yamlfile"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/sample"
)

const defaultKeysPerTransaction = 2

type phaseDefinition struct {
	place
	fields   fields
	name     string
	warmup   bool
	fill     bool
	native   bool
	mix      []shareDefinition
	mixPlace place
	faults   []faultDefinition
	groups   []phaseDefinition // each has a name, a mix and clientFields
}

var phaseFields = slices.Concat([]fieldType{{"for", ParamDuration, UnitDuration}, {"ops", ParamInt, UnitNone}, {"compact-every", ParamDuration, UnitDuration}}, clientFields)

// clientFields belong to a group if the phase has groups, and otherwise to the phase.
var clientFields = slices.Concat([]fieldType{
	{"keys-per-transaction", ParamInt, UnitNone}, {"watchers", ParamInt, UnitNone}, {"in-flight", ParamInt, UnitNone},
	{"limit", ParamInt, UnitNone}, {"page-size", ParamInt, UnitNone}, {"ttl", ParamDuration, UnitDuration},
}, paceFields)

func (p *reading) readPhases(phases yamlfile.Entry) {
	list, ok := phases.Value.(ast.ArrayNode)
	if !ok {
		p.Fail(p.At(phases.Value), "`phases` is %s: it should be a list", yamlfile.Describe(phases.Value))
	}
	measured := false
	for i := list.ArrayRange(); i.Next(); {
		phase := p.readPhase(i.Value())
		if slices.ContainsFunc(p.phases, func(other phaseDefinition) bool { return other.name == phase.name }) {
			p.Fail(phase.place, "duplicate phase name %s", phase.name)
		}
		measured = measured || !phase.warmup
		p.phases = append(p.phases, phase)
	}
	switch {
	case len(p.phases) == 0:
		p.Fail(phases.At, "`phases` is empty: add at least one measured phase")
	case len(p.phases) > load.MaxPhases:
		p.Fail(phases.At, "too many phases: %d (the maximum is %d)", len(p.phases), load.MaxPhases)
	case !measured:
		p.Fail(phases.At, "all phases are warm-up: add at least one measured phase")
	}
}

func (p *reading) readPhase(node ast.Node) phaseDefinition {
	phase := phaseDefinition{place: p.At(node)}
	entries := p.Fields(node, "a phase", append([]string{"name", "warmup", "mix", "fill", "native", "faults", "groups"}, names(phaseFields)...)...)
	name, ok := entries["name"]
	if !ok {
		p.Fail(phase.place, "the phase needs a name")
	}
	phase.name = p.name(name)
	if e, ok := entries["warmup"]; ok {
		phase.warmup = p.Boolean(e)
	}
	if _, ok := entries["groups"]; ok {
		p.readGroups(&phase, entries)
	} else if mix, ok := entries["mix"]; ok {
		phase.mixPlace, phase.mix = p.readMix(mix)
	} else {
		p.Fail(phase.place, "phase %s needs a mix of operations, such as {get: 90, set: 10}", phase.name)
	}
	phase.fields = p.typedFields(entries, phaseFields)
	p.readPace(phase.fields)
	if e, ok := entries["fill"]; ok {
		phase.fill = p.Boolean(e)
	}
	if e, ok := entries["native"]; ok {
		phase.native = p.Boolean(e)
		if !phase.has(func(own phaseDefinition) bool {
			return slices.ContainsFunc(own.mix, func(s shareDefinition) bool { return contends(s.op) })
		}) {
			p.Fail(e.At, "phase %s: `native` needs lock or election in the mix", phase.name)
		}
	}
	if e, ok := entries["faults"]; ok {
		phase.faults = p.readFaults(e)
	}
	p.oneEnd(phase)
	return phase
}

// contends reports whether an operation is a lock or an election, the two that a store may
// implement natively.
func contends(op sample.Op) bool { return op == sample.OpLock || op == sample.OpElection }

// oneEnd checks that a phase has exactly one of "for", "ops" and "fill".
func (p *reading) oneEnd(phase phaseDefinition) {
	var ends []string
	for _, name := range []string{"for", "ops"} {
		if phase.fields[name].given {
			ends = append(ends, name)
		}
	}
	if phase.fill {
		ends = append(ends, "fill")
	}
	switch {
	case len(ends) == 0:
		p.Fail(phase.place, "phase %s can never end: set `for` (a duration), `ops` (operations per thread) or `fill: true`", phase.name)
	case len(ends) > 1:
		p.Fail(phase.place, "phase %s has %s: set only one of these fields", phase.name, strings.Join(ends, " and "))
	}
}

func (b *binder) phase(p phaseDefinition, l *load.Load) load.Phase {
	phase := load.Phase{Name: p.name, Warmup: p.warmup, Fill: p.fill}
	b.length(p.fields, &phase)
	if f := p.fields["for"]; f.given && phase.For <= 0 {
		b.fail(f.place, "%s: a phase of %v can never be measured: give it a duration above 0", b.what("for", f), phase.For)
	}
	phase.Ops = b.integer(p.fields, "ops", load.Limits.Ops)
	phase.CompactEvery = b.duration(p.fields, "compact-every")
	if len(l.Groups) > 0 {
		phase = b.groupedPhase(p, phase, l)
	} else {
		b.clients(p, &phase)
	}
	phase.Native = p.native && slices.ContainsFunc(phase.Mix, func(s load.Share) bool { return contends(s.Op) })
	b.faults(p, &phase)
	return phase
}

// clients binds the mix and the clientFields of a phase, or of a group in a phase.
func (b *binder) clients(p phaseDefinition, phase *load.Phase) {
	phase.Mix = b.mix(p)
	b.pace(p.fields, phase)
	phase.KeysPerTransaction = int(b.integer(p.fields, "keys-per-transaction", load.Limits.KeysPerTransaction))
	switch {
	case phase.Transacts():
		phase.KeysPerTransaction = cmp.Or(phase.KeysPerTransaction, defaultKeysPerTransaction)
	case slices.ContainsFunc(p.mix, func(s shareDefinition) bool { return s.op.Several() }):
		phase.KeysPerTransaction = 0 // so that a sweep of the transaction weight can begin with 0
	}
	phase.Watchers = int(b.integer(p.fields, "watchers", load.Limits.Watchers))
	phase.InFlight = int(b.integer(p.fields, "in-flight", load.InFlightLimit))
	keys := load.Span[int64]{Most: load.Limits.Count.Most}
	phase.Limit, phase.PageSize = int(b.integer(p.fields, "limit", keys)), int(b.integer(p.fields, "page-size", keys))
	phase.TTL = b.duration(p.fields, "ttl")
	weightless := func(op sample.Op) bool { // as above, a sweep can begin with 0
		return !phase.Has(op) && slices.ContainsFunc(p.mix, func(s shareDefinition) bool { return s.op == op })
	}
	if weightless(sample.OpRange) {
		phase.Limit, phase.PageSize = 0, 0
	}
	if weightless(sample.OpCreateLeased) {
		phase.TTL = 0
	}
}

// keepIn records a validation error of a phase, or of a group in a phase. For a group,
// `outer` holds the fields of its phase.
func (b *binder) keepIn(p phaseDefinition, outer fields, subject string, broken *load.Breach) {
	if broken == nil {
		return
	}
	at := cmp.Or(outer[broken.Field].place, p.place)
	if broken.Field == "mix" {
		at = cmp.Or(p.mixPlace, at)
	}
	b.keep(at, p.fields, &load.Breach{Field: broken.Field, Problem: subject + ": " + broken.Problem})
}

// has reports whether the phase or one of its groups meets a condition.
func (p phaseDefinition) has(is func(phaseDefinition) bool) bool {
	return is(p) || slices.ContainsFunc(p.groups, is)
}
