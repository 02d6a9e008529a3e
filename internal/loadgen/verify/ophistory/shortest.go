package ophistory

import (
	"slices"
	"sort"
)

// shortest shrinks a history to a minimal one that still shows the violation. The result
// ends with the first operation that cannot be linearized, has no unnecessary reads or
// writes, and begins as late as possible. If time runs out, the result may not be minimal.
func (c checker) shortest(h history) history {
	h = c.untilFirst(h)
	h = c.weakened(h, unread)
	h = c.weakened(h, unsure)
	h = c.sinceLatest(h)
	return history{h.start, h.before(narrowed(h))}
}

// untilFirst returns the shortest prefix of a history that is not linearizable.
func (c checker) untilFirst(h history) history {
	var ends []int64
	for _, o := range h.operations {
		if !o.maybe {
			ends = append(ends, o.to)
		}
	}
	slices.Sort(ends)
	first := sort.Search(len(ends)-1, func(i int) bool { return c.check(h.until(ends[i])) == Violated })
	return h.until(ends[first])
}

// sinceLatest returns the shortest suffix of a history that is not linearizable.
func (c checker) sinceLatest(h history) history {
	late := sort.Search(len(h.operations), func(i int) bool {
		return c.check(h.since(h.operations[i].from)) != Violated
	})
	if late == 0 {
		return h
	}
	return h.since(h.operations[late-1].from)
}

// unread drops an operation that does not change the key. Dropping it never rules out a
// valid order.
func unread(o *operation) (kept, weaker bool) { return o.effect(), !o.effect() }

// unsure marks a write as uncertain, which never rules out a valid order. Dropping the
// write instead could rule out some orders.
func unsure(o *operation) (kept, weaker bool) {
	weaker = o.effect() && !o.maybe
	o.maybe = o.maybe || weaker
	return true, weaker
}

// weakened applies the function `weaken` to as many operations as possible while the
// history still shows a violation. It tries large groups of operations first, and then
// smaller groups.
func (c checker) weakened(h history, weaken func(o *operation) (kept, weaker bool)) history {
	for size := len(h.operations); size > 0; size /= 2 {
		for begin := 0; begin < len(h.operations) && !c.over(); {
			end := min(begin+size, len(h.operations))
			less, weaker := history{start: h.start, operations: slices.Clone(h.operations[:begin])}, false
			for _, o := range h.operations[begin:end] {
				kept, now := weaken(&o)
				if kept {
					less.operations = append(less.operations, o)
				}
				weaker = weaker || now
			}
			next := len(less.operations)
			less.operations = append(less.operations, h.operations[end:]...)
			if weaker && c.check(less) == Violated {
				h, begin = less, next
			} else {
				begin = end
			}
		}
	}
	return h
}
