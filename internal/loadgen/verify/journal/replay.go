package journal

import (
	"iter"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// change is a write of one key. A transaction is one change for each of its keys.
type change struct {
	op      sample.Op
	outcome Outcome
	leases  bool
	stage   int
	key     []byte // valid until the next change
	write   int64  // the value's number among the thread's writes
}

// generator returns a thread's generator, configured to produce empty values. Real values
// are costly to make and do not affect the choice of operations and keys.
func (r Run) generator(thread int) *load.Generator {
	keysOnly := *r.Load
	keysOnly.Values = load.Values{}
	keysOnly.Groups = slices.Clone(r.Load.Groups)
	for i := range keysOnly.Groups {
		keysOnly.Groups[i].Values = load.Values{}
	}
	return load.NewGenerator(&keysOnly, r.Seed, thread, r.Threads, r.Prefix)
}

// replay yields the changes of a thread in the order in which it made them.
func (w *walk) replay(thread int) iter.Seq[change] {
	return func(yield func(change) bool) {
		j, g := w.journals[thread], w.generator(thread)
		outcome := j.outcomes()
		own := w.Of(w.Load.GroupOf(thread, w.Threads).Group)
		for index, stage := range own.Load.Stages() {
			if j.Ops[index] == 0 || !slices.ContainsFunc(stage.Mix, movesGenerator) {
				continue
			}
			g.StartPhase(stage.Of)
			tracked := own.tracks(stage)
			for range j.Ops[index] {
				if !w.step() {
					return
				}
				op, _ := g.Next()
				if !tracked || op.Effect() == sample.EffectNone {
					continue
				}
				keys := [][]byte{g.Key()}
				if op.Several() {
					keys = g.Keys()
				}
				c := change{op: op, leases: g.Leases(op), outcome: outcome(), stage: index, write: g.LastWrite() - int64(len(keys))}
				for i, key := range keys {
					c.key = key
					if op.Several() {
						c.op = g.Step(op, i)
					}
					c.write++
					if c.op.Effect() != sample.EffectNone && !yield(c) {
						return
					}
				}
			}
		}
	}
}

// movesGenerator reports whether an operation affects the keys or values of later phases.
func movesGenerator(s load.Share) bool {
	return s.Op.TakesValue() || s.Op.Effect() != sample.EffectNone
}
