package load

import "slices"

// redraws is how many times a transaction draws again after drawing a duplicate key. After
// that it takes the next unused key.
const redraws = 16

// transaction holds the distinct keys of a transaction and the values to write.
type transaction struct {
	chosen  []int64  // positions in the population
	keys    [][]byte // length is the phase's KeysPerTransaction
	values  [][]byte
	buffers [][]byte // backing storage for values
}

// newTransaction allocates buffers for the load's largest transaction.
func newTransaction(l *Load, keys *keySpace, contents *contents) transaction {
	var t transaction
	most := 0
	for _, phase := range l.Phases {
		if phase.Transacts() {
			most = max(most, phase.KeysPerTransaction)
		}
	}
	t.chosen, t.values = make([]int64, 0, most), make([][]byte, most)
	for range most {
		t.keys = append(t.keys, make([]byte, 0, keys.room()))
		t.buffers = append(t.buffers, contents.buffer())
	}
	return t
}

// pick chooses the keys. It returns false if there are too few keys.
func (t *transaction) pick(keys *keySpace) bool {
	n := keys.population()
	if n < int64(len(t.keys)) {
		return false
	}
	t.chosen = t.chosen[:0]
	for i := range t.keys {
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

// Keys returns the distinct keys of the transaction that Next chose. They are valid until
// the next call of Next.
func (g *Generator) Keys() [][]byte { return g.transaction.keys }

// Values returns the value that the transaction writes to each key. They are valid until
// the next call of Next. LastWrite returns the number of the last value.
func (g *Generator) Values() [][]byte { return g.transaction.values[:len(g.transaction.keys)] }
