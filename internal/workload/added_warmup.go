package workload

import (
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/input"
)

// This file adds warm-ups to a workload that has none. Archived runs are bound again when they are
// read, so its rules must not change.

// paramWarmUp holds the duration of the added warm-ups, unless the definition declares that name.
const paramWarmUp = "warmup"

// addedSuffix ends the name of an added phase. No declared phase has an underscore.
const addedSuffix = "_warm-up"

// keySupply is the weight of the creates that give a warm-up keys to work on.
const keySupply = 0.01

// lacksWarmUp reports whether the definition leaves its warm-up to [paramWarmUp]. A warm-up phase without
// a duration only prepares keys.
func (d *Definition) lacksWarmUp() bool {
	timed := func(p phaseDefinition) bool { return p.warmup && p.fields["for"].given }
	return !slices.Contains(d.params(), paramWarmUp) && !slices.ContainsFunc(d.phases, timed)
}

// addedWarmUpValue validates a value of [paramWarmUp] and returns it in canonical form.
func (d *Definition) addedWarmUpValue(value string) (string, error) {
	canonical, err := UnitDuration.canonical(ParamDuration, value)
	if err == nil && strings.HasPrefix(canonical, "-") {
		err = errors.New("want auto, or a duration of at least 0s")
	}
	if err != nil {
		return "", d.invalidValue(paramWarmUp, value, err)
	}
	return canonical, nil
}

// addedBounds returns the bounds of the added warm-ups, which are zero if there are none. A fixed
// duration counts as both bounds, because only an automatic warm-up keeps keys from accumulating.
func (b *binder) addedBounds() autoBounds {
	text := b.values[paramWarmUp]
	if text == "" || !b.definition.lacksWarmUp() {
		return autoBounds{}
	}
	// ParamValue has validated the text.
	bounds, _ := parseAuto(text)
	if !isAuto(text) {
		bounds.min, _ = input.Duration(text)
		bounds.max = bounds.min
	}
	b.limited(paramWarmUp, field{Line: 1, Column: 1}, bounds.max)
	return bounds
}

// addWarmUps puts a warm-up directly before each measured phase that has a new operation, because a JIT
// compiler works again when the mix changes. It adds none after faults or leased keys, since the store
// would recover, or the keys expire, in the added time.
func (b *binder) addWarmUps(l *load.Load) {
	bounds := b.addedBounds()
	if bounds.max <= 0 {
		return
	}
	var warm []sample.Op
	filled := map[keySet]bool{}
	for i := 0; i < len(l.Phases) && len(l.Phases) < load.MaxPhases; i++ {
		phase := l.Phases[i]
		ops := (&load.Load{Phases: []load.Phase{phase}}).Ops()
		isCold := func(op sample.Op) bool { return !op.Expires() && !slices.Contains(warm, op) }
		if !phase.Warmup && slices.ContainsFunc(ops, isCold) {
			added := warmUpFor(l, phase, bounds, filled)
			if added.Breach(l) == nil {
				l.Phases = slices.Insert(l.Phases, i, added)
				warm = append(warm, ops...)
				i++
			}
		}
		if phase.Faulty || phase.Has(sample.OpCreateLeased) {
			return
		}
		for _, a := range actorsOf(l, phase) {
			filled[a.shared] = filled[a.shared] || a.Fill
		}
	}
}

// warmUpFor returns the warm-up of a measured phase. `filled` has the shared keys that exist by then.
func warmUpFor(l *load.Load, phase load.Phase, bounds autoBounds, filled map[keySet]bool) load.Phase {
	var clients []load.Phase
	for _, a := range actorsOf(l, phase) {
		own := a.warmUpClients(filled[a.shared])
		if len(own.Mix) > 0 {
			clients = append(clients, own)
		}
	}
	var added load.Phase
	if len(l.Groups) == 0 && len(clients) > 0 {
		added = clients[0]
	} else {
		added = added.WithGroups(clients)
	}
	added.Name = phase.Name + addedSuffix
	added.Warmup = true
	added.For = bounds.max
	added.Auto = &load.Auto{Min: bounds.min}
	added.Native = phase.Native
	added.CompactEvery = phase.CompactEvery
	return added
}

// warmUpClients returns what the actor does in its warm-up. It keeps its pace, and a ramp or a search
// stays at its first rate, so the store never gets more load than the workload states.
func (a actor) warmUpClients(filled bool) load.Phase {
	return load.Phase{
		Name:               a.group.Name,
		Mix:                a.warmUpMix(filled),
		Think:              a.Think,
		Rate:               a.Rate,
		Per:                a.Per,
		Arrivals:           a.Arrivals,
		Active:             max(a.Active, a.ActiveTo),
		KeysPerTransaction: a.KeysPerTransaction,
		Watchers:           a.Watchers,
		Limit:              a.Limit,
		PageSize:           a.PageSize,
		TTL:                a.TTL,
		HoldFor:            a.HoldFor,
		InFlight:           a.InFlight,
		Background:         a.Background,
	}
}

// warmUpMix returns a mix that leaves later phases the keys that they expect. It replaces the operations
// that would remove such keys, or add lasting ones, by create. An automatic warm-up turns every second
// create into a delete.
func (a actor) warmUpMix(filled bool) (mix []load.Share) {
	overwrites := filled && a.sharesKeys()
	var creates float64
	for _, share := range a.Mix {
		switch op := share.Op; {
		case op.Expires(): // it mostly waits for a timeout
		case op == sample.OpCreate, op.Numbered(), op.Target() == sample.TargetOldestKey, op == sample.OpPut && !overwrites:
			creates += share.Weight
		default:
			mix = append(mix, share)
		}
	}
	needsKeys := a.has(sample.TargetKey) || a.has(sample.TargetSeveralKeys) || a.has(sample.TargetFolder)
	if needsKeys && !a.sharesKeys() { // in a thread space, a warm-up has keys of its own
		creates = max(creates, keySupply)
	}
	if creates > 0 {
		mix = append(mix, load.Share{Op: sample.OpCreate, Weight: creates})
	}
	var total float64
	for _, share := range mix {
		total += share.Weight
	}
	for i := range mix {
		mix[i].Weight /= total
	}
	return mix
}
