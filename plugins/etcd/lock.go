package etcd

import (
	"context"
	"errors"
	"fmt"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// The methods in this file send the same requests as Mutex and Election in clientv3's
// concurrency package. Those types are not used, because they would retry reads and need a
// lease of their own. Each contender writes one key, named after the contender's lease.
// The keys' create revisions order the queue and serve as fencing tokens.

// watchResyncPeriod is how often etcd serves the watches that start at a past revision, as that of every waiter does.
const watchResyncPeriod = 100 * time.Millisecond

var errLeaseExpired = driver.Classed(driver.Unavailable, errors.New("the lease expired while the session waited for the lock"))

// Lock corresponds to Mutex.Lock.
func (s *session) Lock(ctx context.Context, prefix []byte) (int64, error) {
	owner := byCreation(prefix, pb.RangeRequest_ASCEND)
	key, revision, resp, err := s.enqueue(ctx, prefix, &pb.RequestOp{Request: &pb.RequestOp_RequestRange{RequestRange: owner}})
	if err != nil {
		return 0, err
	}
	if first := resp.Responses[1].GetResponseRange().Kvs; len(first) == 0 || first[0].CreateRevision == revision {
		return revision, nil
	}
	if err := s.awaitTurn(ctx, prefix, revision); err != nil {
		return 0, err
	}
	own, err := s.kv.Range(s.begin(ctx), &pb.RangeRequest{Key: key})
	if err := s.end(err); err != nil {
		return 0, err
	}
	if len(own.Kvs) == 0 {
		return 0, errLeaseExpired
	}
	return revision, nil
}

// Unlock corresponds to Mutex.Unlock.
func (s *session) Unlock(ctx context.Context, prefix []byte) error {
	key := s.contender(prefix, s.lease.current())
	err := s.Delete(ctx, key)
	s.dequeued(ctx, prefix, key, err)
	return err
}

// Campaign corresponds to Election.Campaign.
func (s *session) Campaign(ctx context.Context, prefix []byte) (revision int64, err error) {
	if _, s.campaign, _, err = s.enqueue(ctx, prefix); err != nil {
		return 0, err
	}
	return s.campaign, s.awaitTurn(ctx, prefix, s.campaign)
}

// Resign corresponds to Election.Resign.
func (s *session) Resign(ctx context.Context, prefix []byte) error {
	if s.campaign == 0 { // the campaign's write returned an error, but may have taken effect
		return s.Unlock(ctx, prefix)
	}
	key := s.contender(prefix, s.lease.current())
	resp, err := s.commit(ctx, &pb.TxnRequest{
		Compare: createdAt(key, s.campaign),
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: &pb.DeleteRangeRequest{Key: key}}}},
	})
	s.dequeued(ctx, prefix, key, err)
	if err == nil && !resp.Succeeded {
		return driver.ErrNotFound
	}
	return err
}

// enqueue creates the session's key, unless a failed attempt already created it, and
// returns its create revision. The transaction also executes the given requests.
func (s *session) enqueue(ctx context.Context, prefix []byte, also ...*pb.RequestOp) (key []byte, revision int64, resp *pb.TxnResponse, err error) {
	id, err := s.lease.acquire(ctx, s)
	if err != nil {
		return nil, 0, nil, err
	}
	key = s.contender(prefix, id)
	put := &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: key, Lease: int64(id)}}}
	get := &pb.RequestOp{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: key}}}
	resp, err = s.commit(ctx, &pb.TxnRequest{
		Compare: createdAt(key, 0),
		Success: append([]*pb.RequestOp{put}, also...),
		Failure: append([]*pb.RequestOp{get}, also...),
	})
	switch {
	case err != nil:
		s.doubt(ctx, prefix, err)
		return nil, 0, nil, err
	case resp.Succeeded:
		return key, resp.Header.Revision, resp, nil
	}
	return key, resp.Responses[0].GetResponseRange().Kvs[0].CreateRevision, resp, nil
}

// awaitTurn blocks until no key below prefix has a create revision lower than the given
// revision.
func (s *session) awaitTurn(ctx context.Context, prefix []byte, revision int64) error {
	predecessor := byCreation(prefix, pb.RangeRequest_DESCEND)
	predecessor.MaxCreateRevision = revision - 1
	for {
		resp, err := s.kv.Range(s.begin(ctx), predecessor)
		if err := s.end(err); err != nil || len(resp.Kvs) == 0 {
			return err
		}
		if err := s.awaitDelete(ctx, resp.Kvs[0].Key, resp.Header.Revision); err != nil {
			return err
		}
	}
}

// awaitDelete waits for the deletion of a key that existed at the given revision. It also
// returns if the server ends the watch because that revision was compacted.
func (s *session) awaitDelete(ctx context.Context, key []byte, revision int64) error {
	watching, cancel := contexts.Within(ctx, s.lifetime)
	defer cancel()
	responses, err := s.openWatch(watching, cancel, string(key), clientv3.WithRev(revision))
	if err != nil {
		return err
	}
	for response := range responses {
		for _, event := range response.Events {
			if event.Type == mvccpb.DELETE {
				return nil
			}
		}
	}
	return ctx.Err()
}

// contender returns the key that represents the session in the queue below a prefix.
func (s *session) contender(prefix []byte, lease clientv3.LeaseID) []byte {
	key := fmt.Appendf(nil, "%s%x", prefix, lease)
	if n := s.queues[string(prefix)].retired; n > 0 {
		key = fmt.Appendf(key, "-%d", n)
	}
	return key
}

// queueState records a session's unanswered writes to one queue. A node that was paused or cut off may execute
// such a write after later ones. A late put would block the queue, and a late delete would take the lock from its
// holder. The session therefore retires the key, and uses another from then on.
type queueState struct {
	inDoubt bool // a write of the current key got no answer
	retired int  // the number of earlier keys
}

// doubt notes a failed write to a queue, if it may still take effect.
func (s *session) doubt(ctx context.Context, prefix []byte, err error) {
	if class := driver.Classify(err); class != driver.Timeout && class != driver.Unavailable && ctx.Err() == nil {
		return
	}
	if s.queues == nil {
		s.queues = map[string]queueState{}
	}
	s.queues[string(prefix)] = queueState{inDoubt: true, retired: s.queues[string(prefix)].retired}
}

// dequeued records `err`, the outcome of deleting the session's key. If the key is gone but an earlier write
// of it may still take effect, dequeued retires the key.
func (s *session) dequeued(ctx context.Context, prefix, key []byte, err error) {
	if err != nil && !errors.Is(err, driver.ErrNotFound) {
		s.doubt(ctx, prefix, err)
		return
	}
	state := s.queues[string(prefix)]
	if !state.inDoubt {
		return
	}
	s.queues[string(prefix)] = queueState{retired: state.retired + 1}
	s.monitoring.Go(func() { s.keepAbsent(key) })
}

// keepAbsent deletes a retired key whenever it appears, until the session ends.
func (s *session) keepAbsent(key []byte) {
	handle := newHandle(s.store, s.connection)
	handle.lifetime = s.lifetime
	defer handle.guard.Release()
	for handle.AwaitPresent(s.lifetime, key) == nil {
		_ = handle.Delete(s.lifetime, key) // after a failure, the key is still present
		time.Sleep(retryPause)
	}
}

// byCreation returns a request for the oldest or the newest key below prefix.
func byCreation(prefix []byte, order pb.RangeRequest_SortOrder) *pb.RangeRequest {
	return &pb.RangeRequest{
		Key: prefix, RangeEnd: []byte(clientv3.GetPrefixRangeEnd(string(prefix))),
		SortTarget: pb.RangeRequest_CREATE, SortOrder: order, Limit: 1,
	}
}

// createdAt returns the condition that a key has the given create revision. Revision 0
// means that the key is absent.
func createdAt(key []byte, revision int64) []*pb.Compare {
	return []*pb.Compare{{
		Key: key, Target: pb.Compare_CREATE, Result: pb.Compare_EQUAL,
		TargetUnion: &pb.Compare_CreateRevision{CreateRevision: revision},
	}}
}
