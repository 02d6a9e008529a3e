package load

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

func TestAnAutomaticWarmUpDoesNotAccumulateKeys(t *testing.T) {
	for name, c := range map[string]struct {
		keys Keys
		mix  []Share
	}{
		"creates":     {Keys{Space: SpaceThread, Choose: ChooseSequential}, []Share{{sample.OpCreate, 1}}},
		"puts":        {Keys{Space: SpaceThread, Choose: ChooseSequential}, []Share{{sample.OpPut, 1}}},
		"random walk": {Keys{Space: SpaceThread, Choose: ChooseSequential}, []Share{{sample.OpCreateEphemeral, 0.5}, {sample.OpDelete, 0.5}}},
		"inserts":     {Keys{Space: SpaceShared, Choose: ChooseLatest, Skew: 0.99, Count: 10}, []Share{{sample.OpCreate, 0.05}, {sample.OpGet, 0.95}}},
	} {
		t.Run(name, func(t *testing.T) {
			l := &Load{Keys: c.keys, Phases: []Phase{
				{Warmup: true, Mix: c.mix, For: time.Minute, Auto: &Auto{Min: time.Second}},
				{Mix: []Share{{sample.OpCreate, 1}}, Ops: 100},
			}}
			g, follower := NewGenerator(l, 1, 0, 1, "/p"), NewGenerator(l, 1, 0, 1, "/p")
			g.StartPhase(0)
			live := map[string]bool{}
			for i := range 5000 {
				follower.Follow(g)
				ahead, _ := follower.Next()
				op, _ := g.Next()
				switch key := string(g.Key()); {
				case ahead != op || string(follower.Key()) != key:
					t.Fatalf("operation %d is %s, and %s when it is sent ahead", i, op, ahead)
				case g.Adds():
					live[key] = true
				case op == sample.OpDelete && !live[key]:
					t.Fatalf("operation %d deletes %s, which does not exist", i, key)
				case op == sample.OpDelete:
					delete(live, key)
				}
				if len(live) > warmUpKeys {
					t.Fatalf("%d keys after %d operations", len(live), i)
				}
			}
			g.StartPhase(1)
			for range 100 {
				if op, _ := g.Next(); op != sample.OpCreate {
					t.Fatalf("%s in the measured phase", op)
				}
			}
		})
	}
}
