package metric

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// This file looks up operations by the names that results carry. An imported result can have
// any name, and then has none of these properties.

var byName = func() map[string]sample.Op {
	ops := map[string]sample.Op{}
	for _, op := range sample.Ops() {
		ops[op.String()] = op
	}
	return ops
}()

// OpPlural returns [sample.Op.Plural].
func OpPlural(name string) string { return byName[name].Plural() }

// OpEnds returns [sample.Op.Ends].
func OpEnds(name string) bool { return byName[name].Ends() }

// OpInTotal returns [sample.Op.InTotal].
func OpInTotal(name string) bool { return byName[name].InTotal() }

// CountedOps returns the results that a total adds up. It omits an operation that ends another,
// such as an unlock, unless the user has selected only such operations. It never changes `results`.
func CountedOps[T any](results []T, name func(T) string) []T {
	ends := func(r T) bool { return OpEnds(name(r)) }
	begins := func(r T) bool { return OpInTotal(name(r)) }
	if !slices.ContainsFunc(results, ends) || !slices.ContainsFunc(results, begins) {
		return results
	}
	return moreslices.Filter(results, func(s T) bool { return !ends(s) })
}
