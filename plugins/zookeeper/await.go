package zookeeper

import (
	"context"
	"errors"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/benchctl/benchctl/core/driver"
)

// AwaitPresent waits until a key exists, using an exists watch.
func (s *session) AwaitPresent(ctx context.Context, key []byte) error {
	return s.await(ctx, string(key), zk.EventNodeCreated, func(znode string) (bool, <-chan zk.Event, error) {
		exists, _, changed, err := s.zk().ExistsW(znode)
		return exists, changed, err
	})
}

// AwaitAbsent waits until a key is deleted. It uses a data watch, which the server sets
// only on an existing znode. An exists watch on a missing znode would never be removed.
func (s *session) AwaitAbsent(ctx context.Context, key []byte) error {
	var created int64 // Czxid of the znode that was last seen
	return s.await(ctx, string(key), zk.EventNodeDeleted, func(znode string) (bool, <-chan zk.Event, error) {
		_, stat, changed, err := s.zk().GetW(znode)
		switch {
		case errors.Is(err, zk.ErrNoNode):
			return true, nil, nil
		case err != nil:
			return false, nil, err
		}
		again := created != 0 && created != stat.Czxid // deleted and created again
		created = stat.Czxid
		return again, changed, nil
	})
}

// await waits for a znode to reach the awaited state. It calls the function `check`, which
// reads the znode and sets a watch, and returns once the read or the watch shows that
// state. It calls `check` again if the watch fires for another event or is lost with its
// session. The client library restores watches after a failover.
func (s *session) await(ctx context.Context, znode string, awaited zk.EventType, check func(string) (bool, <-chan zk.Event, error)) error {
	for {
		seen, changed, err := s.checkOnce(ctx, znode, check)
		var again <-chan time.Time
		switch class := driver.Classify(err); {
		case err != nil && ctx.Err() != nil:
			return ctx.Err()
		case class == driver.Unavailable, class == driver.Timeout:
			again = time.After(pollInterval)
		case err != nil:
			return err
		case seen:
			return nil
		}
		select {
		case e := <-changed:
			if e.Type == awaited {
				return nil
			}
		case <-again:
		case <-s.done:
			return driver.ErrUnavailable
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// checkOnce calls the function `check` with the session's read consistency.
func (s *session) checkOnce(
	ctx context.Context,
	znode string,
	check func(string) (bool, <-chan zk.Event, error),
) (seen bool, changed <-chan zk.Event, err error) {
	if err := s.begin(ctx); err != nil {
		return false, nil, err
	}
	if err = s.sync(znode); err == nil {
		seen, changed, err = check(znode)
	}
	return seen, changed, s.end(err)
}
