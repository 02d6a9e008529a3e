package published

import (
	"cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
)

const (
	store  = driver.BuiltIn
	client = driver.ByDriver
)

// undeclared holds the features of the drivers that were bundled up to release 0.9.0, and did not
// yet declare them. A new driver needs no entry.
var undeclared = map[string]driver.Features{
	"consul": {
		EphemeralKeys: store, SequentialKeys: client, Watches: store, CompareAndSet: store, Transactions: store, Locks: store,
		Sessions: client, StrongestReads: driver.Linearizable, DefaultReads: driver.Sequential,
	},
	"doozer": {
		SequentialKeys: client, Watches: store, CompareAndSet: store,
		Sessions: client, StrongestReads: driver.Sequential, DefaultReads: driver.Sequential,
	},
	"etcd": {
		EphemeralKeys: store, SequentialKeys: client, Watches: store, CompareAndSet: store, Transactions: store, Locks: store,
		Sessions: client, StrongestReads: driver.Linearizable, DefaultReads: driver.Linearizable,
	},
	"kine": {
		Watches: store, CompareAndSet: store,
		Sessions: client, StrongestReads: driver.Linearizable, DefaultReads: driver.Linearizable,
	},
	"nats": {
		SequentialKeys: client, Watches: store, CompareAndSet: store, Transactions: client,
		Sessions: client, StrongestReads: driver.Sequential, DefaultReads: driver.Stale,
	},
	"raftembed": {
		EphemeralKeys: store, SequentialKeys: store, Watches: store, CompareAndSet: store, Transactions: store, Locks: client,
		Sessions: client, StrongestReads: driver.Linearizable, DefaultReads: driver.Linearizable,
	},
	"redis": {
		EphemeralKeys: client, SequentialKeys: client, Watches: store, CompareAndSet: store, Transactions: store, Locks: client,
		Sessions: client, StrongestReads: driver.Sequential, DefaultReads: driver.Sequential,
	},
	"zookeeper": {
		EphemeralKeys: store, SequentialKeys: store, Watches: store, CompareAndSet: store, Transactions: store, Locks: client,
		Sessions: store, StrongestReads: driver.Sequential, DefaultReads: driver.Sequential,
	},
}

// Features returns the features that a run's driver declared, or else those that are known about a
// bundled driver. An imported result had no driver, and may come from a very different version.
func Features(r *record.Run, declared driver.Features) driver.Features {
	if storename.Driver(r.Store) == "nats" && declared.Transactions == store {
		declared.Transactions = client // release 0.10.0 took the batches of a stream for a feature of buckets
	}
	known := undeclared[storename.Driver(r.Store)]
	switch {
	case r.Origin != nil:
		return declared
	case declared == (driver.Features{}):
		return known
	}
	declared.Sessions = cmp.Or(declared.Sessions, known.Sessions) // no driver declared it up to release 0.13.0
	return declared
}
