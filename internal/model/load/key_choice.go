package load

import (
	"bytes"
	"math/rand/v2"
	"strconv"
)

// keySpace is the set of keys that a thread may use. It contains the thread's own keys,
// whose creation indexes are [head, next), and the shared keys if there are any. A key's
// number determines its name and its path in the key tree.
type keySpace struct {
	keyPrefix       []byte // prefix of the space, with a trailing slash
	shared          int64
	thread, threads int64
	head, next      int64
	start           int64  // the shared key at which sequential choice begins
	padding         []byte // zeros before the number in a key's name

	depth  int
	fanOut int64
	digits int // width of each path element in the tree

	choice   Choice
	uniform  bool // cached, because comparing strings is slower
	latest   bool
	cursor   int64 // next key number for sequential choice
	random   *rand.Rand
	zipf     zipf
	hotKeys  float64 // percent
	hotShare float64 // fraction of operations that use hot keys
}

func newKeySpace(keyPrefix string, keys Keys, thread, threads int64, random *rand.Rand) keySpace {
	k := keySpace{
		keyPrefix: []byte(keyPrefix), shared: int64(keys.Count), thread: thread, threads: threads,
		depth: keys.Depth, fanOut: int64(keys.FanOut), digits: len(strconv.Itoa(max(keys.FanOut-1, 0))),
		choice: keys.Choose, uniform: keys.Choose == ChooseUniform, latest: keys.Choose == ChooseLatest, random: random,
		hotKeys: keys.HotKeys, hotShare: keys.HotOps / 100,
	}
	k.start = thread * k.shared / threads
	k.padding = bytes.Repeat([]byte{'0'}, max(keys.Length-len(keyPrefix)-k.depth*(k.digits+1)-keyDigits, 0))
	if keys.Choose.Ranked() {
		k.zipf = newZipf(keys.Skew)
	}
	return k
}

// room returns the maximum length of a key name in bytes.
func (k *keySpace) room() int { return len(k.keyPrefix) + k.depth*(k.digits+1) + len(k.padding) + 20 }

// rewind resets the sequential cursor for a new phase. In a shared space each thread
// starts at a different key, so that threads do not move in lockstep.
func (k *keySpace) rewind() {
	k.cursor = k.head
	if k.shared > 0 {
		k.cursor = k.start
	}
}

// add returns the number of the next key that only this thread will create.
func (k *keySpace) add() int64 {
	k.next++
	return k.own(k.next - 1)
}

// remove returns the number of the oldest key that this thread has created.
func (k *keySpace) remove() (int64, bool) {
	if k.head == k.next {
		return 0, false
	}
	k.head++
	return k.own(k.head - 1), true
}

// own returns the number of the thread's i-th own key.
func (k *keySpace) own(i int64) int64 {
	if k.shared == 0 {
		return i
	}
	return k.shared + k.thread + i*k.threads
}

// population returns the number of keys to choose from. In a per-thread space these are
// the thread's own keys. In a shared space they are the shared keys. For ChooseLatest, a
// shared space also includes the thread's own keys, which count as the newest.
func (k *keySpace) population() int64 {
	switch {
	case k.shared == 0 || k.latest:
		return k.shared + k.next - k.head
	default:
		return k.shared
	}
}

// number returns the key number at position i of the population, which is ordered oldest
// first, or newest first for ChooseLatest.
func (k *keySpace) number(i int64) int64 {
	if k.latest {
		if own := k.next - k.head; i >= own {
			return k.shared - 1 - (i - own)
		}
		return k.own(k.next - 1 - i)
	}
	if k.shared > 0 {
		return i
	}
	return k.head + i
}

// choose returns a position in a population of n.
func (k *keySpace) choose(n int64) int64 {
	if k.uniform {
		return k.random.Int64N(n)
	}
	switch k.choice {
	case ChooseZipfian, ChooseLatest:
		return k.zipf.draw(k.random, n) - 1
	case ChooseScrambledZipfian:
		return k.zipf.scrambled(k.random, n)
	case ChooseHotspot:
		return k.hotspot(n)
	}
	first := int64(0)
	if k.shared == 0 {
		first = k.head
	}
	if k.cursor < first || k.cursor >= first+n {
		k.cursor = first
	}
	k.cursor++
	return k.cursor - 1 - first
}

// hotspot follows YCSB's hotspot generator: the first keys are hot, and the choice is
// uniform within the hot and the cold set.
func (k *keySpace) hotspot(n int64) int64 {
	hot := max(1, int64(k.hotKeys*float64(n)/100))
	if hot >= n || k.random.Float64() < k.hotShare {
		return k.random.Int64N(min(hot, n))
	}
	return hot + k.random.Int64N(n-hot)
}

// pick chooses the number of an existing key.
func (k *keySpace) pick() (int64, bool) {
	n := k.population()
	if n == 0 {
		return 0, false
	}
	return k.number(k.choose(n)), true
}
