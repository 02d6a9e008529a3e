package ophistory

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

// narrowed returns an equivalent history that is cheaper to search: the result is
// linearizable if and only if h is. Every write has a unique value, so a read proves that
// one particular write took effect before the read ended. narrowed shrinks the operations'
// intervals accordingly, and drops writes on which no result depends. Without narrowing,
// histories with stalled or unanswered operations would take too long to check.
func narrowed(h history) []operation {
	operations := slices.Clone(h.operations)
	writers := map[Value]*operation{}
	for i := range operations {
		o := &operations[i]
		o.at = i
		if o.effect() && o.Wrote != Nothing {
			writers[o.Wrote] = o
		}
	}
	for again := true; again; {
		again = false
		for i := range operations {
			o := &operations[i]
			writer := writers[o.Read]
			if writer == nil || writer == o || o.maybe || !o.reads() || writer.from > o.to {
				continue // the read is uncertain, or no write can have produced its value
			}
			o.from = max(o.from, writer.from)
			writer.to = min(writer.to, o.to)
			again = again || writer.maybe // the writer is now known to have taken effect, so the value that it read can narrow other operations
			writer.maybe, writer.seen = false, true
		}
	}
	markIdle(operations)
	return slices.DeleteFunc(operations, func(o operation) bool { return o.idle })
}

// markIdle marks the writes on which no result depends. A write is idle if nobody read its
// value, and the key is present whether or not the write took effect. A write that
// certainly took effect is idle only if it can also be ordered just before another write
// that overwrites its value.
func markIdle(operations []operation) {
	deletes := false
	present := int64(forever) // the time from which the key is present, unless it is deleted
	for _, o := range operations {
		if o.Status == sample.Conflict {
			return // any write may have caused the conflict
		}
		deletes = deletes || o.Op.Effect() == sample.EffectDelete && o.effect()
		if o.effect() && o.Op.Effect() != sample.EffectDelete && !o.maybe {
			present = min(present, o.to)
		}
	}
	var overwrite []*operation // unconditional writes that took effect
	for i := range operations {
		o := &operations[i]
		effect := o.Op.Effect()
		if effect == sample.EffectNone || effect == sample.EffectDelete {
			continue
		}
		if o.Op.Requires() != sample.KeyPresent && (deletes || present >= o.from) {
			continue // it may be the reason why the key is present
		}
		o.idle = o.maybe
		if effect == sample.EffectWrite && o.effect() && !o.conditional() && !o.maybe {
			overwrite = append(overwrite, o)
		}
	}
	slices.SortFunc(overwrite, func(a, b *operation) int {
		return cmp.Or(cmp.Compare(b.from, a.from), cmp.Compare(a.to, b.to))
	})
	ended := int64(forever) // earliest end among the writes that began no earlier than o
	for _, o := range overwrite {
		o.idle = !o.seen && ended <= o.to
		ended = min(ended, o.to)
	}
}
