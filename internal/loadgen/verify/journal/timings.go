package journal

import (
	"math/bits"
	"time"
)

// Timings is a hash table that records when a thread last overwrote each shared key. These
// times determine the order of writes from different threads. A full table still updates
// existing keys, but accepts no new keys.
type Timings struct {
	Slots []Timing
	Free  int // remaining capacity, in keys
}

// Timing is the interval of an acknowledged write, from the start of the run.
type Timing struct {
	Key        int64 // the key's number + 1; 0 marks an empty slot
	Start, End time.Duration
}

func newTimings(keys int) Timings {
	t := Timings{Slots: make([]Timing, keys+keys/4+1), Free: keys}
	for i := range t.Slots { // touch every slot now, so that page faults do not happen between two operations
		t.Slots[i].End = -1
	}
	return t
}

// slot returns the slot of a key, or the empty one where it belongs.
func (t *Timings) slot(number int64) *Timing {
	const golden = 0x9e3779b97f4a7c15 // Fibonacci hashing
	i, _ := bits.Mul64(uint64(number)*golden, uint64(len(t.Slots)))
	for {
		if timing := &t.Slots[i]; timing.Key == 0 || timing.Key == number+1 {
			return timing
		}
		i++
		if i == uint64(len(t.Slots)) {
			i = 0
		}
	}
}

func (t *Timings) put(number int64, start, end time.Duration) {
	timing := t.slot(number)
	if timing.Key == 0 {
		if t.Free == 0 {
			return
		}
		t.Free--
	}
	*timing = Timing{number + 1, start, end}
}

func (t *Timings) get(number int64) (timing Timing, ok bool) {
	if len(t.Slots) > 0 {
		timing = *t.slot(number)
	}
	return timing, timing.Key != 0
}

// Widen extends every interval at both ends by the uncertainty of the thread's clock.
func (t *Timings) Widen(by time.Duration) {
	for i := range t.Slots {
		t.Slots[i].Start -= by
		t.Slots[i].End += by
	}
}
