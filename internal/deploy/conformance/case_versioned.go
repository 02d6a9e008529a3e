package conformance

import (
	"fmt"
	"sync/atomic"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

const provenVersioned = "a conflict returns the current version"

func versionedWrite(t *trial) (string, string) {
	s := t.session()
	other := t.session()
	key := t.key("a")
	first, err := s.CreateVersioned(t.ctx, key, []byte("1"))
	t.must("versioned create", err)
	_, err = other.CreateVersioned(t.ctx, key, nil)
	t.want("versioned create of a present key", err, driver.ErrExists)
	second, err := other.Update(t.ctx, key, []byte("2"), first)
	t.must("update with the version from the create", err)
	if first <= 0 || second <= 0 || first == second {
		t.failf("a create and an update returned the versions %d and %d, which must be positive and differ", first, second)
	}
	writes := []struct {
		name string
		do   func(version int64) (int64, error)
	}{
		{"update", func(version int64) (int64, error) { return s.Update(t.ctx, key, []byte("stale"), version) }},
		{"conditional delete", func(version int64) (int64, error) { return s.DeleteVersion(t.ctx, key, version) }},
	}
	t.current(s)
	for _, write := range writes {
		for _, version := range []int64{first, 0} {
			what := fmt.Sprintf("%s with version %d of a key with version %d", write.name, version, second)
			current, err := write.do(version)
			t.want(what, err, driver.ErrConflict)
			if current != second {
				t.failf("%s returned %d as the current version", what, current)
			}
		}
	}
	t.current(other)
	t.reads(other, key, "2", "versioned writes that failed")
	t.must("set", other.Set(t.ctx, key, []byte("3")))
	third, err := s.DeleteVersion(t.ctx, key, second)
	t.want("conditional delete after a set", err, driver.ErrConflict)
	_, err = s.DeleteVersion(t.ctx, key, third)
	t.must("conditional delete with the version from the conflict", err)
	for _, write := range writes {
		for _, version := range []int64{third, 0} {
			_, err := write.do(version)
			t.want(fmt.Sprintf("%s of an absent key with version %d", write.name, version), err, driver.ErrNotFound)
		}
	}
	t.wantAbsent(other, key, "a conditional delete")
	return provenVersioned, ""
}

func versionedWriteContended(t *trial) (string, string) {
	const writers, rounds = 4, 5
	all := t.sessions(writers)
	key := t.key("a")
	version, err := all[0].CreateVersioned(t.ctx, key, nil)
	t.must("versioned create", err)
	for range rounds {
		var winners, next atomic.Int64
		t.together(all, func(_ int, s *client.Session) {
			current, err := s.Update(t.ctx, key, nil, version)
			if err != nil {
				t.want("one of several concurrent updates", err, driver.ErrConflict)
				return
			}
			winners.Add(1)
			next.Store(current)
		})
		if winners.Load() != 1 {
			t.failf("%d of %d concurrent updates with the same version succeeded, want 1", winners.Load(), writers)
		}
		version = next.Load()
	}
	return provenVersioned, fmt.Sprintf("%d rounds of %d concurrent updates had one winner each", rounds, writers)
}
