// Package ophistory records the operations on a sample of keys, and checks whether they were
// linearizable (Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent
// Objects", TOPLAS 1990). That is the case if the results can be explained by a sequential
// order in which each operation takes effect between its call and its return.
// Linearizability is local, so each key is checked separately. For a transaction the
// package checks the effect on each key, but not atomicity.
//
// Recording uses bounded memory and allocates nothing. Checking uses bounded memory and
// time. The package sends no requests to the store.
package ophistory

import (
	"fmt"
	"math"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/verify/keysample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// Value identifies a key's value by the write that produced it. The constant [Nothing]
// stands for no value.
type Value uint64 // the stamp + 1

// Special values, which no write produces.
const (
	Nothing   Value = 0
	Unstamped Value = math.MaxUint64     // too short to identify its write
	anything  Value = math.MaxUint64 - 1 // unknown
)

const writeBits = 40 // bits for the write number; the rest hold the thread number

// ValueOf returns the Value identified by the stamp in a stored value.
func ValueOf(value []byte) Value {
	thread, write, ok := load.ReadStamp(value)
	if !ok {
		return Unstamped
	}
	return Made(thread, write)
}

// Made returns the Value that a thread's write produces.
func Made(thread int, write int64) Value {
	return min(Value(thread)<<writeBits|Value(write), anything-2) + 1
}

// Stamp returns the thread and the number of the write that produced the value, if it has one.
func (v Value) Stamp() (thread int, write int64, ok bool) {
	return int((v - 1) >> writeBits), int64((v - 1) & (1<<writeBits - 1)), v != Nothing && v != Unstamped
}

// String names the thread and the number of its write.
func (v Value) String() string {
	switch v {
	case Nothing:
		return "-"
	case Unstamped:
		return "?"
	}
	thread, write, _ := v.Stamp()
	return fmt.Sprintf("%d:%d", thread, write)
}

// Operation is a request on one key, with its result.
type Operation struct {
	Op     sample.Op
	Status sample.Status
	// Read is the value that a get returned, or that a compare-and-set or
	// read-modify-write read before it tried to write.
	Read         Value
	Wrote        Value
	Call, Return int64 // nanoseconds since the run start
}

// unknown reports whether the operation may have taken effect, or may still do
// so.
func (o *Operation) unknown() bool {
	return o.Status == sample.Timeout || o.Status == sample.Unavailable || o.Status == sample.Other
}

// failed reports whether the operation certainly had no effect.
func (o *Operation) failed() bool { return o.Status != sample.OK && !o.unknown() }

// effect reports whether the operation changes the key, or may have.
func (o *Operation) effect() bool { return o.Op.Effect() != sample.EffectNone && !o.failed() }

// reads reports whether the key held o.Read at the time when the operation took effect.
func (o *Operation) reads() bool { return o.Read != Nothing && !o.failed() }

// conditional reports whether the operation writes only if the key still holds o.Read.
func (o *Operation) conditional() bool { return o.Op.Conditional() }

// tells reports whether the operation constrains the key's history. Three kinds of
// operation do not: an operation without a fixed key, an unanswered read, and a failure
// that is unrelated to the key's state.
func (o *Operation) tells() bool {
	switch op := o.Op; {
	case op.Numbered(), op.Effect() == sample.EffectNone && !op.Reads():
		return false
	case op.Effect() == sample.EffectNone:
		return o.Status == sample.OK || o.Status == sample.NotFound
	case o.conditional():
		return o.Status == sample.NotFound || o.Read != Nothing && (o.effect() || o.Status == sample.Conflict)
	case op.Several(): // NotFound does not say which key was absent
		return o.effect()
	case op.Requires() == sample.KeyAbsent:
		return o.effect() || o.Status == sample.Exists
	case op.Requires() == sample.KeyPresent:
		return o.effect() || o.Status == sample.NotFound
	}
	return o.effect()
}

// Recorder records one thread's operations on a sample of keys. When the recorder is full,
// it halves the sample and drops the operations on the excluded keys, so that the
// remaining histories stay complete. If halving would drop every operation, recording ends
// instead. A Recorder is not safe for concurrent use.
type Recorder struct {
	// WritesOnly omits reads and failed writes, whose results may be based on stale data.
	WritesOnly bool

	choice  keysample.Choice
	entries []entry // preallocated; the field `kept` counts the entries in use
	kept    int
	keys    []byte
	stride  int   // bytes reserved per key
	ends    int64 // call time of the first operation that did not fit; `forever` until then
}

type entry struct {
	Operation
	hash uint64
	size int // length of the key
}

// New returns a recorder for up to `room` operations on keys of at most `stride` bytes.
// Operations on longer keys are not recorded. Recorders that will be merged need the same
// salt.
func New(salt uint64, room, stride int) *Recorder {
	return &Recorder{
		choice: keysample.New(salt), entries: make([]entry, room),
		keys: make([]byte, room*stride), stride: stride, ends: forever,
	}
}

// Record adds an operation that has ended.
func (r *Recorder) Record(key []byte, o Operation) {
	hash := r.choice.Hash(key)
	if !r.choice.Has(hash) || r.ends != forever || len(key) > r.stride {
		return
	}
	if !o.tells() || r.WritesOnly && !o.effect() {
		return
	}
	for r.kept == len(r.entries) {
		if !r.narrow() {
			r.ends = o.Call
			return
		}
	}
	if r.choice.Has(hash) {
		r.entries[r.kept] = entry{o, hash, copy(r.keys[r.kept*r.stride:], key)}
		r.kept++
	}
}

// narrow halves the set of chosen keys. If that would drop every entry, it changes nothing
// and returns false.
func (r *Recorder) narrow() bool {
	half := r.choice.Half()
	kept := 0
	for i := range r.kept {
		if !half.Has(r.entries[i].hash) {
			continue
		}
		if kept < i {
			r.entries[kept] = r.entries[i]
			copy(r.keys[kept*r.stride:], r.key(i))
		}
		kept++
	}
	if kept == 0 {
		return false
	}
	r.choice, r.kept = half, kept
	return true
}

func (r *Recorder) key(i int) []byte {
	begin := i * r.stride
	return r.keys[begin : begin+r.entries[i].size]
}
