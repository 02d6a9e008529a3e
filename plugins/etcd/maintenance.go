package etcd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// adminClient returns a client for maintenance operations. It connects to the given
// endpoints, or to those of the setup if none are given.
func adminClient(ctx context.Context, setup driver.Setup, endpoints ...string) (*clientv3.Client, error) {
	if len(endpoints) > 0 {
		setup.Endpoints = endpoints
	}
	s, err := newStore(setup)
	if err != nil {
		return nil, err
	}
	client, err := s.connect(ctx, 0)
	return client, simplify(err)
}

// MoveLeader transfers leadership to the member that follows the leader in the member
// list. Only the leader accepts this request, so every endpoint is tried.
func (etcd) MoveLeader(ctx context.Context, setup driver.Setup) error {
	for _, endpoint := range setup.Endpoints {
		moved, err := moveLeader(ctx, setup, endpoint)
		if moved || err != nil {
			return err
		}
	}
	return errors.New("no endpoint reports that it is the leader")
}

// moveLeader transfers leadership if the server at endpoint is the leader, and reports
// whether it was.
func moveLeader(ctx context.Context, setup driver.Setup, endpoint string) (moved bool, err error) {
	client, err := adminClient(ctx, setup, endpoint)
	if err != nil {
		return false, nil // the server may be down, in which case it is not the leader
	}
	defer client.Close()
	status, err := client.Status(ctx, client.Endpoints()[0])
	if err != nil || status.Leader != status.Header.MemberId {
		return false, nil
	}
	list, err := client.MemberList(ctx)
	if err != nil {
		return false, simplify(err)
	}
	for i, m := range list.Members {
		if m.ID == status.Leader && len(list.Members) > 1 {
			_, err := client.MoveLeader(ctx, list.Members[(i+1)%len(list.Members)].ID)
			return true, simplify(err)
		}
	}
	return false, errors.New("there is no other member to transfer leadership to")
}

// Compact discards all revisions but the latest, and returns once the compaction has been
// applied to the database.
func (etcd) Compact(ctx context.Context, setup driver.Setup) error {
	client, err := adminClient(ctx, setup)
	if err != nil {
		return err
	}
	defer client.Close()
	now, err := client.Get(ctx, setup.Root()+"/", clientv3.WithCountOnly())
	if err != nil {
		return simplify(err)
	}
	_, err = client.Compact(ctx, now.Header.Revision, clientv3.WithCompactPhysical())
	return simplify(err)
}

// Defragment rewrites a server's database. The server handles no requests meanwhile.
func (etcd) Defragment(ctx context.Context, setup driver.Setup, endpoint string) error {
	client, err := adminClient(ctx, setup, endpoint)
	if err != nil {
		return err
	}
	defer client.Close()
	_, err = client.Defragment(ctx, client.Endpoints()[0])
	return simplify(err)
}

// Snapshot streams a snapshot from a server and discards it.
func (etcd) Snapshot(ctx context.Context, setup driver.Setup, endpoint string) error {
	client, err := adminClient(ctx, setup, endpoint)
	if err != nil {
		return err
	}
	defer client.Close()
	data, err := client.Snapshot(ctx)
	if err != nil {
		return simplify(err)
	}
	defer data.Close()
	_, err = io.Copy(io.Discard, data)
	return simplify(err)
}

// ReplaceMember removes the member at endpoint and adds a new, unstarted member with the
// same peer URLs. The node must then be restarted with --initial-cluster-state=existing.
func (etcd) ReplaceMember(ctx context.Context, setup driver.Setup, endpoint string) error {
	others := slices.DeleteFunc(slices.Clone(setup.Endpoints), func(other string) bool { return other == endpoint })
	if len(others) == 0 {
		return errors.New("the cluster has no other member")
	}
	client, err := adminClient(ctx, setup, others...)
	if err != nil {
		return err
	}
	defer client.Close()
	lost, err := memberAt(ctx, client, endpoint)
	if err != nil {
		return err
	}
	if err := retryUnavailable(ctx, rpctypes.ErrMemberNotFound, func(ctx context.Context) error {
		_, err := client.MemberRemove(ctx, lost.ID)
		return err
	}); err != nil {
		return fmt.Errorf("remove the lost member: %w", err)
	}
	if err := retryUnavailable(ctx, rpctypes.ErrPeerURLExist, func(ctx context.Context) error {
		_, err := client.MemberAdd(ctx, lost.PeerURLs)
		return err
	}); err != nil {
		return fmt.Errorf("add the replacement member: %w", err)
	}
	return nil
}

// memberAt returns the member whose client URL is endpoint.
func memberAt(ctx context.Context, client *clientv3.Client, endpoint string) (*pb.Member, error) {
	var list *clientv3.MemberListResponse
	if err := retryUnavailable(ctx, nil, func(ctx context.Context) (err error) {
		list, err = client.MemberList(ctx)
		return err
	}); err != nil {
		return nil, fmt.Errorf("list members: %w", err)
	}
	for _, m := range list.Members {
		if slices.Contains(m.ClientURLs, "http://"+endpoint) || slices.Contains(m.ClientURLs, "https://"+endpoint) {
			return m, nil
		}
	}
	return nil, fmt.Errorf("no member advertises the client address %s", endpoint)
}

// membershipAttempt is the timeout of one membership request. Raft drops a change silently
// if the leader is lost or has not applied the previous change, and the server sets no
// timeout of its own.
const membershipAttempt = 5 * time.Second

// retryUnavailable retries a request while the cluster is unavailable. etcd rejects
// membership changes until it has a leader and the members have been connected for a few
// seconds. A request that timed out may have been applied, so the error passed as
// `already` counts as success.
func retryUnavailable(ctx context.Context, already error, ask func(context.Context) error) error {
	for {
		attempt, cancel := context.WithTimeout(ctx, membershipAttempt)
		err := ask(attempt)
		cancel()
		code := status.Code(err)
		if known, ok := errors.AsType[rpctypes.EtcdError](rpctypes.Error(err)); ok {
			code = known.Code()
		}
		switch {
		case err == nil, already != nil && errors.Is(rpctypes.Error(err), already):
			return nil
		case code != codes.Unavailable && code != codes.DeadlineExceeded && !errors.Is(err, context.DeadlineExceeded):
			return simplify(err)
		}
		if !contexts.Sleep(ctx, retryPause) {
			return simplify(err)
		}
	}
}
