package ophistory

import (
	"context"
	"math"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/benchctl/benchctl/core/sample"
)

// operation is an entry in a key's history. It takes effect at one instant between the
// times `from` and `to`. Initially these are its call and return times. If its outcome is
// unknown, `to` is the constant [forever].
type operation struct {
	Operation
	thread   int
	from, to int64
	maybe    bool // it may or may not have taken effect

	// The function [narrowed] sets the fields below.
	at   int  // index in the original history
	seen bool // another operation read the value that it wrote
	idle bool // no result depends on it, so it can be dropped
}

// forever is the end of an operation whose outcome is unknown.
const forever = math.MaxInt64

// history holds the operations on one key, in call order.
type history struct {
	start      Value // the key's initial value
	operations []operation
}

// step returns the key's value after an operation, and reports whether the operation's
// result is possible for the given value. The wildcard [anything] matches every value.
func step(value Value, o *operation) (next Value, ok bool) {
	is := func(v Value) bool { return value == v || value == anything }
	present := value != Nothing
	switch o.Status {
	case sample.NotFound:
		return Nothing, is(Nothing)
	case sample.Exists:
		return value, present
	case sample.Conflict:
		return value, value != o.Read
	}
	switch op := o.Op; {
	case o.conditional():
		return o.Wrote, is(o.Read)
	case op.Reads():
		return o.Read, is(o.Read)
	case op.Effect() == sample.EffectDelete:
		return Nothing, present
	case op.Requires() == sample.KeyAbsent:
		return o.Wrote, is(Nothing)
	case op.Requires() == sample.KeyPresent:
		return o.Wrote, present
	}
	return o.Wrote, true
}

// state is a key's state at one point of a linearization.
type state struct {
	value   Value
	readers int // number of operations that have yet to read the current value
}

// after returns the state after an operation, and reports whether the operation can come
// next. Every write has a unique value, so a write may come only after all operations that
// read the value it overwrites. The map `readers` counts the readers of each value. If the
// map is nil, this rule is not applied.
func (s state) after(o *operation, readers map[Value]int) (next state, ok bool) {
	next.value, ok = step(s.value, o)
	next.readers = s.readers
	if o.reads() && !o.maybe {
		if s.value == anything {
			next.readers = readers[o.Read]
		}
		next.readers = max(next.readers-1, 0)
	}
	if o.effect() {
		ok = ok && next.readers == 0
		next.readers = readers[next.value]
	}
	return next, ok
}

const (
	stateBytes = 200 // porcupine's memory per visited state, plus one bit per operation
	clockEvery = 64  // steps between two deadline checks
)

// checker checks histories until ctx ends or the deadline passes.
type checker struct {
	ctx      context.Context
	deadline time.Time
	memory   int // bytes
}

func (c checker) over() bool { return c.ctx.Err() != nil || !time.Now().Before(c.deadline) }

// check searches for a linearization of a history. It returns Undecided if it runs out of
// memory or uses up a quarter of the remaining time. The other three quarters are reserved
// for later checks.
func (c checker) check(h history) Result {
	if c.over() {
		return Undecided
	}
	c.deadline = time.Now().Add(time.Until(c.deadline) / 4)
	h = history{h.start, narrowed(h)}
	readers := map[Value]int{}
	for _, o := range h.operations {
		if o.reads() && !o.maybe {
			readers[o.Read]++
		}
	}
	return c.search(h, readers)
}

// search runs porcupine on a history until time or memory runs out.
func (c checker) search(h history, readers map[Value]int) Result {
	left := c.memory / (len(h.operations)/8 + stateBytes) // the states that still fit into memory
	steps, gaveUp := 0, false
	model := porcupine.NondeterministicModel{
		Init: func() []any { return []any{state{value: h.start}} },
		Step: func(before, input, _ any) []any {
			steps++
			if steps%clockEvery == 0 {
				gaveUp = gaveUp || c.over()
			}
			o := input.(*operation)
			next, ok := before.(state).after(o, readers)
			switch {
			case gaveUp || !ok && !o.maybe:
				return nil // after giving up, rejecting every step ends the search quickly
			case left == 0:
				gaveUp = true
				return nil
			}
			left--
			switch {
			case !o.maybe:
				return []any{next}
			case !ok || next == before:
				return []any{before}
			}
			return []any{before, next}
		},
	}
	asked := make([]porcupine.Operation, len(h.operations))
	for i := range h.operations {
		o := &h.operations[i]
		asked[i] = porcupine.Operation{ClientId: o.thread, Input: o, Call: o.from, Return: o.to}
	}
	found := porcupine.CheckOperations(model.ToModel(), asked)
	switch {
	case gaveUp:
		return Undecided
	case found:
		return Held
	}
	return Violated
}
