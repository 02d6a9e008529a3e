package conformance

import (
	"fmt"
	"math/rand/v2"
	"strconv"

	"github.com/benchctl/benchctl/core/client"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/sample"
)

// testCase checks one requirement on drivers. Its function `run` returns two texts: a
// summary of the proven behaviour, worded the same for all drivers, and details of what
// was tested.
type testCase struct {
	name     string
	function Function
	needs    func(claims) bool // nil if the case applies to every driver
	run      func(t *trial) (proven, detail string)
	waits    bool // the case is mostly idle, so it can run in parallel

	effects []load.Effect    // outside the key prefix
	large   func(claims) int // the size of a very large value that the case writes; may be nil
}

// cases lists all cases of the suite.
var cases = []testCase{
	{name: "create", function: Create, run: create},
	{name: "set", function: Set, run: set},
	{name: "delete", function: Delete, run: remove},
	{name: "get", function: Get, run: get},
	{name: "values", function: Get, run: values, large: claims.largestValue},
	{name: "list", function: List, run: list},
	{name: "put", function: Put, needs: offers(sample.OpPut), run: put},
	{name: "compare-and-set", function: CompareAndSet, needs: has(driver.CapabilityCompareAndSet), run: compareAndSet},
	{name: "compare-and-set-contended", function: CompareAndSet, needs: has(driver.CapabilityCompareAndSet), run: compareAndSetContended},
	{name: "transaction", function: Transaction, needs: has(driver.CapabilityTransaction), run: transaction},
	{name: "transaction-readers", function: Transaction, needs: has(driver.CapabilityTransaction), run: transactionReaders},
	{name: "transaction-contended", function: Transaction, needs: has(driver.CapabilityTransaction), run: transactionContended},
	{name: "range", function: Range, needs: has(driver.CapabilityRange), run: readsRange},
	{name: "range-snapshot", function: Range, needs: has(driver.CapabilityRange), run: rangeSnapshot},
	{name: "versioned-write", function: VersionedWrite, needs: has(driver.CapabilityVersionedWrite), run: versionedWrite},
	{name: "versioned-write-contended", function: VersionedWrite, needs: has(driver.CapabilityVersionedWrite), run: versionedWriteContended},
	{name: "create-leased", function: Lease, needs: has(driver.CapabilityCreateLeased), run: createLeased, waits: true},
	{name: "update-leased", function: Lease, needs: has(driver.CapabilityCreateLeased), run: updateLeased, waits: true},
	{name: "multi", function: Multi, needs: has(driver.CapabilityMulti), run: multi},
	{
		name:     "compact-history",
		function: Compaction,
		needs:    has(driver.CapabilityCompactHistory),
		run:      compactHistory,
		effects:  []load.Effect{load.EffectCompaction},
	},
	{name: "share", function: InFlight, needs: has(driver.CapabilityShare), run: share},
	{name: "ephemeral-vanishes", function: Ephemeral, needs: offers(sample.OpCreateEphemeral), run: ephemeralVanishes},
	{name: "ephemeral-replaced", function: Ephemeral, needs: offers(sample.OpCreateEphemeral), run: ephemeralReplaced},
	{name: "ephemeral-stays", function: Ephemeral, needs: offers(sample.OpCreateEphemeral), run: ephemeralStays, waits: true},
	{name: "ephemeral-sequence", function: Ephemeral, needs: has(driver.CapabilityEphemeralSequential), run: ephemeralSequence},
	{name: "ephemeral-sequence-shared", function: Ephemeral, needs: has(driver.CapabilityEphemeralSequential), run: ephemeralSequenceShared},
	{name: "abandon", function: Ephemeral, needs: abandons, run: abandon, waits: true},
	{name: "sequence", function: Sequence, needs: offers(sample.OpCreateSequential), run: sequence},
	{name: "sequence-concurrent", function: Sequence, needs: offers(sample.OpCreateSequential), run: sequenceConcurrent},
	{name: "watch", function: Watch, needs: has(driver.CapabilityWatch), run: watch},
	{name: "watch-burst", function: Watch, needs: has(driver.CapabilityWatch), run: watchBurst},
	{name: "watch-values", function: Watch, needs: has(driver.CapabilityWatch), run: watchValues},
	{name: "watch-ends", function: Watch, needs: has(driver.CapabilityWatch), run: watchEnds},
	{name: "await", function: Watch, needs: has(driver.CapabilityAwait), run: await, waits: true},
	{name: "await-many", function: Watch, needs: has(driver.CapabilityAwait), run: awaitMany, waits: true},
	{name: "await-recreated", function: Watch, needs: has(driver.CapabilityAwait), run: awaitRecreated, waits: true},
	{name: "await-cancelled", function: Watch, needs: has(driver.CapabilityAwait), run: awaitCancelled, waits: true},
	{name: "await-long", function: Watch, needs: has(driver.CapabilityAwait), run: awaitLong, waits: true},
	{name: "sync", function: Reads, needs: has(driver.CapabilitySync), run: syncs},
	{name: "consistency", function: Reads, run: consistency},
	{name: "isolation", function: Conduct, run: isolation},
	{name: "cancellation", function: Conduct, run: cancellation, waits: true},
	{name: "close-twice", function: Conduct, run: closeTwice},
	{name: "reopen", function: Conduct, run: reopen},
	{name: "failover", function: Conduct, needs: failsOver, run: failover, waits: true},
	{name: "clean", function: Conduct, needs: knowsClean, run: cleans},
	{name: "guarantees", function: Conduct, run: declares},
	{name: "counting", function: Conduct, run: counting},
}

func create(t *trial) (string, string) {
	s, other, key := t.session(), t.session(), t.key("a")
	t.must("create", s.Create(t.ctx, key, []byte("1")))
	t.want("create of a present key", s.Create(t.ctx, key, []byte("2")), driver.ErrExists)
	t.want("create of a present key by another session", other.Create(t.ctx, key, []byte("3")), driver.ErrExists)
	t.current(other)
	t.reads(other, key, "1", "creates that failed")
	return "fails if the key exists", ""
}

func set(t *trial) (string, string) {
	s, key := t.session(), t.key("a")
	t.want("set of an absent key", s.Set(t.ctx, key, []byte("1")), driver.ErrNotFound)
	t.current(s)
	t.wantAbsent(s, key, "a set that failed")
	t.must("create", s.Create(t.ctx, key, []byte("1")))
	for _, v := range []string{"2", "a longer value", ""} {
		t.must("set", s.Set(t.ctx, key, []byte(v)))
		t.reads(s, key, v, "a set")
	}
	return "fails if the key is absent", ""
}

func remove(t *trial) (string, string) {
	s, key := t.session(), t.key("a")
	t.want("delete of an absent key", s.Delete(t.ctx, key), driver.ErrNotFound)
	t.must("create", s.Create(t.ctx, key, []byte("1")))
	t.must("create", s.Create(t.ctx, t.key("ab"), []byte("2")))
	t.must("delete", s.Delete(t.ctx, key))
	t.current(s)
	t.wantAbsent(s, key, "its deletion")
	t.reads(s, t.key("ab"), "2", "the deletion of another key")
	t.want("second delete", s.Delete(t.ctx, key), driver.ErrNotFound)
	t.must("create after delete", s.Create(t.ctx, key, []byte("3")))
	t.reads(s, key, "3", "the key was created again")
	return "fails if the key is absent", ""
}

func get(t *trial) (string, string) {
	s, other := t.session(), t.session()
	t.wantAbsent(s, t.key("a"), "no writes")
	t.must("create", s.Create(t.ctx, t.key("a"), []byte("1")))
	for _, reader := range []*client.Session{s, other} {
		t.reads(reader, t.key("a"), "1", "a create")
	}
	t.wantAbsent(other, t.key("b"), "the creation of another key")
	return "fails if the key is absent", ""
}

// values checks that values are read back unchanged, even if the driver's buffers are
// reused.
func values(t *trial) (string, string) {
	s := t.session()
	big := make([]byte, t.claims.largestValue())
	source := rand.New(rand.NewPCG(1, 2))
	for i := range big {
		big[i] = byte(source.Uint32())
	}
	all := map[string][]byte{"empty": {}, "zeros": {0, 0, 0}, "text": []byte("ä\n\x00b"), "big": big}
	for name, value := range all {
		t.must("create with a value of "+name, s.Create(t.ctx, t.key(name), value))
	}
	for name, value := range all {
		t.reads(s, t.key(name), string(value), "other keys were written (a driver must not keep the caller's slices)")
	}
	return "", fmt.Sprintf("arbitrary binary values of up to %d bytes", len(big))
}

func list(t *trial) (string, string) {
	s := t.session()
	t.lists(s, t.key("nothing/"), nil, "no writes under the prefix")
	var want []string
	for i := range 12 {
		key := t.key(fmt.Sprintf("d/%02d", (i*7)%12))
		want = append(want, string(key))
		t.must("create", s.Create(t.ctx, key, nil))
	}
	for _, neighbour := range []string{"d2/x", "c/x", "dd"} {
		t.must("create", s.Create(t.ctx, t.key(neighbour), nil))
	}
	t.lists(s, t.key("d/"), want, "creations")
	t.must("delete", s.Delete(t.ctx, []byte(want[3])))
	t.lists(s, t.key("d/"), append(want[:3:3], want[4:]...), "a deletion")
	return "returns full keys in ascending order", ""
}

func put(t *trial) (string, string) {
	s, key := t.session(), t.key("a")
	for _, v := range []string{"1", "2"} {
		t.must("put", s.Put(t.ctx, key, []byte(v)))
		t.reads(s, key, v, "a put")
	}
	t.want("create of a key that put had written", s.Create(t.ctx, key, nil), driver.ErrExists)
	return "creates or overwrites the key", ""
}

func compareAndSet(t *trial) (string, string) {
	s, other, key := t.session(), t.session(), t.key("a")
	_, err := s.CompareAndSet(t.ctx, key, []byte("0"), 1)
	t.want("compare-and-set of an absent key", err, driver.ErrNotFound)
	_, _, err = s.GetVersion(t.ctx, key)
	t.want("get-version of an absent key", err, driver.ErrNotFound)
	t.must("create", s.Create(t.ctx, key, []byte("1")))
	var first int64
	t.look(s, func() (string, string) {
		value, version, err := s.GetVersion(t.ctx, key)
		if err != nil || string(value) != "1" {
			return string(key), fmt.Sprintf("get-version of %s returned the value %s instead of 1 (%v)", key, shown(value), err)
		}
		first = version
		return "", ""
	})
	second, err := s.CompareAndSet(t.ctx, key, []byte("2"), first)
	t.must("compare-and-set with the version from get-version", err)
	_, err = other.CompareAndSet(t.ctx, key, []byte("3"), first)
	t.want("compare-and-set with a stale version", err, driver.ErrConflict)
	_, err = other.CompareAndSet(t.ctx, key, []byte("4"), second)
	t.must("compare-and-set with the version from the previous compare-and-set", err)
	t.reads(s, key, "4", "compare-and-set")
	return "fails if the key has changed", ""
}

// compareAndSetContended increments a counter from several sessions and checks that no
// increment is lost.
func compareAndSetContended(t *trial) (string, string) {
	const sessions, counts = 4, 5
	key := t.key("counter")
	all := t.sessions(sessions)
	t.must("create", all[0].Create(t.ctx, key, []byte("0")))
	for _, s := range all {
		t.reads(s, key, "0", "its creation")
	}
	t.together(all, func(_ int, s *client.Session) {
		for n := 0; n < counts; {
			text, version, err := s.GetVersion(t.ctx, key)
			if t.claims.back() && driver.Classify(err) == sample.NotFound {
				continue // a stale read from before the key was created
			}
			t.must("get-version", err)
			count, err := strconv.Atoi(string(text))
			t.must("parsing the counter's value", err)
			switch _, err = s.CompareAndSet(t.ctx, key, []byte(strconv.Itoa(count+1)), version); driver.Classify(err) {
			case sample.OK:
				n++
			case sample.Conflict: // another session won, or the read was stale
			default:
				t.must("compare-and-set", err)
			}
		}
	})
	t.reads(all[0], key, strconv.Itoa(sessions*counts), fmt.Sprintf("%d sessions made %d increments each", sessions, counts))
	return "fails if the key has changed", fmt.Sprintf("%d increments by %d sessions, none lost", sessions*counts, sessions)
}
