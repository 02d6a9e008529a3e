package conformance

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

// numbered creates n keys that all have the same value.
func (t *trial) numbered(s *client.Session, n int, value string) [][]byte {
	var keys [][]byte
	for i := range n {
		key := t.key(fmt.Sprintf("%03d", i))
		t.must("create", s.Create(t.ctx, key, []byte(value)))
		keys = append(keys, key)
	}
	return keys
}

// setAll gives every key the same value.
func (t *trial) setAll(s *client.Session, keys [][]byte, value string) error {
	return s.SetAll(t.ctx, keys, slices.Repeat([][]byte{[]byte(value)}, len(keys)))
}

func transaction(t *trial) (string, string) {
	s, other := t.session(), t.session()
	keys := t.numbered(s, t.claims.largestTransaction(), "0")
	values := make([][]byte, len(keys))
	for i := range values {
		values[i] = bytes.Repeat([]byte{byte(i)}, i)
	}
	t.must(fmt.Sprintf("transaction of %d keys", len(keys)), s.SetAll(t.ctx, keys, values))
	for i, key := range keys {
		t.reads(other, key, string(values[i]), "a transaction")
	}
	few := keys[:min(3, len(keys)-1)]
	t.must("transaction", t.setAll(s, few, "before"))
	absent := t.key("absent")
	for place := range len(few) + 1 {
		err := t.setAll(s, slices.Insert(slices.Clone(few), place, absent), "after")
		t.want(fmt.Sprintf("transaction whose key %d is absent", place), err, driver.ErrNotFound)
		t.current(other)
		after := fmt.Sprintf("a transaction that failed because its key %d was absent,", place)
		for _, key := range few {
			t.reads(other, key, "before", after)
		}
		t.wantAbsent(other, absent, after)
	}
	t.must("operation after transactions that failed", s.Set(t.ctx, few[0], nil))
	if t.claims.can(sample.OpCreateEphemeral) {
		t.ephemeralInTransaction(s, few)
	}
	return "writes all keys or none", fmt.Sprintf("a transaction set %d keys, and a failed transaction set none", len(keys))
}

// ephemeralInTransaction checks that an ephemeral key still belongs to its session after a
// transaction sets it.
func (t *trial) ephemeralInTransaction(s *client.Session, keys [][]byte) {
	owner, key := t.session(), t.key("ephemeral")
	t.must("create ephemeral", owner.CreateEphemeral(t.ctx, key, nil))
	t.must("transaction with an ephemeral key", t.setAll(s, append(slices.Clone(keys), key), "1"))
	t.must("close", owner.Close())
	t.gone(s, key, vanishWithin, "its session was closed")
}

// transactionReaders checks that readers never see a partly applied transaction.
func transactionReaders(t *trial) (string, string) {
	if t.claims.nonMonotonic() {
		return "", "not checked with concurrent readers, because reads may be stale"
	}
	keys := [][]byte{t.key("0"), t.key("1"), t.key("2"), t.key("3")}[:min(4, t.claims.largestTransaction())]
	reads, writes := t.ascends(3, keys, func(writer *client.Session, count string) {
		t.must("transaction", t.setAll(writer, keys, count))
	})
	return "writes all keys or none", fmt.Sprintf("%d reads concurrent with %d transactions saw no partial transaction", reads, writes)
}

// transactionContended checks that after concurrent transactions on the same keys, all
// keys hold the value of a single transaction.
func transactionContended(t *trial) (string, string) {
	const writers, rounds = 4, 8
	all := t.sessions(writers)
	keys := t.numbered(all[0], min(4, t.claims.largestTransaction()), "0")
	for round := range rounds {
		t.together(all, func(i int, s *client.Session) {
			mine := slices.Clone(keys)
			if i%2 == 1 {
				slices.Reverse(mine)
			}
			t.must("one of several concurrent transactions on the same keys", t.setAll(s, mine, fmt.Sprintf("%d-%d", round, i)))
		})
		t.alike(all[0], keys, fmt.Sprintf("%d-", round))
	}
	return "writes all keys or none", fmt.Sprintf("%d rounds of %d concurrent transactions on the same keys", rounds, writers)
}

// alike fails the case unless all keys have the same value and that value starts with the
// prefix `begins`.
func (t *trial) alike(s *client.Session, keys [][]byte, begins string) {
	t.look(s, func() (string, string) {
		var first []byte
		for i, key := range keys {
			got, err := s.Get(t.ctx, key)
			if i == 0 {
				first = got
			}
			switch {
			case err != nil:
				return string(key), fmt.Sprintf("after concurrent transactions, get of %s failed: %v", key, err)
			case !bytes.Equal(got, first) || !bytes.HasPrefix(got, []byte(begins)):
				return string(key), fmt.Sprintf("after concurrent transactions on the same keys, %s has %s and %s has %s: "+
					"all keys must have the last transaction's value", keys[0], shown(first), key, shown(got))
			}
		}
		return "", ""
	})
}
