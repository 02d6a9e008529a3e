package conformance

import (
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// A register models a key that is either absent or holds a value. Porcupine checks whether
// a register's history is linearizable. That requires an order of the operations that
// explains all results, with each operation taking effect between its start and its end.

// access is an operation on a register.
type access struct {
	client.Operation
	maybe bool // the operation may or may not have taken effect
}

func (a access) op() sample.Op {
	op, _ := sample.ParseOp(a.Name) // register histories contain only valid operation names
	return op
}

func (a access) wrote() string {
	if a.op().Effect() == sample.EffectNone || a.op().Effect() == sample.EffectDelete {
		return ""
	}
	return string(a.Values[0])
}

// step applies the operation to a value ("" for an absent key). It returns the new value,
// and whether the operation's recorded result is consistent with the old value.
func (a access) step(value string) (next string, explained bool) {
	status := sample.OK
	next = value
	switch op := a.op(); {
	case op.Requires() == sample.KeyAbsent && value != "":
		status = sample.Exists
	case op.Requires() == sample.KeyPresent && value == "":
		status = sample.NotFound
	case op.Effect() != sample.EffectNone:
		next = a.wrote()
	case string(a.Found) != value:
		return value, false
	}
	return next, driver.Classify(a.Err) == status
}

// register returns the model of a key whose initial value is any of the values in
// `starts`.
func register(starts []any) porcupine.Model {
	model := porcupine.NondeterministicModel{
		Init: func() []any { return starts },
		Step: func(state, in, _ any) []any {
			a := in.(access)
			next, explained := a.step(state.(string))
			switch {
			case a.maybe && explained:
				return []any{state, next}
			case a.maybe:
				return []any{state}
			case explained:
				return []any{next}
			}
			return nil
		},
		Equal:             func(a, b any) bool { return a == b },
		DescribeOperation: func(in, _ any) string { return described(in.(access).Operation) },
	}
	return model.ToModel()
}

func asked(accesses []access) []porcupine.Operation {
	var all []porcupine.Operation
	for _, a := range accesses {
		all = append(all, porcupine.Operation{ClientId: a.Session, Input: a, Call: a.From.UnixNano(), Return: a.To.UnixNano()})
	}
	return all
}

// decide returns nil if the histories of all keys are linearizable.
func decide(operations []client.Operation, within time.Duration) *failure {
	keys := map[string][]access{}
	for _, o := range operations {
		if len(o.Keys) == 1 {
			keys[o.Keys[0]] = append(keys[o.Keys[0]], access{Operation: o})
		}
	}
	end := time.Now().Add(within)
	for key, accesses := range keys {
		switch porcupine.CheckOperationsTimeout(register([]any{""}), asked(accesses), max(time.Until(end), 1)) {
		case porcupine.Unknown:
			return &failure{text: "the linearizability check timed out"}
		case porcupine.Illegal:
			part, starts := shortest(accesses)
			ended := moreslices.Filter(part, func(a access) bool { return !a.maybe })
			last := slices.MaxFunc(ended, func(a, b access) int { return a.To.Compare(b.To) })
			return &failure{
				text: fmt.Sprintf("the history of %s is not linearizable: no order of its operations explains why %s in session %d returned %s",
					key, last.Name, last.Session, answer(last.Operation)),
				shown: withWriters(part, accesses), judged: part, starts: starts,
			}
		}
	}
	return nil
}

// shortest reduces a non-linearizable history to a small counterexample. First it cuts the
// history off after the first result that no order of operations explains. Then it removes
// as many early operations as possible, provided that the history stays non-linearizable
// for every initial value. Finally it drops other unneeded operations. It also returns the
// key's possible initial values.
func shortest(accesses []access) (part []access, starts []any) {
	slices.SortFunc(accesses, func(a, b access) int { return a.From.Compare(b.From) })
	starts = []any{""}
	wrong := func(some []access) bool { return !porcupine.CheckOperations(register(starts), asked(some)) }

	ends := slices.Clone(accesses)
	slices.SortFunc(ends, func(a, b access) int { return a.To.Compare(b.To) })
	first := sort.Search(len(ends)-1, func(i int) bool { return wrong(between(accesses, time.Time{}, ends[i].To)) })
	part = between(accesses, time.Time{}, ends[first].To)

	for _, a := range accesses {
		if wrote := a.wrote(); wrote != "" {
			starts = append(starts, wrote)
		}
	}
	since := func(i int) []access { return between(part, part[i].From, ends[first].To) }
	if late := sort.Search(len(part), func(i int) bool { return !wrong(since(i)) }); late > 0 {
		part = since(late - 1)
	} else {
		starts = starts[:1]
	}
	for i, a := range slices.Backward(part) {
		idle := a.maybe || a.op().Effect() == sample.EffectNone
		if less := slices.Delete(slices.Clone(part), i, i+1); idle && wrong(less) {
			part = less
		}
	}
	return part, starts
}

// between returns the operations between two times. A write that only partly overlaps the
// period is marked as possibly applied.
func between(accesses []access, from, to time.Time) []access {
	var some []access
	for _, a := range accesses {
		switch {
		case a.To.Before(from) || a.From.After(to):
			continue
		case a.From.Before(from) || a.To.After(to):
			if a.op().Effect() == sample.EffectNone {
				continue
			}
			a.maybe = true
		}
		some = append(some, a)
	}
	return some
}

// withWriters returns the operations in `some`, plus the writes that produced the values
// read by those operations.
func withWriters(some, all []access) []client.Operation {
	var shown []client.Operation
	for _, a := range all {
		explains := func(b access) bool {
			return a.same(b.Operation) || len(b.Found) > 0 && string(b.Found) == a.wrote()
		}
		if slices.ContainsFunc(some, explains) {
			shown = append(shown, a.Operation)
		}
	}
	return shown
}

func (a access) same(o client.Operation) bool { return a.Session == o.Session && a.From.Equal(o.From) }
