package driver

import (
	"context"
	"errors"
)

// A SpaceReporter is a store that can report its storage usage and its limit, such as a quota
// at which it rejects writes or evicts data. On an external cluster benchctl polls it during a
// run, and stops the run before the limit is reached. Without this interface, or while the
// limit is unknown, a run may write only a few megabytes.
type SpaceReporter interface {
	// Space returns the usage of the node that is closest to its limit. It is called
	// concurrently with the sessions' operations, and must be cheap. It returns an error if
	// the usage cannot be read or parsed.
	Space(ctx context.Context) (Space, error)
}

// Space is how much of its storage a store uses.
type Space struct {
	Used int64 `json:"used"` // bytes
	// Limit is in bytes. If it is 0, the limit is unknown, unless Unlimited is set.
	Limit int64 `json:"limit,omitempty"`
	// Unlimited means that the store is known to have no limit of its own, so that only its
	// machine limits it. Used may then be 0 if the store does not report it.
	Unlimited bool   `json:"unlimited,omitempty"`
	Setting   string `json:"setting,omitempty"` // the name of the limit, such as "quota-backend-bytes"
	// Estimated means that Used and Limit are the driver's cautious estimates, and not what the
	// servers enforce.
	Estimated bool `json:"estimated,omitempty"`
	// Unknown says why the limit could not be read.
	Unknown string `json:"unknown,omitempty"`
	// Reclaim tells an operator how to recover the space that stays in use after keys are
	// deleted. It is empty if deleting keys frees their space.
	Reclaim string `json:"reclaim,omitempty"`
	// Recover tells an operator what else to do after the store has run out of space, such as
	// clearing an alarm.
	Recover string `json:"recover,omitempty"`
}

// A WriteCoster is a store that knows how much space its servers need for a write. benchctl
// counts writes at this cost until [SpaceReporter.Space] reflects them.
type WriteCoster interface {
	WriteCost() WriteCost
}

// WriteCost is an upper estimate of what a server holds for one write, in the unit of
// [Space.Used].
type WriteCost struct {
	Copies   float64 `json:"copies"`   // bytes for each byte of the key and the value; at least 1
	Overhead int64   `json:"overhead"` // further bytes for each key that is written
	// History means that overwritten and deleted values keep their space.
	History bool `json:"history,omitempty"`
	// Tombstones means that a delete frees the value, but leaves a marker with the key.
	Tombstones bool `json:"tombstones,omitempty"`
	// A server also holds RecentCopies more copies of its last Recent writes, for example in a
	// cache of its log. [Space.Used] does not include them. A transaction counts as one write
	// here, and so does a rejected write.
	Recent       int     `json:"recent,omitempty"`
	RecentCopies float64 `json:"recent_copies,omitempty"`
	// LeasePerSecond is the space that the renewals of one session's lease take in each second, and keep.
	LeasePerSecond float64 `json:"lease_per_second,omitempty"`
}

// WriteCostOf returns the write cost of a store, or a cautious default if it declares none.
func WriteCostOf(s Store) WriteCost {
	if coster, ok := s.(WriteCoster); ok {
		return coster.WriteCost()
	}
	return WriteCost{Copies: 1, Overhead: 256, History: true}
}

// ErrNoSpace marks the error of an operation that the store rejected because it is out of
// space. Wrap it in addition to the error's class, as in
// Classed(Other, fmt.Errorf("%w: %w", ErrNoSpace, err)). On an external cluster, the first such
// error stops the run.
var ErrNoSpace = errors.New("out of space")
