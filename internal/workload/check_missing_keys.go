package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// Check finds the operations that cannot succeed with the given parameters, because no phase
// creates their keys. It fails if a measured phase has no other operations, and otherwise
// returns warnings, after the definition's notes and the warnings about its targets' units.
// Parse and Bind accept such a definition, because an archive may hold it.
func (d *Definition) Check(params map[string]string) (warnings []string, err error) {
	l, _, err := d.Bind(params)
	if err == nil {
		err = d.CheckTargetUnits(params)
	}
	if err != nil {
		return nil, err
	}
	l.Phases = slices.DeleteFunc(l.Phases, func(p load.Phase) bool { return strings.HasSuffix(p.Name, addedSuffix) })
	fatal, partial := d.missingKeys(l)
	warnings = slices.Clone(d.Notes)
	for _, e := range partial {
		warnings = append(warnings, e.Error())
	}
	return warnings, yamlfile.Join(fatal)
}

const fillPhase = "{name: fill, warmup: true, mix: {create: 1}, fill: true}"

// keySet identifies a set of keys that may exist.
type keySet struct {
	name   string // the owner of shared keys, or the group whose threads have their own keys
	shared bool
	warmup bool // a thread space has separate keys for warm-up phases
}

// actor is a group in a phase. A workload without groups has one actor in each phase.
type actor struct {
	load.Phase
	group       load.Group
	shared, own keySet
}

func actorsOf(l *load.Load, phase load.Phase) (actors []actor) {
	for _, m := range l.Members(1) {
		if own, present := phase.Of(m.Name); present {
			actors = append(actors, actor{
				Phase: own, group: m.Group, shared: keySet{name: m.Owner, shared: true},
				own: keySet{name: m.Name, warmup: phase.Warmup && m.Keys.Space == load.SpaceThread},
			})
		}
	}
	return actors
}

func (a actor) sharesKeys() bool { return a.group.Keys.Space == load.SpaceShared }

func (a actor) has(target sample.Target) bool {
	return slices.ContainsFunc(a.Mix, func(s load.Share) bool { return s.Op.Target() == target })
}

// missingKeys follows the keys through the phases, and returns the operations that need keys
// which cannot exist. Those in `fatal` leave a measured phase without a successful operation.
func (d *Definition) missingKeys(l *load.Load) (fatal, partial []*Error) {
	exists, filled := map[keySet]bool{}, map[keySet]bool{}
	for _, phase := range l.Phases {
		actors := actorsOf(l, phase)
		for _, a := range actors { // these operations can help other operations of the same phase
			exists[a.shared] = exists[a.shared] || a.sharesKeys() && (a.Fill || a.has(sample.TargetAnyKey))
			exists[a.own] = exists[a.own] || !a.Fill && a.has(sample.TargetNewKey)
		}
		var found []*Error
		succeeds := false
		for _, a := range actors {
			problem, allFail := a.problem(exists, filled)
			succeeds = succeeds || !allFail
			if problem != "" {
				found = append(found, d.aboutMix(a, problem))
			}
		}
		if succeeds || phase.Warmup {
			partial = append(partial, found...)
		} else {
			fatal = append(fatal, found...)
		}
		for _, a := range actors { // these can help only later phases
			filled[a.shared] = filled[a.shared] || a.Fill
			exists[a.own] = exists[a.own] || a.Has(sample.OpMulti) || !a.sharesKeys() && a.has(sample.TargetAnyKey)
		}
	}
	return fatal, partial
}

// problem describes the actor's operations that cannot succeed, and reports whether these are
// all its operations.
func (a actor) problem(exists, filled map[keySet]bool) (problem string, all bool) {
	if a.Fill {
		if filled[a.shared] {
			return "an earlier phase has filled the same keys, so every create fails: remove one of the two phases", true
		}
		return "", false
	}
	var needShared, needOwn []string
	for _, share := range a.Mix {
		target := share.Op.Target()
		chooses := target == sample.TargetKey || target == sample.TargetSeveralKeys
		switch {
		case chooses && a.sharesKeys():
			choosesOwn := a.group.Keys.Choose == load.ChooseLatest && exists[a.own]
			if !exists[a.shared] && !choosesOwn {
				needShared = append(needShared, share.Op.String())
			}
		case target == sample.TargetOldestKey && a.sharesKeys() && a.Has(sample.OpMulti): // multi creates keys
		case chooses, target == sample.TargetOldestKey, target == sample.TargetFolder && !a.sharesKeys() && a.group.Keys.Depth > 0:
			if !exists[a.own] {
				needOwn = append(needOwn, share.Op.String())
			}
		}
	}
	var problems []string
	if len(needShared) > 0 {
		cause := "no earlier phase creates them"
		if exists[a.own] {
			cause = "create adds other keys unless its phase has `fill: true`"
		}
		problems = append(problems, needs(needShared)+" the shared keys, but "+cause+": add "+fillPhase+" as the first phase")
	}
	if len(needOwn) > 0 {
		problems = append(problems, needs(needOwn)+" keys that the same thread has created, "+a.ownKeysAdvice(exists))
	}
	return strings.Join(problems, "; "), len(needShared)+len(needOwn) == len(a.Mix)
}

func (a actor) ownKeysAdvice(exists map[keySet]bool) string {
	const add = "add create to this mix, or an earlier phase such as {name: create, %smix: {create: 1}, ops: 1000}"
	switch {
	case a.sharesKeys():
		return "not the shared keys: " + fmt.Sprintf(add, "")
	case a.own.warmup:
		return "and warm-up phases have separate keys: " + fmt.Sprintf(add, "warmup: true, ")
	case exists[keySet{name: a.own.name, warmup: true}]:
		return "and those of warm-up phases are separate: " + fmt.Sprintf(add, "")
	}
	return "but no earlier phase creates any: " + fmt.Sprintf(add, "")
}

func needs(ops []string) string {
	if last := len(ops) - 1; last > 0 {
		return strings.Join(ops[:last], ", ") + " and " + ops[last] + " need"
	}
	return ops[0] + " needs"
}

// aboutMix returns an error at the position of an actor's mix.
func (d *Definition) aboutMix(a actor, problem string) *Error {
	phase := d.phases[slices.IndexFunc(d.phases, func(p phaseDefinition) bool { return p.name == ramp.RoleOf(a.Name).Origin })]
	subject := "phase " + a.Name
	if i := slices.IndexFunc(phase.groups, func(definition phaseDefinition) bool { return definition.name == a.group.Name }); i >= 0 {
		phase, subject = phase.groups[i], subject+", group "+a.group.Name
	}
	return yamlfile.Errorf(d.file, cmp.Or(phase.mixPlace, phase.place), "%s: %s", subject, problem)
}
