package engine

import (
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// Ring sizes, in samples. A ring starts small, so that it stays in the CPU cache as long
// as the encoder keeps up. Together, the rings of a run grow to at most ringTotal samples,
// except that each ring holds at least minRing samples.
const (
	ringTotal = 1 << 21
	maxRing   = 1 << 18
	minRing   = 1 << 8
	ringGrows = 4 // growth factor
)

// ring is a lock-free queue of samples from one thread to the encoder. Only the thread
// advances `head`, and only the encoder advances `tail`. The thread publishes every sample
// immediately, so the encoder can drain the ring even while the thread hangs in an
// operation.
type ring struct {
	max  int    // maximum number of slots
	from *slots // the buffer that the encoder reads

	_        [64]byte // padding that gives the thread its own cache lines
	into     *slots   // the buffer that the thread writes
	next     uint64   // the thread's private copy of head
	room     uint64   // the value of `next` at which the ring may be full
	stalls   int64
	stalled  time.Duration
	_        [32]byte
	head     atomic.Uint64 // total samples written
	failures atomic.Int64  // total samples of failed operations
	_        [48]byte
	tail     atomic.Uint64 // total samples taken
}

// slots is a circular buffer. It holds the samples numbered `first` and higher, until a
// larger buffer replaces it.
type slots struct {
	samples []sample.Sample
	first   uint64
	larger  atomic.Pointer[slots]
}

func newRing(threads int) *ring {
	maxSlots := maxRing
	for maxSlots > minRing && maxSlots*threads > ringTotal {
		maxSlots /= 2
	}
	s := &slots{samples: make([]sample.Sample, minRing)}
	return &ring{max: maxSlots, from: s, into: s, room: minRing}
}

// push adds a sample. A full ring grows. If the ring is already at its maximum size, push
// waits for the encoder, and the run reports the wait as a stall.
func (r *ring) push(s sample.Sample) {
	if r.next == r.room {
		r.makeRoom()
	}
	r.into.samples[r.next&uint64(len(r.into.samples)-1)] = s
	r.next++
	r.head.Store(r.next)
}

func (r *ring) makeRoom() {
	if r.hasRoom() {
		return
	}
	if size := len(r.into.samples); size < r.max {
		larger := &slots{samples: make([]sample.Sample, min(ringGrows*size, r.max)), first: r.next}
		r.into.larger.Store(larger)
		r.into = larger
		r.hasRoom() // updates r.room
		return
	}
	r.stalls++
	began := time.Now()
	for !r.hasRoom() {
		time.Sleep(50 * time.Microsecond)
	}
	r.stalled += time.Since(began)
}

// hasRoom rereads the encoder's position and reports whether a slot is free.
func (r *ring) hasRoom() bool {
	r.room = max(r.tail.Load(), r.into.first) + uint64(len(r.into.samples))
	return r.room != r.next
}

// take moves the oldest samples into out, as many as fit, and returns their number.
func (r *ring) take(out []sample.Sample) int {
	tail, n := r.tail.Load(), 0
	for head := r.head.Load(); tail != head && n < len(out); {
		end, larger := head, r.from.larger.Load()
		if larger != nil {
			if tail == larger.first {
				r.from = larger
				continue
			}
			end = min(end, larger.first)
		}
		samples := r.from.samples
		at := int(tail & uint64(len(samples)-1))
		moved := copy(out[n:], samples[at:min(at+int(end-tail), len(samples))])
		n += moved
		tail += uint64(moved)
	}
	r.tail.Store(tail)
	return n
}

// waiting returns how many samples have not been taken.
func (r *ring) waiting() int { return int(r.head.Load() - r.tail.Load()) }
