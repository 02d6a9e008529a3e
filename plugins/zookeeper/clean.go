package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/benchctl/benchctl/core/driver"
)

// cleanBatchSize limits the znodes deleted per request, because servers limit the request
// size.
const cleanBatchSize = 500

// cleanRequestTimeout is the minimum timeout of Clean's requests. ZooKeeper returns all
// children of a znode in one response, which can take longer than the operation timeout.
const cleanRequestTimeout = time.Minute

// deleteOverhead is the size of a delete in a multi request, without its path.
const deleteOverhead = 17

// Clean deletes the prefix's directory with its contents, and any parent directories that
// become empty.
func (s *store) Clean(ctx context.Context, prefix []byte) error {
	opened := newSession(s, 0)
	opened.guard = driver.NewGuard(max(s.setup.Timeout, cleanRequestTimeout), opened.abort)
	defer opened.Close()
	if err := opened.connect(ctx); err != nil {
		return err
	}
	dir := strings.TrimSuffix(string(prefix), "/")
	if err := opened.Sync(ctx); err != nil {
		return err
	}
	if err := opened.empty(ctx, dir); err != nil {
		return err
	}
	var evictErr error
	if s.setup.External {
		// Without its directory, the run has written nothing.
		if err := s.evict(ctx, dir); err != nil && !errors.Is(err, driver.ErrNotFound) {
			evictErr = fmt.Errorf("the keys were removed, but the servers' caches may still hold their values: %w", err)
		}
	}
	for _, dir := range []string{dir, s.setup.Root()} {
		for removed := true; removed && dir != "/"; dir = path.Dir(dir) {
			var err error
			if removed, err = opened.removeDirectory(ctx, dir); err != nil {
				return err
			}
		}
	}
	return evictErr
}

// empty deletes everything below a directory.
func (s *session) empty(ctx context.Context, dir string) error {
	for {
		children, err := s.children(ctx, dir)
		if err != nil || len(children) == 0 {
			return err
		}
		if s.deep(dir, children) {
			for _, child := range children {
				if err := s.empty(ctx, path.Join(dir, child)); err != nil {
					return err
				}
			}
		}
		longest := len(slices.MaxFunc(children, func(a, b string) int { return len(a) - len(b) }))
		fit := s.store.transactionLimit / (len(dir) + 1 + longest + deleteOverhead) // deletes that fit in one request
		for some := range slices.Chunk(children, max(1, min(cleanBatchSize, fit))) {
			var requests []any
			for _, child := range some {
				requests = append(requests, &zk.DeleteRequest{Path: path.Join(dir, child), Version: -1})
			}
			if err := s.multi(ctx, requests...); err == nil {
				driver.ReportProgress(ctx)
			} else if !errors.Is(err, driver.ErrNotFound) { // on ErrNotFound an ephemeral znode has expired, so list again
				return err
			}
		}
	}
}

// removeDirectory deletes a directory if the driver created it and it is empty.
func (s *session) removeDirectory(ctx context.Context, dir string) (removed bool, err error) {
	value, err := s.Get(ctx, []byte(dir))
	if errors.Is(err, driver.ErrNotFound) {
		return true, nil
	}
	if errors.Is(err, zk.ErrNoAuth) {
		return false, nil
	}
	if err != nil || string(value) != dirMark {
		return false, err
	}
	children, err := s.children(ctx, dir)
	if err != nil {
		return false, err
	}
	var requests []any
	if slices.Contains(children, dirSign) {
		requests = append(requests, &zk.DeleteRequest{Path: path.Join(dir, dirSign), Version: -1})
	}
	err = s.multi(ctx, append(requests, &zk.DeleteRequest{Path: dir, Version: -1})...)
	if errors.Is(err, driver.ErrConflict) || errors.Is(err, driver.ErrNotFound) { // another client is using the directory
		return false, nil
	}
	if errors.Is(err, zk.ErrNoAuth) && strings.HasPrefix(s.store.setup.Root()+"/", dir+"/") { // the directory's parent is outside the key prefix
		return false, nil
	}
	return err == nil, err
}

func (s *session) children(ctx context.Context, dir string) ([]string, error) {
	if err := s.begin(ctx); err != nil {
		return nil, err
	}
	children, _, err := s.zk().Children(dir)
	if errors.Is(err, zk.ErrNoNode) {
		err = nil
	}
	return children, s.end(err)
}

func (s *session) multi(ctx context.Context, requests ...any) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	_, err := s.zk().Multi(requests...)
	return s.end(err)
}
