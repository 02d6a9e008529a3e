// Package freshness finds the reads that certainly returned an overwritten value.
//
// A read is stale if it returned write A, although a write B to the same key began after A was
// acknowledged, and B was acknowledged before the read began. Its age runs from the earliest such
// acknowledgement to the start of the read. A read goes backwards if it returned A after its
// thread had read such a B. Both rules need only the clients' history, and an operation that is
// missing from the history can hide a stale read but never invent one.
//
// A long phase is sampled, first by read and then by key, and so misses some backward reads. A sample
// of the keys says nothing about a workload that chooses some keys more often than others.
package freshness

import (
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/verify/keysample"
)

// Stamp identifies a write by its thread and its number in that thread.
type Stamp struct {
	Thread int
	Number int64
}

// Unacknowledged is the acknowledgement time of a write that may take effect at any time.
const Unacknowledged = time.Duration(math.MaxInt64)

type write struct {
	Key        uint64 // a hash
	Number     int64
	Start, Ack time.Duration
}

type read struct {
	Key   uint64
	Value Stamp
	Start time.Duration
}

// Recorder holds one thread's operations in one phase, in bounded memory and without allocating.
// If the reads do not fit, it keeps a random half. If the writes do not fit, it keeps those of
// half of the keys. Its fields are exported for encoding/gob.
type Recorder struct {
	Writes []write // in ascending order of their numbers
	Reads  []read  // in order of execution

	Salt, KeyLimit uint64 // the sample of keys: see keysample.Below
	Halvings       int    // of the reads
	AllReads       int64  // including those that were dropped

	// The writes with numbers in [Settled, First) ended before the phase, with a known outcome.
	Settled, First int64

	nextSettled int64
	active      bool
}

// New returns a recorder with the given capacities. All recorders of a run need the same salt.
func New(salt uint64, writes, reads int) *Recorder {
	return &Recorder{Writes: make([]write, 0, writes), Reads: make([]read, 0, reads), Salt: salt, KeyLimit: math.MaxUint64}
}

// Begin starts a phase, whose first write will have the given number. Unless the phase is
// measured, the recorder only notes the writes that were not acknowledged.
func (r *Recorder) Begin(first int64, measured bool) {
	r.Writes = r.Writes[:0]
	r.Reads = r.Reads[:0]
	r.KeyLimit = math.MaxUint64
	r.Halvings = 0
	r.AllReads = 0
	r.Settled = r.nextSettled
	r.First = first
	r.active = measured
}

func (r *Recorder) keys() keysample.Choice { return keysample.Below(r.Salt, r.KeyLimit) }

// Wrote records a write that took effect, or may do so if `ack` is [Unacknowledged].
func (r *Recorder) Wrote(key []byte, number int64, start, ack time.Duration) {
	if ack == Unacknowledged {
		r.nextSettled = number + 1
	}
	if !r.active {
		return
	}
	for hash := r.keys().Hash(key); r.KeyLimit > 0 && r.keys().Has(hash); {
		if len(r.Writes) < cap(r.Writes) {
			r.Writes = append(r.Writes, write{hash, number, start, ack})
			return
		}
		r.KeyLimit /= 2
		r.Writes = slices.DeleteFunc(r.Writes, func(w write) bool { return !r.keys().Has(w.Key) })
	}
}

// Read records a successful read.
func (r *Recorder) Read(key []byte, value Stamp, start time.Duration) {
	if !r.active {
		return
	}
	const maxHalvings = 40
	r.AllReads++
	for r.Halvings < maxHalvings && r.samples(start) {
		if len(r.Reads) < cap(r.Reads) {
			r.Reads = append(r.Reads, read{r.keys().Hash(key), value, start})
			return
		}
		r.Halvings++
		r.Reads = slices.DeleteFunc(r.Reads, func(old read) bool { return !r.samples(old.Start) })
	}
}

// samples reports whether a read is kept. It hashes the start time, because taking every n-th read
// could fall into step with the order of the keys.
func (r *Recorder) samples(start time.Duration) bool {
	const multiplier = 0x9e3779b97f4a7c15 // Fibonacci hashing
	hash := uint64(start) * multiplier
	return (hash^hash>>32)*multiplier <= math.MaxUint64>>r.Halvings
}

// Widen allows for the uncertainty of the recorder's clock. Nothing may be recorded afterwards.
func (r *Recorder) Widen(by time.Duration) {
	for i := range r.Writes {
		w := &r.Writes[i]
		w.Start -= by
		if w.Ack != Unacknowledged {
			w.Ack += by
		}
	}
	for i := range r.Reads {
		r.Reads[i].Start -= by
	}
}
