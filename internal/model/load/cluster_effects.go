package load

import (
	"cmp"
	"slices"
)

// Effect is something that a load does outside its key prefix, and that the other clients
// of a cluster can notice. On an existing cluster it needs the user's consent.
type Effect string

// The effects.
const (
	EffectCompaction      Effect = "compaction"
	EffectDefragmentation Effect = "defragmentation"
	EffectLeaderTransfer  Effect = "leader-transfer"
	EffectSnapshot        Effect = "snapshot"
	EffectMembership      Effect = "membership-change"
)

var consequences = map[Effect]string{
	EffectCompaction:      "compacts the history of all keys, which fails other clients' watches and reads at older revisions",
	EffectDefragmentation: "defragments a member, which blocks its clients meanwhile",
	EffectLeaderTransfer:  "transfers leadership, which briefly stalls all writes",
	EffectSnapshot:        "takes a snapshot of all data, which loads a member's disk and network",
	EffectMembership:      "removes a member and its data",
}

// Consequence describes the effect on other clients, as a clause that follows the name of a
// workload.
func (e Effect) Consequence() string {
	return cmp.Or(consequences[e], "injects the fault "+string(e)+", which other clients can notice")
}

// Effect returns the effect of an action. An action that declares none is not assumed to be
// harmless: its effect has the action's own name.
func (a Action) Effect() Effect {
	needs, _ := a.Needs()
	return cmp.Or(needs.Effect, Effect(a))
}

// Effects returns the effects of the load, each once. The effects of faults are `essential`,
// because the load exists to measure them. The `optional` effects are background activity
// that [Load.Without] can remove.
func (l *Load) Effects() (essential, optional []Effect) {
	for _, phase := range l.Phases {
		for _, f := range phase.Faults {
			if e := f.Do.Effect(); !slices.Contains(essential, e) {
				essential = append(essential, e)
			}
		}
	}
	if l.Compacts() && !slices.Contains(essential, EffectCompaction) {
		optional = append(optional, EffectCompaction)
	}
	return essential, optional
}

// Without returns a copy of the load that lacks the given optional effects.
func (l *Load) Without(effects []Effect) *Load {
	changed := *l
	changed.Phases = slices.Clone(l.Phases)
	for i := range changed.Phases {
		if slices.Contains(effects, EffectCompaction) {
			changed.Phases[i].CompactEvery = 0
		}
	}
	return &changed
}
