package conformance

// suspects names the part of a driver that each function's cases test.
var suspects = map[Function]string{
	Create:         "Session.Create",
	Set:            "Session.Set",
	Delete:         "Session.Delete",
	List:           "Session.List",
	Ephemeral:      "EphemeralCreator.CreateEphemeral and Session.Close",
	Sequence:       "SequentialCreator.CreateSequential",
	Watch:          "Watcher.Watch",
	Get:            "Session.Get",
	Put:            "Putter.Put",
	CompareAndSet:  "CompareAndSetter.GetVersion and CompareAndSet",
	Transaction:    "Transactor.SetAll and Guarantees.LargestTransaction",
	Range:          "RangeReader.Range",
	VersionedWrite: "VersionedWriter.CreateVersioned, Update and DeleteVersion",
	Lease:          "LeasedCreator.CreateLeased",
	Multi:          "MultiWriter.Multi",
	Compaction:     "HistoryCompactor.CompactHistory",
	InFlight:       "Sharer.Share",
	NativeLock:     "Locker.Lock and Unlock",
	NativeElection: "Elector.Campaign and Resign",
}

const awaiter = "Awaiter.AwaitAbsent and AwaitPresent"

// caseSuspects overrides suspects for single cases.
var caseSuspects = map[string]string{
	"values":                    "Session.Create, Session.Get and Guarantees.LargestValue",
	"update-leased":             "LeasedUpdater.UpdateLeased",
	"ephemeral-sequence":        "EphemeralSequentialCreator.CreateEphemeralSequential",
	"ephemeral-sequence-shared": "EphemeralSequentialCreator.CreateEphemeralSequential",
	"abandon":                   "Abandoner.Abandon",
	"watch-burst":               "Watcher.Watch and Guarantees.WatchCoalesces",
	"await":                     awaiter,
	"await-many":                awaiter,
	"await-recreated":           awaiter,
	"await-cancelled":           awaiter,
	"await-long":                awaiter,
	"sync":                      "Syncer.Sync",
	"consistency":               "Session.Get and Guarantees.Reads",
	"isolation":                 "Store.Session, whose sessions must not share buffers",
	"cancellation":              "the Session's methods, which can use a driver.Guard",
	"close-twice":               "Session.Close and Store.Close",
	"reopen":                    "Driver.Open and Store.Close",
	"failover":                  "the Session's reconnection, as described at driver.ReconnectPause",
	"clean":                     "Cleaner.Clean, or else Session.List and Session.Delete",
	"guarantees":                "Driver.Guarantees",
	"counting":                  "Session.Create and Session.List",
}
