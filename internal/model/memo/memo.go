// Package memo remembers the results of pure functions, which cannot become stale.
package memo

import (
	"cmp"
	"sync"
)

// defaultMax bounds the memory of a long-running process, such as the web UI.
const defaultMax = 1 << 14

// Table holds results by their arguments. Its zero value is empty, and it is safe for concurrent use.
type Table[K comparable, V any] struct {
	Max int // the number of results that it holds, if they are large

	mu     sync.Mutex
	values map[K]V
}

// Get returns the remembered result for a key, or else computes it.
func (t *Table[K, V]) Get(key K, compute func() V) V {
	value, known := t.Lookup(key)
	if !known {
		value = compute()
		t.Put(key, value)
	}
	return value
}

// Lookup returns the remembered result for a key.
func (t *Table[K, V]) Lookup(key K) (value V, known bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	value, known = t.values[key]
	return value, known
}

// Put remembers a result. A full table first forgets all others.
func (t *Table[K, V]) Put(key K, value V) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.values == nil || len(t.values) >= cmp.Or(t.Max, defaultMax) {
		t.values = map[K]V{}
	}
	t.values[key] = value
}
