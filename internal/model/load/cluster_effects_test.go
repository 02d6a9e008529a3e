package load

import (
	"slices"
	"testing"
	"time"
)

func TestEveryActionHasAnEffect(t *testing.T) {
	declared := map[Action]Effect{
		Compact: EffectCompaction, Defragment: EffectDefragmentation, MoveLeader: EffectLeaderTransfer,
		Snapshot: EffectSnapshot, ReplaceMember: EffectMembership,
	}
	for _, needs := range append(slices.Clone(Actions), Needs{Action: "not-yet-invented"}) {
		want, ok := declared[needs.Action]
		if !ok {
			want = Effect(needs.Action)
		}
		l := Load{Phases: []Phase{{Faults: []PlannedFault{{Do: needs.Action}}}}}
		if essential, optional := l.Effects(); !slices.Equal(essential, []Effect{want}) || optional != nil {
			t.Errorf("%s has the effects %v and %v, want %s", needs.Action, essential, optional, want)
		}
		if _, described := consequences[want]; described != ok || want.Consequence() == "" {
			t.Errorf("%s has the consequence %q", want, want.Consequence())
		}
	}
}

func TestScheduledCompactionIsOptional(t *testing.T) {
	l := &Load{Phases: []Phase{{}, {CompactEvery: time.Second}, {CompactEvery: time.Minute}}}
	if essential, optional := l.Effects(); essential != nil || !slices.Equal(optional, []Effect{EffectCompaction}) {
		t.Errorf("effects %v and %v", essential, optional)
	}
	if l.Without([]Effect{EffectCompaction}).Compacts() {
		t.Error("the load still compacts")
	}
	if !l.Compacts() || !l.Without([]Effect{EffectSnapshot}).Compacts() {
		t.Error("compaction was removed from the wrong load")
	}
	l.Phases[0].Faults = []PlannedFault{{Do: Compact}, {Do: Compact}}
	if essential, optional := l.Effects(); optional != nil || !slices.Equal(essential, []Effect{EffectCompaction}) {
		t.Errorf("with a fault, the effects are %v and %v", essential, optional)
	}
}
