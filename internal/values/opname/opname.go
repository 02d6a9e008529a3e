// Package opname looks up operations by the names that results carry. An imported result can have
// any name, and then has none of these properties.
package opname

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

var byName = func() map[string]sample.Op {
	ops := map[string]sample.Op{}
	for _, op := range sample.Ops() {
		ops[op.String()] = op
	}
	return ops
}()

// Plural returns [sample.Op.Plural].
func Plural(name string) string { return byName[name].Plural() }

// Ends returns [sample.Op.Ends].
func Ends(name string) bool { return byName[name].Ends() }

// InTotal returns [sample.Op.InTotal].
func InTotal(name string) bool { return byName[name].InTotal() }

// Counted returns the results that a total adds up. It omits an operation that ends another,
// such as an unlock, unless the user has selected only such operations. It never changes `results`.
func Counted[T any](results []T, name func(T) string) []T {
	ends := func(r T) bool { return Ends(name(r)) }
	begins := func(r T) bool { return InTotal(name(r)) }
	if !slices.ContainsFunc(results, ends) || !slices.ContainsFunc(results, begins) {
		return results
	}
	return slices.DeleteFunc(slices.Clone(results), ends)
}
