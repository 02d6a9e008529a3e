// Package keysample samples keys by hash, so that all threads choose the same keys without
// communicating. A [Choice] starts with all keys and is halved whenever memory runs out.
// The sampled keys are therefore spread across the whole run.
package keysample

import (
	"math"

	"github.com/cespare/xxhash/v2"
)

// Choice is the set of keys that one thread has chosen.
type Choice struct {
	salt  uint64
	limit uint64 // keys whose hash is at most limit are chosen
}

// New returns a choice of all keys. Choices that will be combined need the same salt.
func New(salt uint64) Choice { return Choice{salt, math.MaxUint64} }

// Below returns the choice of keys whose hash is at most limit.
func Below(salt, limit uint64) Choice { return Choice{salt, limit} }

// Terms returns the arguments that [Below] needs to recreate the choice.
func (c Choice) Terms() (salt, limit uint64) { return c.salt, c.limit }

// Hash returns the salted hash of a key.
func (c Choice) Hash(key []byte) uint64 { return xxhash.Sum64(key) ^ c.salt }

// Has reports whether keys with this hash are chosen.
func (c Choice) Has(hash uint64) bool { return hash <= c.limit }

// Half returns a choice of half of the chosen keys.
func (c Choice) Half() Choice { return Choice{c.salt, c.limit / 2} }

// Share returns the fraction of all keys that is chosen.
func (c Choice) Share() float64 { return float64(c.limit) / math.MaxUint64 }

// Common returns the intersection of two choices.
func (c Choice) Common(other Choice) Choice { return Choice{c.salt, min(c.limit, other.limit)} }
