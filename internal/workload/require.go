package workload

import (
	"regexp"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// reference matches a parameter reference in a target, such as $limit.
var reference = regexp.MustCompile(`\$[a-z][a-z0-9-]*(\.[a-z][a-z0-9-]*)?`)

// readRequire reads the workload's absolute targets, such as "p99<50ms". The targets are
// parsed when the parameters are bound.
func (r *reading) readRequire(e yamlfile.Entry) {
	for _, item := range r.Items(e) {
		var f field
		if !r.Try(func() { f = r.scalar(item) }) {
			continue
		}
		for _, ref := range reference.FindAllString(f.text, -1) {
			name := ref[1:]
			r.checkReference("require", f, name)
			if _, used := r.units[name]; !used {
				r.measures(field{text: ref}, UnitNone)
			}
		}
		r.typedTargets = append(r.typedTargets, f)
		if t, err := target.Parse(f.text); err == nil {
			f.text = t.String() // so that spaces and aliases do not change the hash
		}
		r.require = append(r.require, f)
	}
}

// HasTargets reports whether the workload has absolute targets.
func (d *Definition) HasTargets() bool { return len(d.require) > 0 }

// Require returns the workload's absolute targets, such as "p99<50ms", for the given
// parameters.
func (d *Definition) Require(params map[string]string) ([]string, error) {
	b, err := d.binder(params)
	if err != nil {
		return nil, err
	}
	targets := b.require()
	return targets, b.err()
}

// expand replaces the parameters in a field's text by their values.
func (b *binder) expand(f field) string {
	return reference.ReplaceAllStringFunc(f.text, func(ref string) string { return b.value(field{text: ref}) })
}

func (b *binder) require() (targets []string) {
	for _, f := range b.definition.require {
		t, err := target.Parse(b.expand(f))
		if err == nil && !b.partial {
			_, err = t.Resolve(b.definition.clients())
		}
		if err != nil {
			b.fail(f.place, "require: %v", err)
		}
		targets = append(targets, t.String())
	}
	return targets
}

// clients lists the phases, groups and operations that a target can refer to, including
// those that a parameter can turn off.
func (d *Definition) clients() (all []target.Clients) {
	for _, phase := range d.phases {
		if phase.warmup {
			continue
		}
		groups := slices.Clone(phase.groups)
		if groups == nil {
			groups = []phaseDefinition{{mix: phase.mix, fields: phase.fields}}
		}
		for _, own := range groups {
			var mix []sample.Op
			possible := load.Phase{Faulty: len(phase.faults) > 0}
			for _, share := range own.mix {
				mix, possible.Mix = append(mix, share.op), append(possible.Mix, load.Share{Op: share.op})
			}
			c := target.Clients{
				Phase: phase.name, Group: own.name, Ops: target.Recorded(mix, own.fields["watchers"].given),
				Search: own.fields["until"].given, Faults: phase.possibleFaults(), Leases: phase.fields["live-clients"].given || possible.HoldsLeases(),
			}
			if g := d.group(own.name); g != nil && g.fields["live-clients"].given {
				c.Leases = true
			}
			if own.fields["rate"].given {
				c.Offered = 1 // only its presence matters
			}
			all = append(all, c)
		}
	}
	return all
}

// possibleFaults returns the faults that a phase can have with any parameters.
func (p phaseDefinition) possibleFaults() target.Faults {
	phase := load.Phase{Name: p.name}
	if p.fields["until-recovered"].given {
		phase.UntilRecovered = 1 // only its presence matters
	}
	for _, f := range p.faults {
		_, open := f.fields["do"].param()
		for _, action := range load.ActionNames() {
			if open || string(action) == f.fields["do"].text {
				phase.Faults = append(phase.Faults, load.PlannedFault{Do: action})
			}
		}
	}
	return target.Planned(phase)
}
