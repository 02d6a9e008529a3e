package workload

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

type phaseDefinition struct {
	place
	fields    fields
	name      string
	warmup    bool
	fill      bool
	native    bool
	bulk      bool
	optional  bool
	mix       []shareDefinition
	mixPlace  place
	mixUnread bool // the mix is missing or invalid
	endUnread bool // the phase has no valid end, or several
	faults    []faultDefinition
	groups    []phaseDefinition // each has a name, a mix and clientFields
}

var phaseFields = slices.Concat([]fieldType{
	{"for", ParamDuration, UnitDuration}, {"ops", ParamInt, UnitNone}, {"total-ops", ParamInt, UnitNone},
	{"time-limit", ParamDuration, UnitDuration}, {"compact-every", ParamDuration, UnitDuration},
	{"live-clients", ParamInt, UnitNone}, {"until-recovered", ParamDuration, UnitDuration}, {"when", ParamString, UnitNone},
}, clientFields)

// endFields are the fields that end a phase, other than "fill".
var endFields = []string{"for", "ops", "total-ops"}

func (r *reading) readPhases(phases yamlfile.Entry) {
	items := r.Items(phases)
	switch {
	case len(items) == 0:
		r.Fail(phases.At, "`phases` is empty: add at least one measured phase")
	case len(items) > load.MaxPhases:
		r.Fail(phases.At, "too many phases: %d (the maximum is %d)", len(items), load.MaxPhases)
	}
	for i, item := range items {
		if !r.Try(func() { r.phases = append(r.phases, r.readPhase(i+1, item.Value)) }) {
			r.partial = true
		}
	}
	if !r.partial && !slices.ContainsFunc(r.phases, func(phase phaseDefinition) bool { return !phase.warmup }) {
		r.Report(phases.At, "all phases are warm-up: add at least one measured phase")
	}
}

func (r *reading) readPhase(number int, node yamlfile.Node) phaseDefinition {
	phase := phaseDefinition{place: r.At(node), name: strconv.Itoa(number)} // errors call a phase without a name by its number
	known := append([]string{"name", "warmup", "mix", "fill", "bulk", "optional", "native", "faults", "groups"}, names(phaseFields)...)
	entries := r.Fields(node, "a phase", known...)
	if _, ok := entries["name"]; !ok {
		r.Report(phase.place, "the phase needs a name")
	}
	r.Field(entries, "name", func(e yamlfile.Entry) { phase.name = r.name(e) })
	if slices.ContainsFunc(r.phases, func(other phaseDefinition) bool { return other.name == phase.name }) {
		r.Report(phase.place, "duplicate phase name %s", phase.name)
	}
	r.Field(entries, "warmup", func(e yamlfile.Entry) { phase.warmup = r.Boolean(e) })
	if _, ok := entries["groups"]; ok {
		r.readGroups(&phase, entries)
	} else {
		r.readMix(&phase, "phase", entries)
	}
	phase.fields = r.typedFields(entries, phaseFields)
	r.readPace(phase.fields)
	r.Field(entries, "native", func(e yamlfile.Entry) {
		phase.native = r.Boolean(e)
		if !phase.has(func(own phaseDefinition) bool {
			return own.mixUnread || slices.ContainsFunc(own.mix, func(s shareDefinition) bool { return contends(s.op) || s.op.TakesOver() })
		}) {
			r.Fail(e.At, "phase %s: `native` needs lock or election in the mix", phase.name)
		}
	})
	r.Field(entries, "bulk", func(e yamlfile.Entry) { phase.bulk = r.Boolean(e) })
	r.Field(entries, "optional", func(e yamlfile.Entry) { phase.optional = r.Boolean(e) })
	r.Field(entries, "faults", func(e yamlfile.Entry) { phase.faults = r.readFaults(e) })
	fillRead := r.Field(entries, "fill", func(e yamlfile.Entry) { phase.fill = r.Boolean(e) })
	phase.endUnread = !fillRead || !r.Try(func() { r.oneEnd(phase) })
	return phase
}

// contends reports whether an operation is a lock or an election, the two that a store may
// implement natively.
func contends(op sample.Op) bool { return op == sample.OpLock || op == sample.OpElection }

// oneEnd checks that a phase has exactly one of the endFields and "fill".
func (r *reading) oneEnd(phase phaseDefinition) {
	ends := moreslices.Filter(endFields, func(name string) bool { return phase.fields[name].given })
	if phase.fill {
		ends = append(ends, "fill")
	}
	switch {
	case len(ends) == 0:
		r.Fail(phase.place, "phase %s can never end: set `for` (a duration), `ops` (operations per thread) or `fill: true`", phase.name)
	case len(ends) > 1:
		r.Fail(phase.place, "phase %s has %s: set only one of these fields", phase.name, strings.Join(ends, " and "))
	}
}

func (b *binder) phase(p phaseDefinition, l *load.Load) load.Phase {
	phase := load.Phase{Name: p.name, Warmup: p.warmup, Fill: p.fill}
	b.length(p.fields, &phase)
	if f := p.fields["for"]; f.given && phase.For <= 0 && !b.turnedOff(p) {
		b.fail(f.place, "%s: a phase of %v can never be measured: give it a duration above 0", b.what("for", f), phase.For)
	}
	phase.Ops = b.integer(p.fields, "ops", load.Limits.Ops)
	phase.TotalOps = b.integer(p.fields, "total-ops", load.Limits.Ops)
	phase.TimeLimit = b.duration(p.fields, "time-limit")
	if p.fields["time-limit"].given && phase.TimeLimit <= 0 {
		b.fail(p.fields["time-limit"].place, "%s: want a duration above 0", b.what("time-limit", p.fields["time-limit"]))
	}
	if p.endUnread || b.turnedOff(p) || slices.ContainsFunc(endFields, func(name string) bool { return b.invalid(p.fields[name]) }) {
		// The other fields are validated as those of a long phase.
		phase = load.Phase{Name: p.name, Warmup: p.warmup, For: time.Duration(limits.Duration.Max)}
		b.partial = b.partial || p.endUnread || p.fill
	}
	phase.CompactEvery = b.duration(p.fields, "compact-every")
	phase.LiveClients = int(b.integer(p.fields, "live-clients", load.LiveClientsLimit))
	if len(l.Groups) > 0 {
		phase = b.groupedPhase(p, phase, l)
	} else {
		b.clients(p, &phase)
	}
	phase.Native = p.native && slices.ContainsFunc(phase.Mix, func(s load.Share) bool { return s.Op.Locks() })
	b.faults(p, &phase)
	b.untilRecovered(p, &phase)
	// Each flag is dropped if a field that it depends on is invalid, because that field has its own error.
	phase.Bulk = p.bulk && !p.endUnread
	phase.Optional = p.optional && len(phase.Faults) >= len(p.faults)
	return phase
}

// validatePhase records the rules that a bound phase violates.
func (b *binder) validatePhase(p phaseDefinition, phase load.Phase, l *load.Load) {
	broken := phase.Breach(l)
	if broken == nil {
		return
	}
	if len(l.Groups) > 0 || p.groups != nil {
		b.keepIn(p, nil, "phase "+p.name, broken)
		return
	}
	b.partial = b.partial || phase.Fill // its keys are unknown
	var unknown []string
	if b.mix(p) == nil {
		unknown = []string{"mix"}
	}
	others := maps.Clone(p.fields) // a phase is always validated with its end
	maps.DeleteFunc(others, func(name string, _ field) bool { return slices.Contains(endFields, name) })
	for _, broken := range b.violations(others, unknown, func(valid fields) *load.Breach {
		reduced := p
		reduced.fields = maps.Clone(p.fields)
		maps.DeleteFunc(reduced.fields, func(name string, _ field) bool { return others[name].given && !valid[name].given })
		return b.phase(reduced, l).Breach(l)
	}) {
		b.reportIn(p, nil, "phase "+p.name, broken)
	}
}

// keepIn is like reportIn, but omits an error that may be the consequence of an earlier one.
func (b *binder) keepIn(p phaseDefinition, outer fields, subject string, broken *load.Breach) {
	if broken != nil && len(b.failed) == 0 && !b.partial {
		b.reportIn(p, outer, subject, broken)
	}
}

// reportIn records a validation error of a phase, or of a group in a phase. For a group,
// `outer` holds the fields of its phase.
func (b *binder) reportIn(p phaseDefinition, outer fields, subject string, broken *load.Breach) {
	at := cmp.Or(outer[broken.Field].place, p.place)
	if broken.Field == "mix" {
		at = cmp.Or(p.mixPlace, at)
	}
	b.report(at, p.fields, &load.Breach{Field: broken.Field, Problem: subject + ": " + broken.Problem})
}

// has reports whether the phase or one of its groups meets a condition.
func (p phaseDefinition) has(is func(phaseDefinition) bool) bool {
	return is(p) || slices.ContainsFunc(p.groups, is)
}
