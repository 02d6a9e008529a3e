package client

import (
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// This file lets a store that cannot create or overwrite a key in one request, such as
// ZooKeeper, execute the operation put. The users of such a store send a set if they know that the
// key exists, and a create if they know that it is new. A load often determines which is the case.

// PutReplacement returns the operation that can replace every put of a load, or 0 if there is no put. It
// fails if that could change the load's effect, or if a phase has both put and that operation,
// whose samples could then not be told apart.
func PutReplacement(l *load.Load) (sample.Op, error) {
	var op sample.Op
	for _, phase := range l.Phases {
		for _, g := range putters(l, phase) {
			if op != 0 && op != replacementFor(g.Keys) {
				return 0, errors.New("no operation can replace put on both shared and new keys")
			}
			op = replacementFor(g.Keys)
			err := checkReplaceable(l, phase, g)
			if err != nil {
				return 0, fmt.Errorf("%s cannot replace put in phase %s, because %w", op, phase.Name, err)
			}
		}
	}
	return op, nil
}

// replacePuts returns a copy of a load with its [PutReplacement] in place of put. The copy generates the
// same keys and values in the same order.
func replacePuts(l *load.Load, op sample.Op) *load.Load {
	changed := *l
	changed.Phases = replaceInPhases(l.Phases, op)
	changed.ClimbLimits = replaceInLimits(l, op)
	return &changed
}

// OnlyOverwrites reports whether every put of a phase writes a key that already exists.
func OnlyOverwrites(l *load.Load, phase load.Phase) bool {
	return !slices.ContainsFunc(putters(l, phase), func(g load.Group) bool { return !filled(l, phase, g) || choosesOwnKeys(l, g) })
}

// putters returns the groups that execute put in a phase.
func putters(l *load.Load, phase load.Phase) []load.Group {
	var groups []load.Group
	for _, m := range l.Members(1) {
		own, _ := phase.Of(m.Name)
		if own.Has(sample.OpPut) {
			groups = append(groups, m.Group)
		}
	}
	return groups
}

func replacementFor(keys load.Keys) sample.Op {
	if keys.Space == load.SpaceShared {
		return sample.OpSet
	}
	return sample.OpCreate
}

// checkReplaceable returns the reason why a group's puts in a phase cannot be replaced, or nil.
func checkReplaceable(l *load.Load, phase load.Phase, g load.Group) error {
	if replacementFor(g.Keys) == sample.OpCreate {
		// A thread that finds no key for an operation creates one if its mix creates keys. With
		// put instead, the phase would end.
		own, _ := phase.Of(g.Name)
		if len(own.Mix) > 1 {
			return errors.New("the mix has other operations")
		}
		if slices.ContainsFunc(phase.Mix, func(s load.Share) bool { return s.Op.Target() == sample.TargetNewKey }) {
			return errors.New("another group creates keys")
		}
		return nil
	}
	switch {
	case !filled(l, phase, g):
		return errors.New("no earlier phase fills the keys")
	case choosesOwnKeys(l, g):
		return errors.New("`choose: latest` also picks keys that the fill did not create")
	case phase.Has(sample.OpSet):
		return errors.New("the phase has both")
	}
	return nil
}

// filled reports whether a phase before the given one creates all of a group's shared keys. No
// operation deletes a shared key.
func filled(l *load.Load, phase load.Phase, g load.Group) bool {
	for _, earlier := range l.Phases {
		if earlier.Name == phase.Name {
			break
		}
		for _, m := range l.Members(1) {
			_, takesPart := earlier.Of(m.Name)
			if earlier.Fill && takesPart && m.Shares(g) {
				return true
			}
		}
	}
	return false
}

// choosesOwnKeys reports whether a group in a shared space also chooses among keys that its threads
// add. Such a key is absent if it has expired, or if its creation failed.
func choosesOwnKeys(l *load.Load, g load.Group) bool {
	if g.Keys.Choose != load.ChooseLatest {
		return false
	}
	adds := func(s load.Share) bool { return s.Op.Target() == sample.TargetNewKey || s.Op == sample.OpMulti }
	return slices.ContainsFunc(l.Of(g).Phases, func(p load.Phase) bool { return !p.Fill && slices.ContainsFunc(p.Mix, adds) })
}

// replaceInPhases keeps the order of each mix, on which the sequence of operations depends.
func replaceInPhases(phases []load.Phase, op sample.Op) []load.Phase {
	phases = slices.Clone(phases)
	for i := range phases {
		phase := &phases[i]
		phase.Groups = replaceInPhases(phase.Groups, op)
		phase.Mix = slices.Clone(phase.Mix)
		for j := range phase.Mix {
			if phase.Mix[j].Op == sample.OpPut {
				phase.Mix[j].Op = op
			}
		}
	}
	return phases
}

// replaceInLimits makes the climb limits apply to the same requests as before. It omits a limit for
// which that is impossible, so that at worst the ascent goes on for longer.
func replaceInLimits(l *load.Load, op sample.Op) []load.ClimbLimit {
	measures := func(op sample.Op) bool {
		return slices.ContainsFunc(l.Phases, func(p load.Phase) bool { return !p.Warmup && p.Has(op) })
	}
	var limits []load.ClimbLimit
	for _, limit := range l.ClimbLimits {
		coversPut := slices.Contains(limit.Ops, sample.OpPut)
		switch {
		case !measures(sample.OpPut) || coversPut == slices.Contains(limit.Ops, op):
			limits = append(limits, limit)
		case coversPut && !measures(op):
			limit.Ops = append(slices.Clone(limit.Ops), op)
			limits = append(limits, limit)
		}
	}
	return limits
}
