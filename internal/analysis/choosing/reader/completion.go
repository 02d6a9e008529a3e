package reader

import (
	"context"
	"maps"
	"slices"
)

// Keyed is an archive that can list the keys and values of its runs.
type Keyed interface {
	GivenKeys(ctx context.Context) ([]string, error)
	Values(ctx context.Context, keys []string, take func(run int64, values []string)) error
}

// Completions supplies an archive's keys and values for completion. It ignores read errors, and
// returns nothing if the From field is nil.
type Completions struct {
	Context context.Context
	From    Keyed
}

// Given returns the keys of parameters, options, variables and labels.
func (c Completions) Given() []string {
	if c.From == nil {
		return nil
	}
	keys, _ := c.From.GivenKeys(c.Context)
	return keys
}

// Values returns the distinct values of a key, sorted.
func (c Completions) Values(key string) []string {
	if c.From == nil {
		return nil
	}
	seen := map[string]bool{}
	_ = c.From.Values(c.Context, []string{key}, func(_ int64, values []string) { seen[values[0]] = true })
	return slices.Sorted(maps.Keys(seen))
}
