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
func (r *reading) readGroups(phase *phaseDefinition, entries map[string]yamlfile.Entry) {
	for _, name := range append(names(clientFields), "mix") {
		if e, ok := entries[name]; ok {
			r.Report(e.At, "phase %s has groups: move `%s` into a group", phase.name, name)
			delete(entries, name)
		}
	}
	items := r.Items(entries["groups"])
	if len(items) == 0 {
		r.Fail(entries["groups"].At, "`groups` is empty: add a group, such as {name: readers, threads: 4, mix: {get: 1}}")
	}
	for _, item := range items {
		if !r.Try(func() { r.readGroup(phase, item.Value) }) {
			r.partial = true
		}
	}
}

func (r *reading) readGroup(phase *phaseDefinition, node yamlfile.Node) {
	own := phaseDefinition{place: r.At(node)}
	entries := r.Fields(node, "a group", groupNames()...)
	name, ok := entries["name"]
	if !ok {
		r.Fail(own.place, "the group needs a name")
	}
	own.name = r.name(name)
	if slices.ContainsFunc(phase.groups, func(other phaseDefinition) bool { return other.name == own.name }) {
		r.Fail(own.place, "phase %s lists group %s twice", phase.name, own.name)
	}
	r.readMix(&own, "group", entries)
	own.fields = r.typedFields(entries, clientFields)
	r.readPace(own.fields)
	r.declareGroup(own, entries)
	phase.groups = append(phase.groups, own)
}

// declareGroup merges a group's properties from one phase with its properties from the
// earlier phases.
func (r *reading) declareGroup(own phaseDefinition, entries map[string]yamlfile.Entry) {
	if r.group(own.name) == nil {
		r.groups = append(r.groups, groupDefinition{place: own.place, name: own.name, fields: fields{}})
	}
	g := r.group(own.name)
	keep := func(name string, same bool) {
		if !same && len(r.unread) == 0 { // an invalid value differs from any other
			r.Report(entries[name].At, "group %s has a different `%s` in an earlier phase, but it is the same in every phase: set it once", g.name, name)
		}
	}
	read := r.typedFields(entries, groupFields)
	for _, name := range names(groupFields) {
		if f := read[name]; f.given {
			keep(name, g.fields.text(name, f.text) == f.text)
			g.fields[name] = f
		}
	}
	if e, ok := entries["keys"]; ok {
		before := *g
		if yamlfile.IsMapping(e.Value) {
			g.keys, g.keysOf = r.readKeys(e), field{}
			if f := g.keys["total-size"]; f.given {
				r.reject(f, "`total-size` applies only to the workload's `keys`: give the group a `count`")
			}
		} else {
			g.keys, g.keysOf = nil, r.scalar(e)
		}
		isFirst := before.keys == nil && !before.keysOf.given
		keep("keys", isFirst || reflect.DeepEqual(before.canonical(), g.canonical()))
	}
	if e, ok := entries["values"]; ok {
		before := *g
		g.values = r.readValues(e)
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
func (r *reading) checkGroups() {
	before := r.Errors()
	for _, g := range r.groups {
		owner := r.group(g.keysOf.text)
		inheritsValues := r.values.fields != nil || owner != nil && owner.values.fields != nil
		switch {
		case !g.fields["threads"].given:
			r.Report(g.place, "group %s needs `threads`", g.name)
		case g.keysOf.given && owner == nil:
			r.Report(g.keysOf.place, "keys: there is no group %q: name a group, or write a mapping such as {space: shared, count: 1000}", g.keysOf.text)
		case g.keysOf.given && owner.keysOf.given:
			r.Report(g.keysOf.place, "keys: group %s declares no keys: name the group that does", owner.name)
		case !g.keysOf.given && g.keys == nil && r.keys == nil:
			r.Report(g.place, "group %s needs `keys`: set it in the group, or at the top of the file", g.name)
		case g.values.fields == nil && !inheritsValues && r.writes(g.name):
			r.Report(g.place, "group %s writes, so it needs `values`: set it in the group, or at the top of the file", g.name)
		}
	}
	for _, phase := range r.phases {
		if phase.groups == nil && !phase.fill {
			r.Report(phase.place, "phase %s needs `groups`: in a workload with groups, only a fill phase can omit them", phase.name)
		}
	}
	r.partial = r.Errors() > before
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
	return !slices.ContainsFunc(l.Groups, func(other load.Group) bool { return other.Name == g.Owner && other.Name != g.Name && other.Threads > 0 })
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
