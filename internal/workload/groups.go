package workload

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

// groupDefinition holds the properties of a group that are the same in every phase.
type groupDefinition struct {
	place
	name   string
	fields fields // the fields listed in groupFields
	keys   fields // nil unless the group declares keys
	keysOf field  // the group whose keys this group uses
	values valuesDefinition
}

var groupFields = []fieldType{
	{"threads", ParamInt, UnitNone},
	{"max-threads", ParamInt, UnitNone},
	{"target", ParamString, UnitNone},
	{"connection", ParamString, UnitNone},
	{"when", ParamString, UnitNone},
	{"background", ParamString, UnitNone},
	{"live-clients", ParamInt, UnitNone},
}

// groupNames returns the names of the fields that a group in a phase can have.
func groupNames() []string {
	return slices.Concat([]string{"name", "mix", "keys", "values"}, names(groupFields), names(clientFields))
}

// readGroups reads the groups of a phase. `entries` are the phase's fields.
func (p *reading) readGroups(phase *phaseDefinition, entries map[string]yamlfile.Entry) {
	for _, name := range append(names(clientFields), "mix") {
		if e, ok := entries[name]; ok {
			p.Report(e.At, "phase %s has groups: move `%s` into a group", phase.name, name)
			delete(entries, name)
		}
	}
	items := p.Items(entries["groups"])
	if len(items) == 0 {
		p.Fail(entries["groups"].At, "`groups` is empty: add a group, such as {name: readers, threads: 4, mix: {get: 1}}")
	}
	for _, item := range items {
		if !p.Try(func() { p.readGroup(phase, item.Value) }) {
			p.partial = true
		}
	}
}

func (p *reading) readGroup(phase *phaseDefinition, node yamlfile.Node) {
	own := phaseDefinition{place: p.At(node)}
	entries := p.Fields(node, "a group", groupNames()...)
	name, ok := entries["name"]
	if !ok {
		p.Fail(own.place, "the group needs a name")
	}
	own.name = p.name(name)
	if slices.ContainsFunc(phase.groups, func(other phaseDefinition) bool { return other.name == own.name }) {
		p.Fail(own.place, "phase %s lists group %s twice", phase.name, own.name)
	}
	p.readMix(&own, "group", entries)
	own.fields = p.typedFields(entries, clientFields)
	p.readPace(own.fields)
	p.declareGroup(own, entries)
	phase.groups = append(phase.groups, own)
}

// declareGroup merges a group's properties from one phase with its properties from the
// earlier phases.
func (p *reading) declareGroup(own phaseDefinition, entries map[string]yamlfile.Entry) {
	if p.group(own.name) == nil {
		p.groups = append(p.groups, groupDefinition{place: own.place, name: own.name, fields: fields{}})
	}
	g := p.group(own.name)
	keep := func(name string, same bool) {
		if !same && len(p.unread) == 0 { // an invalid value differs from any other
			p.Report(entries[name].At, "group %s has a different `%s` in an earlier phase, but it is the same in every phase: set it once", g.name, name)
		}
	}
	read := p.typedFields(entries, groupFields)
	for _, name := range names(groupFields) {
		if f := read[name]; f.given {
			keep(name, g.fields.text(name, f.text) == f.text)
			g.fields[name] = f
		}
	}
	if e, ok := entries["keys"]; ok {
		before := *g
		if yamlfile.IsMapping(e.Value) {
			g.keys, g.keysOf = p.readKeys(e), field{}
			if f := g.keys["total-size"]; f.given {
				p.reject(f, "`total-size` applies only to the workload's `keys`: give the group a `count`")
			}
		} else {
			g.keys, g.keysOf = nil, p.scalar(e)
		}
		keep("keys", before.keys == nil && !before.keysOf.given || reflect.DeepEqual(before.canonical(), g.canonical()))
	}
	if e, ok := entries["values"]; ok {
		before := *g
		g.values = p.readValues(e)
		keep("values", before.values.fields == nil || reflect.DeepEqual(before.canonical(), g.canonical()))
	}
}

// group returns the named group, or nil.
func (d *Definition) group(name string) *groupDefinition {
	for i := range d.groups {
		if d.groups[i].name == name {
			return &d.groups[i]
		}
	}
	return nil
}

// checkGroups checks that every group is complete, once all phases have been read.
func (p *reading) checkGroups() {
	before := p.Errors()
	for _, g := range p.groups {
		owner := p.group(g.keysOf.text)
		switch {
		case !g.fields["threads"].given:
			p.Report(g.place, "group %s needs `threads`", g.name)
		case g.keysOf.given && owner == nil:
			p.Report(g.keysOf.place, "keys: there is no group %q: name a group, or write a mapping such as {space: shared, count: 1000}", g.keysOf.text)
		case g.keysOf.given && owner.keysOf.given:
			p.Report(g.keysOf.place, "keys: group %s declares no keys: name the group that does", owner.name)
		case !g.keysOf.given && g.keys == nil && p.keys == nil:
			p.Report(g.place, "group %s needs `keys`: set it in the group, or at the top of the file", g.name)
		case g.values.fields == nil && p.values.fields == nil && (owner == nil || owner.values.fields == nil) && p.writes(g.name):
			p.Report(g.place, "group %s writes, so it needs `values`: set it in the group, or at the top of the file", g.name)
		}
	}
	for _, phase := range p.phases {
		if phase.groups == nil && !phase.fill {
			p.Report(phase.place, "phase %s needs `groups`: in a workload with groups, only a fill phase can omit them", phase.name)
		}
	}
	p.partial = p.Errors() > before
}

// writes reports whether a group has an operation that writes a value.
func (d *Definition) writes(group string) bool {
	for _, phase := range d.phases {
		for _, own := range phase.groups {
			if own.name == group && slices.ContainsFunc(own.mix, func(s shareDefinition) bool { return s.op.TakesValue() }) {
				return true
			}
		}
	}
	return false
}

// groups binds the groups of a load. The load's own keys and values must already be bound.
func (b *binder) groups(l *load.Load) {
	for _, g := range b.definition.groups {
		bound := load.Group{
			Name: g.name, Keys: l.Keys, Values: l.Values,
			Threads: b.threads(g),
			Pooled:  g.pooled(),
			Target:  bindWord(b, g.fields, "target", load.Aims),
		}
		bound.Connection = b.value(g.fields["connection"])
		owner := cmp.Or(b.definition.group(g.keysOf.text), &g)
		if owner.keys != nil {
			bound.Owner, bound.Keys = owner.name, b.validKeys(owner.keys, owner.place)
		}
		if g.keysOf.given && !b.partial && bound.Keys.Space != load.SpaceShared {
			b.fail(g.keysOf.place, "keys: the keys of group %s need `space: shared` before group %s can use them", owner.name, g.name)
		}
		if owner.values.fields != nil { // default to the values of the group that owns the keys, so that a read-only group can fill those keys
			bound.Values = b.bindValues(owner.values, owner.place)
		}
		if g.values.fields != nil {
			bound.Values = b.bindValues(g.values, g.place)
		}
		if !b.anyInvalid(g.fields) && namePattern.MatchString(g.name) {
			b.report(g.place, g.fields, bound.Breach())
		}
		l.Groups = append(l.Groups, bound)
	}
	if len(l.Groups) > 0 {
		b.keep(b.definition.groups[0].place, nil, l.GroupsBreach())
	}
}

// groupedPhase binds a phase of a load with groups. It omits the groups without threads.
func (b *binder) groupedPhase(p phaseDefinition, phase load.Phase, l *load.Load) load.Phase {
	var present []load.Phase
	for _, g := range l.Groups {
		definition := p // a fill phase without groups is executed by all groups that have shared keys
		if i := slices.IndexFunc(p.groups, func(own phaseDefinition) bool { return own.name == g.Name }); i >= 0 {
			definition = p.groups[i]
		} else if p.groups != nil || g.Keys.Space != load.SpaceShared || !fills(g, l) {
			continue
		}
		if g.Pooled && b.zeroRate(definition) {
			continue
		}
		constant := b.definition.group(g.Name).fields
		liveClients := int(b.integer(constant, "live-clients", load.LiveClientsLimit))
		if g.Threads > 0 && !phase.Fill {
			phase.LiveClients += liveClients
		}
		own := load.Phase{Name: g.Name, Background: b.condition(constant, "background", false)}
		definition.name = p.name
		b.clients(definition, &own)
		b.keepIn(definition, p.fields, "phase "+p.name+", group "+g.Name, g.BreachIn(phase.WithGroups([]load.Phase{own})))
		if g.Threads > 0 {
			present = append(present, own)
		}
	}
	return phase.WithGroups(present)
}

// fills reports whether a group takes part in a fill phase that names no groups. Normally
// only the group that owns the shared keys fills them, so that the keys hold that group's
// values. If the owner has no threads, the other groups that use the keys fill them.
func fills(g load.Group, l *load.Load) bool {
	return !slices.ContainsFunc(l.Groups, func(o load.Group) bool { return o.Name == g.Owner && o.Name != g.Name && o.Threads > 0 })
}

// canonicalGroup is the canonical form of a group.
type canonicalGroup struct {
	Name    string `json:"name"`
	Threads string `json:"threads"`
	Target  string `json:"target,omitempty"`
	KeysOf  string `json:"keys_of,omitempty"`
	Space   string `json:"space,omitempty"`
	Choose  string `json:"choose,omitempty"`
	Count   string `json:"count,omitempty"`
	Size    string `json:"size,omitempty"`
	canonicalKeys
	canonicalValues
	Connection  string `json:"connection,omitempty"`
	MaxThreads  string `json:"max_threads,omitempty"`
	When        string `json:"when,omitempty"`
	Background  string `json:"background,omitempty"`
	LiveClients string `json:"live_clients,omitempty"`
}

func (g groupDefinition) canonical() canonicalGroup {
	return canonicalGroup{
		Name: g.name, Threads: g.fields.text("threads", ""), Target: g.fields.used("target", string(load.AimAny)), KeysOf: g.keysOf.text,
		Space: g.keys.text("space", ""), Choose: g.keys.used("choose", string(load.ChooseSequential)), Count: g.keys.text("count", ""),
		Size: g.values.fields.text("size", ""), canonicalKeys: g.keys.canonicalKeys(), canonicalValues: g.values.canonical(),
		Connection:  g.fields.text("connection", ""),
		MaxThreads:  g.fields.text("max-threads", ""),
		When:        g.fields.text("when", ""),
		Background:  g.fields.used("background", "false"),
		LiveClients: g.fields.used("live-clients", "0"),
	}
}
