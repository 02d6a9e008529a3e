package ophistory

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// Result is the outcome of a check.
type Result int

// The results.
const (
	Held Result = iota
	Violated
	Undecided // the check ran out of time or memory, or values do not identify their writes
)

// Verdict is the result of checking the histories of all keys.
type Verdict struct {
	Result     Result
	Operations int           // number of operations checked
	Ends       time.Duration // run time at which a recorder filled up; the largest duration if none did
	Detail     string        // one sentence
	History    string        // for a violation, the operations that show it, one per line
}

const (
	minPart   = 64   // minimum number of operations in a separately checked part
	minPrefix = 1000 // an undecided part with at most this many operations is not shortened further
)

// Check checks the histories of the keys that all recorders have chosen, one key at a
// time, and stops at the first violation. The check comes close to its time limit only if
// many operations on one key are concurrent or have an unknown outcome.
func Check(ctx context.Context, recorders []*Recorder, within time.Duration) Verdict {
	c := checker{ctx, time.Now().Add(within), searchBytes}
	keys, share, ends := collected(recorders)
	found := findings{share: share, ends: ends}
	for _, k := range keys {
		found.keys++
		found.operations += len(k.operations)
		if k.unstamped {
			found.unstamped++
			found.left += len(k.operations)
			continue
		}
		left, tangled, refused := c.checkKey(k.history)
		found.left += left
		if refused != nil {
			return found.violated(k, c.shortest(*refused))
		}
		if tangled {
			found.tangled = append(found.tangled, k.name)
		}
	}
	return found.verdict()
}

// key is a key with its history.
type key struct {
	history
	name      string
	unstamped bool // some of its values have no stamp
}

// collected merges the recorders' operations on the keys that all of them have chosen.
// Keys with fewer operations come first.
func collected(recorders []*Recorder) (keys []*key, share float64, ends int64) {
	chosen, ends := recorders[0].choice, int64(forever)
	for _, r := range recorders {
		chosen, ends = chosen.Common(r.choice), min(ends, r.ends)
	}
	named := map[string]*key{}
	for thread, r := range recorders {
		for i, e := range r.entries[:r.kept] {
			if !chosen.Has(e.hash) {
				continue
			}
			k := named[string(r.key(i))]
			if k == nil {
				k = &key{name: string(r.key(i))}
				named[k.name] = k
				keys = append(keys, k)
			}
			o := operation{Operation: e.Operation, thread: thread, from: e.Call, to: e.Return}
			if o.unknown() {
				o.maybe, o.to = true, forever
			}
			k.operations = append(k.operations, o)
			k.unstamped = k.unstamped || o.Read == Unstamped || o.Wrote == Unstamped
		}
	}
	for _, k := range keys {
		slices.SortStableFunc(k.operations, earlier)
		if ends != forever {
			k.history = k.until(ends - 1)
		}
	}
	slices.SortFunc(keys, func(a, b *key) int {
		return cmp.Or(cmp.Compare(len(a.operations), len(b.operations)), cmp.Compare(a.name, b.name))
	})
	return keys, chosen.Share(), ends
}

// checkKey checks one key's history. The result `left` is the number of operations that
// could not be checked, `tangled` reports whether some part could not be checked at all,
// and `refused` is the first part that is not linearizable.
func (c checker) checkKey(h history) (left int, tangled bool, refused *history) {
	for i, part := range h.parts(minPart) {
		whole := len(part.operations)
		result := c.check(part)
		for result == Undecided && len(part.operations) > minPrefix {
			part = part.until(part.operations[len(part.operations)/2].from - 1)
			result = c.check(part)
		}
		switch result {
		case Violated:
			return left, tangled, &part
		case Undecided:
			tangled = true
			left += whole - min(i, 1) // its first operation was counted with the previous part
		case Held:
			left += whole - len(part.operations)
		}
	}
	return left, tangled, nil
}

// parts splits a history into parts. It splits only at an operation that determines the
// key's value and overlaps no other operation. Each part except the last has at least
// `minOperations` operations, and each part begins with the last operation of the previous part.
// The history is linearizable if all its parts are.
func (h history) parts(minOperations int) (parts []history) {
	operations := narrowed(h)
	slices.SortStableFunc(operations, earlier)
	start := h.start
	begin := 0
	ended := int64(-1)
	for i, o := range operations {
		alone := o.from > ended && (i+1 == len(operations) || operations[i+1].from > o.to)
		ended = max(ended, o.to)
		determinesValue := !o.maybe && (o.Status == sample.OK || o.Status == sample.NotFound)
		if alone && determinesValue && i-begin >= minOperations {
			parts = append(parts, history{start, h.before(operations[begin : i+1])})
			start, begin = anything, i
		}
	}
	return append(parts, history{start, h.before(operations[begin:])})
}

// before maps narrowed operations back to the originals in h.
func (h history) before(narrowed []operation) (operations []operation) {
	for _, o := range narrowed {
		operations = append(operations, h.operations[o.at])
	}
	slices.SortStableFunc(operations, earlier)
	return operations
}

func earlier(a, b operation) int { return cmp.Compare(a.from, b.from) }

// until returns the history up to a time. Writes in flight at that time may or may not
// have taken effect.
func (h history) until(end int64) history {
	return h.cut(h.start, func(o *operation) (whole, part bool) { return o.to <= end, o.from <= end })
}

// since returns the history from a time onwards, with an unknown initial value. Writes in
// flight at that time may have taken effect before it.
func (h history) since(begin int64) history {
	return h.cut(anything, func(o *operation) (whole, part bool) { return o.from >= begin, o.to >= begin })
}

// cut returns the operations that lie wholly inside a period. It also returns the writes
// that lie partly inside the period, and marks them as uncertain.
func (h history) cut(start Value, lies func(o *operation) (whole, part bool)) history {
	cut := history{start: start}
	for _, o := range h.operations {
		whole, part := lies(&o)
		if !whole {
			if !part || !o.effect() {
				continue
			}
			o.maybe = true
		}
		cut.operations = append(cut.operations, o)
	}
	return cut
}

const searchBytes = 128 << 20 // memory limit of one search
