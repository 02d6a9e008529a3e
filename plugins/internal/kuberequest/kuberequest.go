// Package kuberequest sends the same requests as kube-apiserver to a server with etcd's API.
// The requests must have exactly the same structure as in
// go.etcd.io/etcd/client/v3/kubernetes, because kine recognises transactions by their
// structure. The package does not link an etcd server.
package kuberequest

import (
	"context"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
)

// Requests implements driver.RangeReader, driver.VersionedWriter and driver.LeasedCreator
// for the session that embeds it. Versions are mod revisions. It reuses its request
// structs, so only one goroutine may use it at a time.
type Requests struct {
	config Config

	txn      pb.TxnRequest
	compare  pb.Compare
	modified pb.Compare_ModRevision
	put      pb.PutRequest
	delete   pb.DeleteRangeRequest
	read     pb.RangeRequest // the else branch
	get      pb.RangeRequest

	puts, deletes, reads []*pb.RequestOp

	compactVersion  int64 // last known version of the compaction key
	compactRevision int64 // the store's revision at the previous tick
}

// Config connects Requests to a session.
type Config struct {
	KV     pb.KVClient
	Lease  pb.LeaseClient
	Leases *Leases // shared by the sessions of a store
	// LeaseID chooses the ID of a new lease for a key. If it is nil, the server chooses.
	LeaseID func(ctx context.Context, key []byte) (int64, error)
	// Serializable lets Current and Range read without a quorum, which kube-apiserver never does.
	Serializable bool
	// Begin returns the context of a request, and End classifies its error.
	Begin func(context.Context) context.Context
	End   func(error) error
}

// New returns the requests of one session.
func New(config Config) *Requests {
	r := &Requests{config: config}
	r.compare.Target = pb.Compare_MOD
	r.compare.Result = pb.Compare_EQUAL
	r.compare.TargetUnion = &r.modified
	r.txn.Compare = []*pb.Compare{&r.compare}
	r.puts = []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: &r.put}}}
	r.deletes = []*pb.RequestOp{{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: &r.delete}}}
	r.reads = []*pb.RequestOp{{Request: &pb.RequestOp_RequestRange{RequestRange: &r.read}}}
	r.get.Limit, r.get.Serializable = 1, config.Serializable
	return r
}

// Current reads a key's value and version with a range of limit 1.
func (r *Requests) Current(ctx context.Context, key []byte) ([]byte, int64, error) {
	r.get.Key = key
	resp, err := r.config.KV.Range(r.config.Begin(ctx), &r.get)
	if err := r.config.End(err); err != nil {
		return nil, 0, err
	}
	if len(resp.Kvs) == 0 {
		return nil, 0, driver.ErrNotFound
	}
	return resp.Kvs[0].Value, resp.Kvs[0].ModRevision, nil
}

// Range reads a range page by page, all at the revision of the first page. It fails if
// that revision is compacted meanwhile.
func (r *Requests) Range(ctx context.Context, prefix []byte, limit, pageSize int, visit func(key, value []byte)) (count int, err error) {
	request := &pb.RangeRequest{
		Key: prefix, RangeEnd: []byte(clientv3.GetPrefixRangeEnd(string(prefix))), Serializable: r.config.Serializable,
	}
	for {
		request.Limit = int64(pageSize)
		if left := limit - count; limit > 0 && (pageSize == 0 || left < pageSize) { // the last page is limited to the keys still wanted
			request.Limit = int64(left)
		}
		page, err := r.config.KV.Range(r.config.Begin(ctx), request)
		if err := r.config.End(err); err != nil {
			return count, err
		}
		count += len(page.Kvs)
		if visit != nil {
			for _, kv := range page.Kvs {
				visit(kv.Key, kv.Value)
			}
		}
		if !page.More || len(page.Kvs) == 0 || limit > 0 && count >= limit {
			return count, nil
		}
		if request.Revision == 0 {
			request.Revision = page.Header.Revision
		}
		request.Key = slices.Concat(page.Kvs[len(page.Kvs)-1].Key, []byte{0}) // the first possible key after this page
	}
}

// CreateVersioned puts the key if its mod revision is 0. There is no else branch.
func (r *Requests) CreateVersioned(ctx context.Context, key, value []byte) (int64, error) {
	return r.create(ctx, key, value, 0)
}

func (r *Requests) create(ctx context.Context, key, value []byte, lease int64) (int64, error) {
	r.put.Key = key
	r.put.Value = value
	r.put.Lease = lease
	resp, err := r.commit(ctx, key, 0, r.puts, nil)
	switch {
	case err != nil:
		return 0, err
	case !resp.Succeeded:
		return 0, driver.ErrExists
	}
	return resp.Header.Revision, nil
}

// Update puts the key if it has the given mod revision, and otherwise reads it. The put
// detaches the key from its lease.
func (r *Requests) Update(ctx context.Context, key, value []byte, version int64) (int64, error) {
	r.put.Key = key
	r.put.Value = value
	r.put.Lease = 0
	return r.change(ctx, key, version, r.puts)
}

// DeleteVersion deletes the key if it has the given mod revision, and otherwise reads it.
func (r *Requests) DeleteVersion(ctx context.Context, key []byte, version int64) (int64, error) {
	r.delete.Key = key
	current, err := r.change(ctx, key, version, r.deletes)
	if err != nil {
		return current, err
	}
	return 0, nil
}

func (r *Requests) change(ctx context.Context, key []byte, version int64, then []*pb.RequestOp) (int64, error) {
	if version <= 0 { // a comparison with 0 would hold for an absent key
		_, current, err := r.Current(ctx, key)
		if err != nil {
			return 0, err
		}
		return current, driver.ErrConflict
	}
	r.read.Key = key
	resp, err := r.commit(ctx, key, version, then, r.reads)
	if err != nil {
		return 0, err
	}
	if resp.Succeeded {
		return resp.Header.Revision, nil
	}
	if kv := found(resp); kv != nil {
		return kv.ModRevision, driver.ErrConflict
	}
	return 0, driver.ErrNotFound
}

func (r *Requests) commit(ctx context.Context, key []byte, version int64, then, otherwise []*pb.RequestOp) (*pb.TxnResponse, error) {
	r.compare.Key, r.modified.ModRevision = key, version
	r.txn.Success, r.txn.Failure = then, otherwise
	resp, err := r.config.KV.Txn(r.config.Begin(ctx), &r.txn)
	return resp, r.config.End(err)
}

// found returns the key that a transaction's else branch has read, or nil.
func found(resp *pb.TxnResponse) *mvccpb.KeyValue {
	if len(resp.Responses) == 0 || len(resp.Responses[0].GetResponseRange().GetKvs()) == 0 {
		return nil
	}
	return resp.Responses[0].GetResponseRange().Kvs[0]
}
