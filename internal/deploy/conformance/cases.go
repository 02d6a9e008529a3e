package conformance

import (
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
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

	effects []load.Effect    // the case's effects outside the key prefix
	watches bool             // the case starts a watch, although its function is not Watch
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
	{name: "native-lock", function: NativeLock, needs: has(driver.CapabilityNativeLock), run: locker.excludes, waits: true},
	{name: "native-lock-cancelled", function: NativeLock, needs: has(driver.CapabilityNativeLock), run: locker.cancelled, waits: true},
	{name: "native-lock-scope", function: NativeLock, needs: has(driver.CapabilityNativeLock), run: locker.scope, waits: true},
	{name: "native-election", function: NativeElection, needs: has(driver.CapabilityNativeElection), run: elector.excludes, waits: true},
	{name: "native-election-cancelled", function: NativeElection, needs: has(driver.CapabilityNativeElection), run: elector.cancelled, waits: true},
	{name: "native-election-scope", function: NativeElection, needs: has(driver.CapabilityNativeElection), run: elector.scope, waits: true},
	{name: "sync", function: Reads, needs: has(driver.CapabilitySync), run: syncs},
	{name: "consistency", function: Reads, run: consistency},
	{name: "isolation", function: Conduct, run: isolation},
	{name: "cancellation", function: Conduct, run: cancellation, waits: true},
	{name: "close-twice", function: Conduct, run: closeTwice},
	{name: "reopen", function: Conduct, run: reopen, watches: true},
	{name: "failover", function: Conduct, needs: failsOver, run: failover, waits: true},
	{name: "clean", function: Conduct, run: cleans},
	{name: "guarantees", function: Conduct, run: declares},
	{name: "counting", function: Conduct, run: counting},
}

// passed is the summary that the cases of the [Conduct] function report.
const passed = "passed"
