package driver

import (
	"cmp"
	"context"
)

// DefaultKeyPrefix is the directory of all keys unless the user chooses another.
const DefaultKeyPrefix = "/benchctl"

// Root returns the prefix of the keys of all runs, without a trailing slash. On an
// external cluster a driver must read and write only below this prefix, even for probes
// and its own bookkeeping. It must not need any permission outside the prefix.
func (s Setup) Root() string { return cmp.Or(s.KeyPrefix, DefaultKeyPrefix) }

// A SpaceReporter is a store with a storage limit, such as a quota, at which it rejects
// writes or evicts data. On an external cluster benchctl polls it during a run, and stops
// the run before the limit is reached.
type SpaceReporter interface {
	// Space returns the usage of the node that is closest to its limit. It is called
	// concurrently with the sessions' operations, and must be cheap.
	Space(ctx context.Context) (Space, error)
}

// Space is how much of its storage a store uses.
type Space struct {
	Used    int64  // bytes
	Limit   int64  // bytes; 0 if there is no limit or it is unknown
	Setting string // the name of the limit, such as "quota-backend-bytes"
	// Reclaim tells an operator how to recover the space that stays in use after keys are
	// deleted. It is empty if deleting keys frees their space.
	Reclaim string
}
