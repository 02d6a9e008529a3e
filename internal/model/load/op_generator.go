package load

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

// Generator generates the operations of one thread, with their keys and values. The same
// seed gives the same sequence regardless of the store's responses and speed. Next does
// not allocate. A Generator is not safe for concurrent use.
type Generator struct {
	whole   *Load
	load    *Load  // the load as the thread's group executes it
	owner   string // suffix of the directory names that hold the group's shared keys and locks
	seed    uint64
	thread  int64
	threads int64

	source *rand.PCG

	// State of the current phase. ops[i] is chosen for random draws below thresholds[i].
	ops        []sample.Op
	thresholds []uint64
	creates    bool
	fill       bool
	filled     int64
	fillers    int64 // threads that fill the same keys
	maxKeys    int64 // limit on the keys that the thread owns

	keys           *keySpace
	warmup, steady keySpace
	key            []byte
	number         int64 // number of the current key
	adds           bool
	deletion       sample.Op // the operation that keeps a warm-up from accumulating keys

	prefix  string
	phase   int
	expires int64 // number of ephemeral keys generated for session expiry
	rounds  int64 // barrier rounds in this phase

	contents contents
	buffer   []byte
	value    []byte
	writes   int64
	writers  []writer // for ValueOf, by group

	transaction transaction
}

// NewGenerator returns the generator of one of several threads. Every key
// begins with prefix.
func NewGenerator(whole *Load, seed uint64, thread, threads int, prefix string) *Generator {
	group := whole.GroupOf(thread, threads)
	l := whole.Of(group.Group)
	g := &Generator{whole: whole, load: l, seed: seed, thread: int64(thread), threads: int64(threads), prefix: prefix}
	if group.Owner != "" {
		g.owner = "-" + group.Owner
	}
	g.deletion = sample.OpDelete
	if whole.Versioned() {
		g.deletion = sample.OpConditionalDelete
	}
	g.source = rand.NewPCG(seed, uint64(thread))
	g.contents = newContents(l.Values, seed)
	g.buffer = g.contents.buffer()
	random := rand.New(g.source)
	space := func(keyPrefix string) keySpace {
		return newKeySpace(prefix+keyPrefix, l.Keys, g.thread, g.threads, random)
	}
	if l.Keys.Space == SpaceShared {
		g.steady = space("/k" + g.owner + "/")
		g.steady.start = int64(thread-group.First) * g.steady.shared / int64(group.Threads)
	} else {
		g.steady = space(fmt.Sprintf("/t%03d/", thread))
		g.warmup = space(fmt.Sprintf("/w%03d/", thread))
	}
	g.key = make([]byte, 0, max(g.steady.room(), len(prefix)+len(g.owner)+outsideRoom))
	g.transaction = newTransaction(l, &g.steady, &g.contents)
	return g
}

// StartPhase switches to the phase with the given index.
func (g *Generator) StartPhase(index int) {
	phase := g.load.Phases[index]
	g.source.Seed(g.seed, uint64(g.thread)<<16|uint64(index+1))
	g.ops = g.ops[:0]
	g.thresholds = g.thresholds[:0]
	g.creates = false
	sum := 0.0
	for _, share := range phase.Mix {
		sum += share.Weight
		g.ops = append(g.ops, share.Op)
		g.thresholds = appendThreshold(g.thresholds, sum)
		g.creates = g.creates || share.Op.Target() == sample.TargetNewKey
	}
	g.fill = phase.Fill
	if g.fill {
		f := g.whole.filler(g.whole.Phases[index], int(g.thread), int(g.threads))
		g.filled, g.fillers = f.rank, f.of
	}
	g.keys = &g.steady
	if phase.Warmup && g.load.Keys.Space == SpaceThread {
		g.keys = &g.warmup
	}
	g.keys.rewind()
	g.maxKeys = math.MaxInt64
	if phase.Auto != nil {
		g.maxKeys = g.keys.next - g.keys.head + int64(max(warmUpKeys, 2*phase.KeysPerTransaction))
	}
	g.phase = index
	g.rounds = 0
	g.transaction.first = 0
	g.transaction.keys = g.transaction.keys[:phase.KeysPerTransaction]
}

// Follow copies the position of another generator for the same load and thread.
func (g *Generator) Follow(other *Generator) {
	g.StartPhase(other.phase)
	*g.source = *other.source
	g.steady.head = other.steady.head
	g.steady.next = other.steady.next
	g.steady.cursor = other.steady.cursor
	g.warmup.head = other.warmup.head
	g.warmup.next = other.warmup.next
	g.warmup.cursor = other.warmup.cursor
	g.filled = other.filled
	g.expires = other.expires
	g.rounds = other.rounds
	g.writes = other.writes
	g.maxKeys, g.transaction.first = other.maxKeys, other.transaction.first
}

// Next chooses the next operation. It returns false when the phase has no key
// left for this thread.
func (g *Generator) Next() (sample.Op, bool) {
	op, ok := g.next()
	g.value = nil
	switch {
	case !ok || !op.TakesValue():
	case op.Several():
		for i := range g.transaction.keys {
			if g.Step(op, i).TakesValue() {
				g.transaction.values[i] = g.write(g.transaction.buffers[i])
			} else {
				g.transaction.values[i] = nil
				g.writes++ // every step has a write number
			}
		}
	default:
		g.value = g.write(g.buffer)
	}
	return op, ok
}

// write generates the thread's next value.
func (g *Generator) write(buffer []byte) []byte {
	value := g.contents.fill(buffer, int(g.thread), g.writes)
	g.writes++
	return value
}

// next chooses the operation and its key.
func (g *Generator) next() (sample.Op, bool) {
	g.adds = false
	if g.fill {
		return sample.OpCreate, g.nextToFill()
	}
	op := g.ops[0]
	if len(g.ops) > 1 {
		op = g.ops[lot(g.thresholds, g.source.Uint64())]
	}
	found := true
	switch op.Target() {
	case sample.TargetNewKey:
		op = g.addOrDelete(op)
	case sample.TargetKey:
		found = g.pick()
	case sample.TargetAnyKey:
		if g.keys.shared > 0 {
			found = g.pick()
		} else {
			op = g.addOrDelete(op)
		}
	case sample.TargetOldestKey:
		found = g.remove()
	case sample.TargetSeveralKeys:
		g.key = g.key[:0]
		if op == sample.OpMulti {
			found = g.pickMulti()
		} else {
			found = g.transaction.pick(g.keys, 0)
		}
	case sample.TargetFolder:
		found = g.pickPrefix()
	case sample.TargetPrefix:
		g.key = append(append(g.key[:0], g.keys.keyPrefix...), "s-"...)
	default:
		g.nameOutside(op.Target())
	}
	if found {
		return op, true
	}
	if !g.creates {
		return 0, false
	}
	g.add()
	return sample.OpCreate, true
}

func (g *Generator) nextToFill() bool {
	if g.filled >= g.keys.shared {
		return false
	}
	g.name(g.filled)
	g.filled += g.fillers
	return true
}

func (g *Generator) name(number int64) {
	g.key, g.number = g.keys.appendName(g.key[:0], number), number
}

func (g *Generator) add() {
	g.adds = true
	g.name(g.keys.add())
}

// addOrDelete chooses a new key for op. If the thread has reached its key limit, it
// chooses a delete operation instead.
func (g *Generator) addOrDelete(op sample.Op) sample.Op {
	if g.keys.next-g.keys.head >= g.maxKeys {
		g.remove()
		return g.deletion
	}
	g.add()
	return op
}

func (g *Generator) pick() bool {
	number, ok := g.keys.pick()
	if ok {
		g.name(number)
	}
	return ok
}

func (g *Generator) remove() bool {
	number, ok := g.keys.remove()
	if ok {
		g.name(number)
	}
	return ok
}

// pickPrefix picks a key as usual and selects its parent prefix. Without a key tree there is
// only one prefix.
func (g *Generator) pickPrefix() bool {
	if g.keys.depth == 0 {
		g.key = append(g.key[:0], g.keys.keyPrefix...)
		return true
	}
	number, ok := g.keys.pick()
	if ok {
		g.key = g.keys.appendPrefix(g.key[:0], number)
	}
	return ok
}

// Key returns the key of the operation that Next chose. For a list operation, the key is
// the prefix to list, with a trailing slash. For create-sequential it is the name prefix.
// For an election or a barrier it is the prefix that the threads share. For transaction
// and open-session it is empty. The result is valid until the next call of Next.
func (g *Generator) Key() []byte { return g.key }

// KeyIndex identifies the key of a single-key operation. For a shared key, it returns the
// key's number. For any other key, it returns the key's position among the keys that the
// thread has created.
func (g *Generator) KeyIndex() (index int64, shared bool) {
	if n := g.keys.shared; n > 0 && g.number >= n {
		return (g.number - n) / g.threads, false
	}
	return g.number, g.keys.shared > 0
}

// Leases reports whether the operation that Next chose attaches its key to a lease. If the
// mix contains create-leased, updating one of the thread's own keys also attaches a lease.
func (g *Generator) Leases(op sample.Op) bool {
	if op != sample.OpUpdate || !slices.Contains(g.ops, sample.OpCreateLeased) {
		return op == sample.OpCreateLeased
	}
	_, shared := g.KeyIndex()
	return !shared
}

// Value returns the value that the operation writes. The result is empty if the operation
// writes no value or several values. It is valid until the next call of Next.
func (g *Generator) Value() []byte { return g.value }

// Adds reports whether the operation's key is new and private to this thread. It is false
// for shared keys.
func (g *Generator) Adds() bool { return g.adds }

// Folder returns the prefix, with a trailing slash, of all keys that the thread uses
// outside of warm-up.
func (g *Generator) Folder() []byte { return g.steady.keyPrefix }

// LastWrite returns the number of the thread's latest value in the run, starting at 0. It
// returns -1 before the first write.
func (g *Generator) LastWrite() int64 { return g.writes - 1 }

// ValueOf regenerates the value of any thread's write, for comparison with a value that
// was read. ReadStamp provides the arguments. The result is valid until the next call of
// ValueOf.
func (g *Generator) ValueOf(thread int, write int64) []byte {
	if g.writers == nil {
		for _, m := range g.whole.Members(int(g.threads)) {
			g.writers = append(g.writers, writer{first: m.First, contents: newContents(m.Values, g.seed)})
		}
	}
	i := len(g.writers) - 1
	for i > 0 && thread < g.writers[i].first {
		i--
	}
	w := &g.writers[i]
	if w.buffer == nil {
		w.buffer = w.contents.buffer()
	}
	return w.contents.fill(w.buffer, thread, write)
}

// writer regenerates the values of a group.
type writer struct {
	first    int // the group's first thread
	contents contents
	buffer   []byte
}
