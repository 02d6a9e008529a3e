package engine

import (
	"hash/maphash"
	"math"
	"sync/atomic"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// meter counts the space that one load generator's writes take on an existing cluster. A
// thread reserves the full cost of an operation before it sends it, and afterwards settles the
// reservation for the space that stays in use. The threads share the meter without locks.
type meter struct {
	cost driver.WriteCost

	ceiling atomic.Int64 // the most that may be charged; the guard sets it
	charged atomic.Int64 // reservations, held space and the copies of recent writes
	held    atomic.Int64 // space of the writes that have ended

	recent     []atomic.Int64 // ring of the extra space of the latest writes
	recentNext atomic.Uint64
	sizes      *keySizes // nil if the store keeps history
}

// write is one key that an operation changes.
type write struct {
	kind  writeKind
	key   []byte
	bytes int64 // of the key and the value
}

type writeKind uint8

const (
	storesKey    writeKind = iota // creates or overwrites the key
	deletesKey                    // the key has no value afterwards
	addsKey                       // creates a key whose name the store chooses
	temporaryKey                  // a step of a recipe that deletes its keys again
)

const (
	generatedName = 32      // bytes that a recipe or the store appends to a key
	maxRecent     = 1 << 20 // bounds WriteCost.Recent
)

// newMeter returns the meter of a load generator that runs the given fraction of the threads.
func newMeter(cost driver.WriteCost, share float64) *meter {
	if !(cost.Copies >= 1) { // also if it is NaN
		cost.Copies = 1
	}
	cost.Overhead = max(cost.Overhead, 0)
	m := &meter{cost: cost}
	if cost.Recent > 0 && cost.RecentCopies > 0 {
		m.recent = make([]atomic.Int64, int(math.Ceil(share*float64(min(cost.Recent, maxRecent)))))
	}
	if !cost.History {
		m.sizes = newKeySizes()
	}
	return m
}

// appendWrites appends the writes of the generator's latest operation.
func appendWrites(writes []write, g *load.Generator, op sample.Op) []write {
	key := g.Key()
	bytes := int64(len(key) + len(g.Value()))
	switch {
	case !op.Writes():
	case op.Several():
		values := g.Values()
		for i, key := range g.Keys() {
			if step := g.Step(op, i); step.Writes() {
				writes = append(writes, write{kindOf(step), key, int64(len(key) + len(values[i]))})
			}
		}
	case op.Effect() == sample.EffectNone:
		name := int64(len(key) + generatedName)
		writes = append(writes, write{temporaryKey, key, bytes + generatedName}, write{temporaryKey, key, name})
		if op == sample.OpBarrierEnter || op.TakesOver() { // the key that opens the barrier, or that of the lock's holder
			writes = append(writes, write{temporaryKey, key, name}, write{temporaryKey, key, name})
		}
	case op.Numbered():
		writes = append(writes, write{addsKey, key, bytes + generatedName})
	default:
		writes = append(writes, write{kindOf(op), key, bytes})
	}
	return writes
}

// maxRecipeWrites is the most writes that appendWrites appends for a recipe.
const maxRecipeWrites = 4

func kindOf(op sample.Op) writeKind {
	if op.Effect() == sample.EffectDelete {
		return deletesKey
	}
	return storesKey
}

// space returns the space of a key and its value. 0 bytes stand for an absent key.
func (m *meter) space(bytes int64) int64 {
	if bytes == 0 {
		return 0
	}
	return int64(m.cost.Copies*float64(bytes)) + m.cost.Overhead
}

// recentSpace returns the extra space of a write while it is one of the latest.
func (m *meter) recentSpace(bytes int64) int64 {
	if m.recent == nil {
		return 0
	}
	return int64(m.cost.RecentCopies * float64(bytes))
}

// price returns the amount to reserve for an operation.
func (m *meter) price(writes []write) (amount int64) {
	for _, w := range writes {
		amount += m.space(w.bytes) + m.recentSpace(w.bytes)
	}
	return amount
}

// reserve charges an amount, unless that would exceed the ceiling.
func (m *meter) reserve(amount int64) bool {
	for {
		charged := m.charged.Load()
		if charged+amount > m.ceiling.Load() {
			return false
		}
		if m.charged.CompareAndSwap(charged, charged+amount) {
			return true
		}
	}
}

// release cancels the reservation for operations that were not sent.
func (m *meter) release(amount int64) { m.charged.Add(-amount) }

// settle replaces an operation's reservation with the space that it left in use, and returns
// the amount that was reserved. An operation with an uncertain outcome frees nothing.
func (m *meter) settle(writes []write, status sample.Status) (reserved int64) {
	var held, recent int64
	if status == sample.OK || uncertain(status) {
		for _, w := range writes {
			held += m.growth(w, status == sample.OK)
		}
	}
	// A log has one entry for a transaction, whatever its number of keys, and even if it fails.
	if m.recent != nil && len(writes) > 0 {
		for _, w := range writes {
			recent += m.recentSpace(w.bytes)
		}
		recent -= m.recent[m.recentNext.Add(1)%uint64(len(m.recent))].Swap(recent)
	}
	reserved = m.price(writes)
	m.held.Add(held)
	m.charged.Add(held + recent - reserved)
	return reserved
}

// growth returns by how much a write changed the space in use.
func (m *meter) growth(w write, acknowledged bool) int64 {
	switch {
	case m.cost.History, w.kind == addsKey, w.kind == temporaryKey && (!acknowledged || m.cost.Tombstones):
		return m.space(w.bytes)
	case w.kind == storesKey && acknowledged, w.kind == deletesKey && acknowledged && m.cost.Tombstones:
		return m.space(w.bytes) - m.space(m.sizes.swap(w.key, w.bytes))
	case w.kind == storesKey:
		larger := max(w.bytes, m.sizes.get(w.key))
		return m.space(larger) - m.space(m.sizes.swap(w.key, larger))
	case w.kind == deletesKey && acknowledged:
		return -m.space(m.sizes.swap(w.key, 0))
	}
	return 0
}

// lasting returns the space of all writes, including those in flight, without the copies of
// recent writes.
func (m *meter) lasting() int64 {
	bytes := m.charged.Load()
	for i := range m.recent {
		bytes -= m.recent[i].Load()
	}
	return max(bytes, 0)
}

// keySizes remembers the size of each key's latest write, so that an overwrite or a delete
// can be credited with the space that it frees. It is a hash table of fixed size. A key that
// does not fit is never credited, which errs on the safe side.
type keySizes struct {
	seed    maphash.Seed
	buckets [][16]atomic.Uint64 // an entry holds half of a key's hash and the size; 0 is a free entry
}

const (
	sizeBuckets = 1 << 16
	sizeMask    = 1<<32 - 1
)

func newKeySizes() *keySizes {
	return &keySizes{seed: maphash.MakeSeed(), buckets: make([][16]atomic.Uint64, sizeBuckets)}
}

func (s *keySizes) bucket(key []byte) (bucket *[16]atomic.Uint64, tag uint64) {
	hash := maphash.Bytes(s.seed, key)
	return &s.buckets[hash%sizeBuckets], hash&^sizeMask | 1<<63
}

// get returns a key's size, or 0 if the key is unknown.
func (s *keySizes) get(key []byte) int64 {
	bucket, tag := s.bucket(key)
	for i := range bucket {
		if entry := bucket[i].Load(); entry&^sizeMask == tag {
			return int64(entry & sizeMask)
		}
	}
	return 0
}

// swap sets a key's size and returns the previous size. Size 0 removes the key.
func (s *keySizes) swap(key []byte, size int64) (previous int64) {
	bucket, tag := s.bucket(key)
	next := uint64(0)
	if size > 0 {
		next = tag | uint64(size)
	}
	for i := range bucket {
		for entry := bucket[i].Load(); entry&^sizeMask == tag; entry = bucket[i].Load() {
			if bucket[i].CompareAndSwap(entry, next) {
				return int64(entry & sizeMask)
			}
		}
	}
	for i := range bucket {
		if bucket[i].Load() == 0 && bucket[i].CompareAndSwap(0, next) {
			break
		}
	}
	return 0
}
