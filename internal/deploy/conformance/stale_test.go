package conformance_test

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// late is the fake driver with delayed reads and no sync. Sequential reads are monotonic
// and include the session's own writes. Stale reads may move backwards in time.
type late struct {
	*whole
	reads driver.Consistency
}

// latest is the maximum staleness of a read.
const latest = 200 * time.Millisecond

func lateDriver(broken fault, reads driver.Consistency) driver.Driver {
	return &late{wholeDriver(broken).(*whole), reads}
}

func (l *late) Info() driver.Info {
	info := l.whole.Info()
	info.Session = (*lateSession)(nil)
	return info
}

func (l *late) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	setup.Reads = l.reads
	return l.whole.Guarantees(ctx, setup)
}

func (l *late) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	store, err := l.whole.Open(ctx, setup)
	return &lateStore{store, l.reads}, err
}

type lateStore struct {
	driver.Store
	reads driver.Consistency
}

func (s *lateStore) Session(ctx context.Context, number int) (driver.Session, error) {
	session, err := s.Store.Session(ctx, number)
	return &lateSession{wholeSession: session.(*wholeSession), reads: s.reads}, err
}

type lateSession struct {
	*wholeSession
	reads driver.Consistency
	seen  time.Time // time of the state that was last read
}

// Sync shadows the embedded Sync method with a different signature, so that lateSession
// does not implement driver.Syncer.
func (s *lateSession) Sync() {}

func (s *lateSession) Get(ctx context.Context, key []byte) ([]byte, error) {
	value, _, err := s.GetVersion(ctx, key)
	return value, err
}

func (s *lateSession) GetVersion(ctx context.Context, key []byte) ([]byte, int64, error) {
	if ctx.Err() != nil {
		return nil, 0, ctx.Err()
	}
	past := s.past()
	for _, c := range slices.Backward(past) {
		if c.key == string(key) && !c.deleted {
			return c.value, c.version, nil
		} else if c.key == string(key) {
			break
		}
	}
	return nil, 0, driver.ErrNotFound
}

func (s *lateSession) List(_ context.Context, prefix []byte) ([]string, error) {
	var keys []string
	for _, c := range s.past() {
		keys = slices.DeleteFunc(keys, func(key string) bool { return key == c.key })
		if strings.HasPrefix(c.key, string(prefix)) && !c.deleted {
			keys = append(keys, c.key)
		}
	}
	slices.Sort(keys)
	return keys, nil
}

// past returns the changes that are visible to the next read.
func (s *lateSession) past() []change {
	state := s.store.state
	state.mu.Lock()
	defer state.mu.Unlock()
	at := time.Now().Add(-rand.N(latest))
	if s.reads == driver.Sequential {
		at = slices.MaxFunc([]time.Time{at, s.seen, s.acted}, time.Time.Compare)
		s.seen = at
	}
	// Include changes made at exactly that time, because two clock readings can be equal.
	until, _ := slices.BinarySearchFunc(state.past, at.Add(1), func(c change, at time.Time) int { return c.at.Compare(at) })
	return state.past[:until:until]
}
