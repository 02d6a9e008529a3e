package etcd

import (
	"context"
	"errors"
	"path"
	"strconv"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/benchctl/benchctl/core/driver"
)

// cleanBatchSize limits the keys deleted per request, because a delete blocks all other
// writes on the servers.
const cleanBatchSize = 5000

// leaseDirectory is the directory below the root in which runs on an external cluster record
// the leases that no session owns, as RUN/ID.
const leaseDirectory = "/:lease"

// recordLease chooses the ID of a new lease for a key, and records it in the cluster before
// the lease is requested. Clean therefore finds the lease from another process, without the
// permission to list leases, and even if the lease has no keys.
func (s *session) recordLease(ctx context.Context, key []byte) (int64, error) {
	root, id := s.store.setup.Root(), newLeaseID()
	run, _, _ := strings.Cut(strings.TrimPrefix(string(key), root+"/"), "/")
	record := root + leaseDirectory + "/" + run + "/" + strconv.FormatInt(id, 16)
	_, err := s.kv.Put(s.begin(ctx), &pb.PutRequest{Key: []byte(record)})
	return id, s.end(err)
}

// recordedLease returns the ID in a key that recordLease wrote.
func recordedLease(record []byte) (id int64, ok bool) {
	id, err := strconv.ParseInt(path.Base(string(record)), 16, 64)
	return id, err == nil
}

// Clean deletes the keys below prefix and their sequence counters, and revokes the leases
// that were recorded for them.
func (s *store) Clean(ctx context.Context, prefix []byte) error {
	client, err := s.connect(ctx, 0)
	if err != nil {
		return s.explain(err)
	}
	defer client.Close()
	conn := client.ActiveConnection()
	c := cleaner{store: s, kv: pb.NewKVClient(conn), leases: pb.NewLeaseClient(conn)}
	for _, first := range []string{string(prefix), s.counter(prefix)} {
		if err := c.empty(ctx, first, nil); err != nil {
			return err
		}
	}
	return c.empty(ctx, s.setup.Root()+leaseDirectory+strings.TrimPrefix(string(prefix), s.setup.Root()), c.revoke)
}

type cleaner struct {
	store  *store
	kv     pb.KVClient
	leases pb.LeaseClient
}

// empty deletes the keys below prefix in batches. Unless `before` is nil, it is called for
// each key first.
func (c cleaner) empty(ctx context.Context, prefix string, before func(context.Context, []byte) error) error {
	first, end := []byte(prefix), []byte(clientv3.GetPrefixRangeEnd(prefix))
	for {
		found, err := cleanRequest(ctx, c.store, c.kv.Range, &pb.RangeRequest{Key: first, RangeEnd: end, KeysOnly: true, Limit: cleanBatchSize})
		if err != nil || len(found.Kvs) == 0 {
			return err
		}
		for i := 0; before != nil && i < len(found.Kvs); i++ {
			if err := before(ctx, found.Kvs[i].Key); err != nil {
				return err
			}
		}
		last := string(found.Kvs[len(found.Kvs)-1].Key)
		if _, err := cleanRequest(ctx, c.store, c.kv.DeleteRange, &pb.DeleteRangeRequest{Key: first, RangeEnd: []byte(last + "\x00")}); err != nil {
			return err
		}
		driver.ReportProgress(ctx)
	}
}

// revoke revokes a recorded lease, unless it has expired or was never granted.
func (c cleaner) revoke(ctx context.Context, record []byte) error {
	id, ok := recordedLease(record)
	if !ok {
		return nil
	}
	_, err := cleanRequest(ctx, c.store, c.leases.LeaseRevoke, &pb.LeaseRevokeRequest{ID: id})
	if err != nil && !errors.Is(err, rpctypes.ErrLeaseNotFound) {
		return err
	}
	driver.ReportProgress(ctx)
	return nil
}

// cleanRequest sends a request with a timeout that allows for a busy server. It waits for a
// connection, because a fault may just have restarted the server.
func cleanRequest[Request, Response any](
	ctx context.Context,
	s *store,
	send func(context.Context, Request, ...grpc.CallOption) (Response, error),
	request Request,
) (Response, error) {
	ctx, cancel := context.WithTimeout(ctx, max(s.setup.Timeout, driver.AskWithin))
	defer cancel()
	response, err := send(ctx, request, grpc.WaitForReady(true))
	switch {
	case err == nil:
		return response, nil
	case needsUser(err):
		return response, s.explain(err)
	}
	return response, classify(err)
}
