// Package ledger records each thread's last write to a sample of keys, so that watchers
// can be verified after a phase. It uses bounded memory, allocates nothing during a run,
// and sends no requests to the store.
package ledger

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/verify/keysample"
)

// Ledger keeps the last write of one thread to each key that it has chosen. It
// is not safe for concurrent use.
type Ledger struct {
	choice keysample.Choice
	slots  []slot // hash table with open addressing
	kept   int
	stride int // bytes reserved per key
	keys   []byte
	spare  []slot // scratch space for Ledger.narrow
	saved  []byte
}

type slot struct {
	hash  uint64
	used  bool
	state state
	gone  bool  // the key was deleted at some point
	size  int   // length of the key
	write Write // the last acknowledged write
}

type state uint8

const (
	wrote state = iota
	deleted
	doubtful
)

// New returns a ledger for up to `room` keys of at most `stride` bytes. Longer keys are
// not recorded. Ledgers that will be merged need the same salt.
func New(salt uint64, room, stride int) *Ledger {
	size := 2
	for size < 2*room {
		size *= 2
	}
	return &Ledger{
		choice: keysample.New(salt), stride: stride,
		slots: make([]slot, size), keys: make([]byte, size*stride),
		spare: make([]slot, size), saved: make([]byte, size*stride),
	}
}

// Wrote records an acknowledged write of a key.
func (l *Ledger) Wrote(key []byte, w Write) { l.note(key, wrote, w) }

// Deleted records an acknowledged deletion of a key.
func (l *Ledger) Deleted(key []byte) { l.note(key, deleted, Write{}) }

// Doubt records a write or deletion whose outcome is unknown. It may take effect at any
// time, so the key has no expected value from then on.
func (l *Ledger) Doubt(key []byte) { l.note(key, doubtful, Write{}) }

func (l *Ledger) note(key []byte, now state, w Write) {
	hash := l.choice.Hash(key)
	if !l.choice.Has(hash) || len(key) > l.stride {
		return
	}
	i := l.find(hash, key)
	s := &l.slots[i]
	if !s.used {
		if l.kept >= len(l.slots)/2 {
			l.narrow()
			l.note(key, now, w)
			return
		}
		l.kept++
		*s = slot{hash: hash, used: true, state: now, gone: now == deleted, size: copy(l.keys[i*l.stride:], key), write: w}
		return
	}
	s.gone = s.gone || now == deleted
	if now != doubtful {
		s.write = w
	}
	if s.state != doubtful {
		s.state = now
	}
}

// find returns the slot of a key, or the free one where it belongs.
func (l *Ledger) find(hash uint64, key []byte) int {
	mask := len(l.slots) - 1
	for i := int(hash) & mask; ; i = (i + 1) & mask {
		if s := &l.slots[i]; !s.used || s.hash == hash && bytes.Equal(l.key(i), key) {
			return i
		}
	}
}

func (l *Ledger) key(i int) []byte {
	begin := i * l.stride
	return l.keys[begin : begin+l.slots[i].size]
}

// narrow halves the set of chosen keys until a new key fits.
func (l *Ledger) narrow() {
	for l.kept >= len(l.slots)/2 {
		l.choice = l.choice.Half()
		l.slots, l.spare = l.spare, l.slots
		l.keys, l.saved = l.saved, l.keys
		clear(l.slots)
		l.kept = 0
		for i, s := range l.spare {
			if !s.used || !l.choice.Has(s.hash) {
				continue
			}
			key := l.saved[i*l.stride : i*l.stride+s.size]
			at := l.find(s.hash, key)
			copy(l.keys[at*l.stride:], key)
			l.slots[at] = s
			l.kept++
		}
	}
}

// Expectation lists the possible final states of a key according to all ledgers. The key
// must hold the value of an entry in Writes. If Absent is set, the key may also be
// missing. Writes has each thread's last write, unless that write ended before another
// thread's write began.
type Expectation struct {
	Writes []Write
	Absent bool // a deletion may have been the key's final change
}

// Write is one write of one thread. Times are relative to the run start.
type Write struct {
	Thread   int
	Number   int64         // index among the thread's writes
	From, To time.Duration // when it was issued, and when acknowledged
}

// Expect merges the threads' ledgers into an expectation for each key that all of them
// have chosen. It omits keys with an uncertain write.
func Expect(ledgers []*Ledger) map[string]Expectation {
	chosen := common(ledgers)
	expected := map[string]Expectation{}
	doubted := map[string]bool{}
	for thread, l := range ledgers {
		for i, s := range l.slots {
			if !s.used || !chosen.Has(s.hash) {
				continue
			}
			key := string(l.key(i))
			e := expected[key]
			switch s.state {
			case wrote:
				s.write.Thread = thread
				e.Writes = append(e.Writes, s.write)
			case deleted:
				e.Absent = true
			case doubtful:
				doubted[key] = true
			}
			expected[key] = e
		}
	}
	for key := range doubted {
		delete(expected, key)
	}
	for key, e := range expected {
		all := slices.Clone(e.Writes)
		e.Writes = slices.DeleteFunc(e.Writes, func(w Write) bool {
			return slices.ContainsFunc(all, func(later Write) bool { return later.From > w.To })
		})
		expected[key] = e
	}
	return expected
}

// Latest returns the last acknowledged write of each key, ignoring uncertain writes. It
// omits keys that were ever deleted.
func Latest(ledgers []*Ledger) map[string]Write {
	chosen := common(ledgers)
	latest, gone := map[string]Write{}, map[string]bool{}
	for thread, l := range ledgers {
		for i, s := range l.slots {
			if !s.used || !chosen.Has(s.hash) {
				continue
			}
			key := string(l.key(i))
			gone[key] = gone[key] || s.gone
			if s.write.To > latest[key].To {
				s.write.Thread = thread
				latest[key] = s.write
			}
		}
	}
	maps.DeleteFunc(latest, func(key string, _ Write) bool { return gone[key] })
	return latest
}

func common(ledgers []*Ledger) keysample.Choice {
	chosen := ledgers[0].choice
	for _, l := range ledgers {
		chosen = chosen.Common(l.choice)
	}
	return chosen
}
