package load

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

// redraws is how many times a transaction draws again after drawing a duplicate key. After
// that it takes the next unused key.
const redraws = 16

// transaction holds the distinct keys of a transaction and the values to write.
type transaction struct {
	chosen  []int64  // positions in the population
	keys    [][]byte // length is the phase's KeysPerTransaction
	values  [][]byte
	buffers [][]byte  // backing storage for values
	first   sample.Op // first step of the phase's latest multi
}

// newTransaction allocates buffers for the load's largest transaction.
func newTransaction(l *Load, keys *keySpace, contents *contents) transaction {
	var t transaction
	maxKeys := 0
	for _, phase := range l.Phases {
		if phase.Transacts() {
			maxKeys = max(maxKeys, phase.KeysPerTransaction)
		}
	}
	t.chosen, t.values = make([]int64, 0, maxKeys), make([][]byte, maxKeys)
	for range maxKeys {
		t.keys = append(t.keys, make([]byte, 0, keys.room()))
		t.buffers = append(t.buffers, contents.buffer())
	}
	return t
}

// pick chooses the keys from index `from` onwards. It returns false if there are too few keys.
func (t *transaction) pick(keys *keySpace, from int) bool {
	n := keys.population()
	if n < int64(len(t.keys)-from) {
		return false
	}
	t.chosen = t.chosen[:0]
	for i := from; i < len(t.keys); i++ {
		position := keys.choose(n)
		for draws := 1; slices.Contains(t.chosen, position); draws++ {
			if draws <= redraws {
				position = keys.choose(n)
			} else {
				position = (position + 1) % n
			}
		}
		t.chosen = append(t.chosen, position)
		t.keys[i] = keys.appendName(t.keys[i][:0], keys.number(position))
	}
	return true
}

// pickMulti chooses the keys of a multi operation. The first step of successive multis
// alternates between creating a key and deleting the thread's oldest key. If each multi
// did both, one failure would make all later multis fail, because each would delete a key
// that its predecessor had not created.
func (g *Generator) pickMulti() bool {
	t, keys := &g.transaction, g.keys
	if t.first == sample.OpCreate && keys.head < keys.next && keys.population() >= int64(len(t.keys)) {
		number, _ := keys.remove()
		t.first, t.keys[0] = sample.OpDelete, keys.appendName(t.keys[0][:0], number)
		return t.pick(keys, 1)
	}
	if !t.pick(keys, 1) {
		return false
	}
	g.adds, t.first, t.keys[0] = true, sample.OpCreate, keys.appendName(t.keys[0][:0], keys.add())
	return true
}

// Step returns the operation that the current transaction or multi applies to its i-th
// key: create, delete, set or get. A get only checks that the key exists.
func (g *Generator) Step(op sample.Op, i int) sample.Op {
	switch {
	case op != sample.OpMulti:
	case i == 0:
		return g.transaction.first
	case i == 2:
		return sample.OpGet
	}
	return sample.OpSet
}

// Keys returns the distinct keys of the transaction that Next chose. They are valid until
// the next call of Next.
func (g *Generator) Keys() [][]byte { return g.transaction.keys }

// Values returns the value that the transaction writes to each key. They are valid until
// the next call of Next. LastWrite returns the number of the last value.
func (g *Generator) Values() [][]byte { return g.transaction.values[:len(g.transaction.keys)] }
