package conformance

import (
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

func createLeased(t *trial) (string, string) {
	const ttl = 2 * time.Second
	s := t.session()
	observer := t.session()
	brief := t.key("brief")
	lasting := t.key("lasting")
	began := time.Now()
	_, err := s.CreateLeased(t.ctx, brief, nil, ttl)
	t.must("leased create", err)
	version, err := s.CreateLeased(t.ctx, lasting, []byte("1"), caseWithin)
	t.must("leased create", err)
	_, err = s.CreateLeased(t.ctx, lasting, nil, caseWithin)
	t.want("leased create of a present key", err, driver.ErrExists)
	t.must("close", s.Close())
	t.reads(observer, lasting, "1", "the end of its session") // the observer has now seen the earlier key too
	t.gone(observer, brief, ttl+vanishWithin, fmt.Sprintf("it was created with a lifetime of %v", ttl))
	if lived := time.Since(began); lived < ttl {
		t.failAt(string(brief), "a key with a lifetime of %v was gone after %v", ttl, lived)
	}
	t.reads(observer, lasting, "1", "the end of its session and of a shorter lease,")
	_, err = observer.DeleteVersion(t.ctx, lasting, version)
	t.must("conditional delete with the version from the leased create", err)
	return "outlives its session, then expires", ""
}

func updateLeased(t *trial) (string, string) {
	// The first lifetime must outlast the update, even on a busy machine.
	const first, renewed = 5 * time.Second, 8 * time.Second
	s := t.session()
	key := t.key("renewed")
	old, err := s.CreateLeased(t.ctx, key, []byte("1"), first)
	t.must("leased create", err)
	began := time.Now()
	version, err := s.UpdateLeased(t.ctx, key, []byte("2"), old, renewed)
	if errors.Is(err, errors.ErrUnsupported) {
		panic(notOffered("the sessions do not implement driver.LeasedUpdater"))
	}
	t.must("leased update", err)
	// A rejected update must change neither the value nor the lifetime.
	current, err := s.UpdateLeased(t.ctx, key, []byte("3"), old, caseWithin)
	t.want("leased update with an old version", err, driver.ErrConflict)
	if current != version {
		t.failAt(string(key), "a leased update with an old version returned the version %d, want the current version %d", current, version)
	}
	t.reads(s, key, "2", "a leased update and a rejected one,")
	t.gone(s, key, renewed+vanishWithin, fmt.Sprintf("it was updated with a lifetime of %v", renewed))
	if lived := time.Since(began); lived < renewed {
		t.failAt(string(key), "a key that was updated with a lifetime of %v was gone after %v", renewed, lived)
	}
	_, err = s.UpdateLeased(t.ctx, key, nil, version, renewed)
	t.want("leased update of an expired key", err, driver.ErrNotFound)
	return "an update renews the lifetime", ""
}
