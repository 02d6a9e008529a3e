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
)

// operator connects to one server, or to any, for what operators do.
func operator(ctx context.Context, setup driver.Setup, endpoints ...string) (*clientv3.Client, error) {
	if len(endpoints) > 0 {
		setup.Endpoints = endpoints
	}
	s, err := newStore(setup)
	if err != nil {
		return nil, err
	}
	client, err := s.connect(ctx, 0)
	return client, said(err)
}

// said is what the error of a request says, and nil if there is none.
func said(err error) error {
	if err == nil {
		return nil
	}
	return plain(err)
}

// MoveLeader has the member lead that stands behind the leader in the list of members.
// Only the leader can be asked to.
func (etcd) MoveLeader(ctx context.Context, setup driver.Setup) error {
	for _, endpoint := range setup.Endpoints {
		moved, err := moveLeader(ctx, setup, endpoint)
		if moved || err != nil {
			return err
		}
	}
	return errors.New("no server says that it leads")
}

// moveLeader reports whether the server at an endpoint has led until now.
func moveLeader(ctx context.Context, setup driver.Setup, endpoint string) (moved bool, err error) {
	client, err := operator(ctx, setup, endpoint)
	if err != nil {
		return false, nil // it may be down; another leads then
	}
	defer client.Close()
	status, err := client.Status(ctx, client.Endpoints()[0])
	if err != nil || status.Leader != status.Header.MemberId {
		return false, nil
	}
	list, err := client.MemberList(ctx)
	if err != nil {
		return false, said(err)
	}
	for i, m := range list.Members {
		if m.ID == status.Leader && len(list.Members) > 1 {
			_, err := client.MoveLeader(ctx, list.Members[(i+1)%len(list.Members)].ID)
			return true, said(err)
		}
	}
	return false, errors.New("there is no other server that could lead")
}

// Compact takes away all revisions but the last, and returns when that has been written.
func (etcd) Compact(ctx context.Context, setup driver.Setup) error {
	client, err := operator(ctx, setup)
	if err != nil {
		return err
	}
	defer client.Close()
	now, err := client.Get(ctx, setup.Root()+"/", clientv3.WithCountOnly())
	if err != nil {
		return said(err)
	}
	_, err = client.Compact(ctx, now.Header.Revision, clientv3.WithCompactPhysical())
	return said(err)
}

// Defragment writes the database of a server anew, which answers nobody meanwhile.
func (etcd) Defragment(ctx context.Context, setup driver.Setup, endpoint string) error {
	client, err := operator(ctx, setup, endpoint)
	if err != nil {
		return err
	}
	defer client.Close()
	_, err = client.Defragment(ctx, client.Endpoints()[0])
	return said(err)
}

// Snapshot reads the database of a server.
func (etcd) Snapshot(ctx context.Context, setup driver.Setup, endpoint string) error {
	client, err := operator(ctx, setup, endpoint)
	if err != nil {
		return err
	}
	defer client.Close()
	data, err := client.Snapshot(ctx)
	if err != nil {
		return said(err)
	}
	defer data.Close()
	_, err = io.Copy(io.Discard, data)
	return said(err)
}

// ReplaceMember takes the server of an endpoint out of the cluster, and adds one without a
// name yet at the same place. Its new start says that the cluster exists.
func (etcd) ReplaceMember(ctx context.Context, setup driver.Setup, endpoint string) error {
	others := slices.DeleteFunc(slices.Clone(setup.Endpoints), func(other string) bool { return other == endpoint })
	if len(others) == 0 {
		return errors.New("there is no other server")
	}
	client, err := operator(ctx, setup, others...)
	if err != nil {
		return err
	}
	defer client.Close()
	lost, err := memberAt(ctx, client, endpoint)
	if err != nil {
		return err
	}
	if err := untilDone(ctx, rpctypes.ErrMemberNotFound, func() error {
		_, err := client.MemberRemove(ctx, lost.ID)
		return err
	}); err != nil {
		return fmt.Errorf("remove the member that was lost: %w", err)
	}
	if err := untilDone(ctx, rpctypes.ErrPeerURLExist, func() error {
		_, err := client.MemberAdd(ctx, lost.PeerURLs)
		return err
	}); err != nil {
		return fmt.Errorf("add a member in its place: %w", err)
	}
	return nil
}

// memberAt finds the member that clients reach at an endpoint.
func memberAt(ctx context.Context, client *clientv3.Client, endpoint string) (*pb.Member, error) {
	var list *clientv3.MemberListResponse
	if err := untilDone(ctx, nil, func() (err error) {
		list, err = client.MemberList(ctx)
		return err
	}); err != nil {
		return nil, fmt.Errorf("ask who is a member: %w", err)
	}
	for _, m := range list.Members {
		if slices.Contains(m.ClientURLs, "http://"+endpoint) {
			return m, nil
		}
	}
	return nil, fmt.Errorf("no member says that it serves at %s", endpoint)
}

// untilDone asks again while there is no leader, or the servers have not been connected with
// each other for some seconds: until then they let nobody change who is a member. One that was
// given no answer may have been obeyed, and is told so by an error.
func untilDone(ctx context.Context, already error, ask func() error) error {
	for {
		err := ask()
		code := status.Code(err)
		if known, ok := errors.AsType[rpctypes.EtcdError](rpctypes.Error(err)); ok {
			code = known.Code()
		}
		switch {
		case err == nil, already != nil && errors.Is(rpctypes.Error(err), already):
			return nil
		case code != codes.Unavailable && code != codes.DeadlineExceeded:
			return said(err)
		}
		select {
		case <-ctx.Done():
			return said(err)
		case <-time.After(lookAgain):
		}
	}
}
