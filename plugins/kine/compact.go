package kine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/kuberequest"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

const (
	compactionDirectory = "/~compaction"

	// retainedRevisions is the default of kine's --compact-min-retain.
	retainedRevisions = 1000
)

var errCompactionIgnored = errors.New("kine acknowledged the compaction but ignored it")

// compactKey returns the key that a run's sessions use to decide which of them compacts.
// It cannot collide with workload keys, because they contain no tilde.
func (s *store) compactKey(prefix []byte) []byte {
	return []byte(s.setup.Root() + compactionDirectory + strings.TrimPrefix(string(prefix), s.setup.Root()) + "tick")
}

// CompactHistory compacts as kube-apiserver does. kine also acknowledges a compaction that
// it ignores, so the compaction counts only if it makes a revision unreadable.
func (s *session) CompactHistory(ctx context.Context, prefix []byte) (bool, error) {
	key := s.store.compactKey(prefix)
	target, current, err := s.tick(ctx, key)
	if target == 0 || err != nil {
		return false, err
	}
	oldest, err := s.oldestRevision(ctx, key, target)
	if oldest == target || err != nil {
		return false, err
	}
	if accepted, err := s.CompactTo(ctx, target); !accepted {
		return false, err
	}
	switch compacted, err := s.isCompacted(ctx, key, oldest); {
	case compacted || err != nil:
		return compacted, err
	case current-oldest <= retainedRevisions:
		return false, nil
	}
	return false, fmt.Errorf("%w: revision %d of %d is still readable; "+
		"kine needs version 0.13.17 or later, --compact-interval=0, and a --compact-min-retain below that difference",
		errCompactionIgnored, oldest, current)
}

// tick elects the session that compacts, and returns its target revision or 0. kine accepts
// the compaction transaction only for kube-apiserver's own key, which a run must not write
// on an external server. On such a server the sessions instead race to update a key that
// belongs to the run, and the winner compacts up to that key's previous revision.
func (s *session) tick(ctx context.Context, key []byte) (target, current int64, err error) {
	if !s.store.setup.External {
		return s.Tick(ctx, []byte(kuberequest.CompactKey))
	}
	previous := s.lastTick
	s.lastTick, err = s.Update(ctx, key, nil, previous)
	switch {
	case err == nil:
		return previous, s.lastTick, nil
	case errors.Is(err, driver.ErrNotFound):
		s.lastTick, err = s.CreateVersioned(ctx, key, nil)
	}
	if errors.Is(err, driver.ErrConflict) || errors.Is(err, driver.ErrExists) {
		err = nil
	}
	return 0, s.lastTick, err
}

// oldestRevision returns the oldest readable revision, or `limit` if that is lower. kine's
// API does not report it, so this is a binary search.
func (s *session) oldestRevision(ctx context.Context, key []byte, limit int64) (int64, error) {
	low, high := int64(1), limit
	for low < high {
		middle := low + (high-low)/2
		switch compacted, err := s.isCompacted(ctx, key, middle); {
		case err != nil:
			return 0, err
		case compacted:
			low = middle + 1
		default:
			high = middle
		}
	}
	return low, nil
}

// isCompacted reads a key, which need not exist, at a revision.
func (s *session) isCompacted(ctx context.Context, key []byte, revision int64) (bool, error) {
	_, err := s.kv.Range(s.guard.Begin(ctx), &pb.RangeRequest{Key: key, Revision: revision})
	if errors.Is(rpctypes.Error(err), rpctypes.ErrCompacted) {
		return true, s.end(nil)
	}
	if err := s.end(err); err != nil {
		return false, fmt.Errorf("read revision %d to verify the compaction: %w", revision, err)
	}
	return false, nil
}

// compactionFlags turns kine's own compaction off, unless the user has set its interval.
// While it is on, which is the default up to 0.16.0, kine ignores requested compactions.
// Versions before 0.13.17 cannot turn it off: they lack the flag, or crash if it is 0.
func compactionFlags(ctx context.Context, setup driver.Setup, binary, version string) ([]string, error) {
	if setup.Env["KINE_COMPACT_INTERVAL"] != "" {
		return nil, nil
	}
	const flag = "--compact-interval"
	var major, minor, patch int
	_, err := fmt.Sscanf(version, "%d.%d.%d", &major, &minor, &patch)
	supported := slices.Compare([]int{major, minor, patch}, []int{0, 13, 17}) >= 0
	if err != nil { // a build without a version number
		help, err := serverbinary.Output(ctx, binary, "--help")
		if err != nil {
			return nil, err
		}
		supported = strings.Contains(help, flag)
	}
	if !supported {
		return nil, nil
	}
	return []string{flag + "=0s"}, nil
}
