package workload

import (
	"maps"
	"math"
	"strconv"

	"github.com/benchctl/benchctl/internal/model/load"
)

// withCount returns the fields of the workload's keys, with `total-size` replaced by the `count`
// that it stands for. A `count` other than 0 takes precedence, so that parameters can set either.
func (b *binder) withCount(keys fields, values load.Values) fields {
	size := keys["total-size"]
	if !size.given {
		return keys
	}
	bytes := b.integer(keys, "total-size", load.Span[int64]{Min: 1, Max: math.MaxInt64})
	resolved := maps.Clone(keys)
	delete(resolved, "total-size")
	if load.Space(b.value(keys["space"])) == load.SpaceThread {
		b.fail(size.place, "`total-size` needs `space: shared`")
		return resolved
	}
	if b.integer(keys, "count", load.Span[int64]{Max: load.Limits.Count.Max}) != 0 || b.invalid(keys["count"]) {
		return resolved
	}
	count := math.Ceil(float64(bytes) / values.MeanSize())
	switch {
	case b.invalid(size) || b.anyInvalid(b.definition.values.fields) || b.failed[b.definition.values.sizesPlace]:
		count = float64(load.Limits.Count.Max) // suits every phase
	case values.MeanSize() == 0:
		b.fail(size.place, "%s needs `values` of at least 1 byte", b.what("total-size", size))
	case count > float64(load.Limits.Count.Max):
		b.fail(size.place, "%s: %d bytes need more than %d keys: use larger values", b.what("total-size", size), bytes, load.Limits.Count.Max)
	}
	resolved["count"] = field{place: size.place, given: true, text: strconv.FormatFloat(count, 'f', 0, 64)}
	return resolved
}
