package kuberequest

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"google.golang.org/grpc"
)

// recorder records each request and returns a successful response.
type recorder struct {
	pb.KVClient
	pb.LeaseClient
	sent []string
	ttls []int64
}

func (r *recorder) Range(_ context.Context, request *pb.RangeRequest, _ ...grpc.CallOption) (*pb.RangeResponse, error) {
	r.sent = append(r.sent, fmt.Sprint(request))
	return &pb.RangeResponse{Header: &pb.ResponseHeader{}}, nil
}

func (r *recorder) Txn(_ context.Context, request *pb.TxnRequest, _ ...grpc.CallOption) (*pb.TxnResponse, error) {
	r.sent = append(r.sent, fmt.Sprint(request))
	return &pb.TxnResponse{Header: &pb.ResponseHeader{}, Succeeded: true}, nil
}

func (r *recorder) LeaseGrant(_ context.Context, request *pb.LeaseGrantRequest, _ ...grpc.CallOption) (*pb.LeaseGrantResponse, error) {
	r.ttls = append(r.ttls, request.TTL)
	return &pb.LeaseGrantResponse{ID: int64(len(r.ttls))}, nil
}

func (r *recorder) requests(leases *Leases) *Requests {
	return New(Config{
		KV: r, Lease: r, Leases: leases,
		Begin: func(ctx context.Context) context.Context { return ctx }, End: func(err error) error { return err },
	})
}

func TestRequestsEqualThoseOfKubernetes(t *testing.T) {
	var got, want recorder
	ctx, key, value := t.Context(), []byte("/a/b"), []byte("v")
	ours := got.requests(new(Leases))
	theirs := kubernetes.Client{Client: &clientv3.Client{KV: clientv3.NewKVFromKVClient(&want, nil)}}

	ours.CreateLeased(ctx, key, value, time.Hour)
	theirs.OptimisticPut(ctx, "/a/b", value, 0, kubernetes.PutOptions{LeaseID: 1})
	ours.Update(ctx, key, value, 7)
	theirs.OptimisticPut(ctx, "/a/b", value, 7, kubernetes.PutOptions{GetOnFailure: true})
	ours.UpdateLeased(ctx, key, value, 7, time.Hour)
	theirs.OptimisticPut(ctx, "/a/b", value, 7, kubernetes.PutOptions{GetOnFailure: true, LeaseID: 1})
	ours.DeleteVersion(ctx, key, 8)
	theirs.OptimisticDelete(ctx, "/a/b", 8, kubernetes.DeleteOptions{GetOnFailure: true})
	ours.CreateVersioned(ctx, key, value)
	theirs.OptimisticPut(ctx, "/a/b", value, 0, kubernetes.PutOptions{})
	ours.Current(ctx, key)
	theirs.Get(ctx, "/a/b", kubernetes.GetOptions{})
	ours.Range(ctx, []byte("/a/"), 0, 500, nil)
	theirs.List(ctx, "/a/", kubernetes.ListOptions{Limit: 500})

	if len(got.sent) != 7 || !slices.Equal(got.sent, want.sent) {
		t.Errorf("sent\n%q, want\n%q", got.sent, want.sent)
	}
}

func TestLeasesAreReusedWithinLimits(t *testing.T) {
	var r recorder
	leases := new(Leases)
	sessions := []*Requests{r.requests(leases), r.requests(leases)}
	for i := range 2 * maxLeaseKeys {
		sessions[i%2].CreateLeased(t.Context(), []byte("/a"), nil, time.Hour)
	}
	sessions[0].CreateLeased(t.Context(), []byte("/a"), nil, 100*time.Second)
	if want := []int64{3660, 3660, 105}; !slices.Equal(r.ttls, want) {
		t.Errorf("requested leases of %v seconds, want %v", r.ttls, want)
	}
	if id := leases.take(100*time.Second, time.Now().Add(6*time.Second)); id != 0 {
		t.Errorf("lease %d is reused after 5 %% of its lifetime", id)
	}
}
