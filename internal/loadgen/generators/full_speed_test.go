package generators_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestFullSpeedUsesTheSessionsOfTheRunAndChangesNoneOfItsOperations(t *testing.T) {
	fill := load.Phase{Name: "fill", Warmup: true, Fill: true, Mix: shares(sample.OpCreate)}
	withPhase := func(size int, p load.Phase) *load.Load {
		keys := load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 10}
		return &load.Load{Name: "n", Version: 1, Keys: keys, Values: load.Values{Size: size}, Phases: []load.Phase{fill, p}}
	}
	const length = 100 * time.Millisecond
	fast := withPhase(8, load.Phase{Name: "warm-up", Warmup: true, For: length, Auto: &load.Auto{Min: length}, Mix: shares(sample.OpSet)})
	// operations returns those on the workload's keys by session, and the sessions that wrote at full speed.
	operations := func(generators int, f *load.FullSpeed) (own map[int][]string, warmed []int) {
		l := withPhase(200, load.Phase{Name: "mix", Ops: 20, Mix: shares(sample.OpSet, sample.OpGet)})
		l.FullSpeed = f
		n := newNoted()
		got, err := execute(t, n, generators, request(t, l))
		if err != nil || got.count() != 10+5*20 {
			t.Fatalf("%d samples, error %v", got.count(), err)
		}
		if len(got.verdicts) == 0 || slices.ContainsFunc(got.verdicts, func(v record.Verdict) bool { return v.Result != record.Held }) {
			t.Errorf("verdicts: %+v", got.verdicts)
		}
		own = map[int][]string{}
		for session, done := range n.done {
			for _, op := range done {
				if strings.Contains(op, " /t/k/") {
					own[session] = append(own[session], op)
				}
				if strings.HasPrefix(op, "set /t/warm-up/") && !slices.Contains(warmed, session) {
					warmed = append(warmed, session)
				}
			}
		}
		return own, warmed
	}
	for _, generators := range []int{1, 2} {
		t.Run(fmt.Sprint(generators, " generators"), func(t *testing.T) {
			want, _ := operations(generators, nil)
			got, warmed := operations(generators, &load.FullSpeed{Load: fast, Threads: 16})
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("the workload's operations changed:\n%s", diff)
			}
			if len(warmed) == 0 || slices.Max(warmed) >= 5 {
				t.Errorf("the sessions %v wrote at full speed, want some of the five threads'", warmed)
			}
		})
	}
}
