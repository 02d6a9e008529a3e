package comparison

import (
	"context"
	"maps"
	"slices"
)

// Keyed is an archive that says what its runs have.
type Keyed interface {
	GivenKeys(ctx context.Context) ([]string, error)
	Values(ctx context.Context, keys []string, take func(run int64, values []string)) error
}

// Known is what the runs of an archive have, for completion: what cannot be read is
// left out. One without an archive knows nothing.
type Known struct {
	Context context.Context
	From    Keyed
}

// Given returns the keys of parameters, options, variables and labels.
func (k Known) Given() []string {
	if k.From == nil {
		return nil
	}
	keys, _ := k.From.GivenKeys(k.Context)
	return keys
}

// Values returns the values that runs have of a key, in their order.
func (k Known) Values(key string) []string {
	if k.From == nil {
		return nil
	}
	seen := map[string]bool{}
	_ = k.From.Values(k.Context, []string{key}, func(_ int64, values []string) { seen[values[0]] = true })
	return slices.Sorted(maps.Keys(seen))
}
