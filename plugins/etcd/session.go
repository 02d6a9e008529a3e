package etcd

import (
	"context"
	"errors"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/kuberequest"
)

// session is one client. It calls the generated gRPC stubs instead of clientv3's wrappers.
// The requests are the same, but they are never retried, so each latency covers exactly
// one request, and the request structs can be reused.
type session struct {
	*kuberequest.Requests

	store      *store
	connection *connection
	release    func()           // gives up the connection; nil in a handle
	client     *clientv3.Client // copied from the field `connection`
	at         *dialer          // copied from the field `connection`
	kv         pb.KVClient
	guard      *driver.Guard
	moves      int64 // value of connection.moves when the current request began
	shared     bool  // a handle from Share, which owns neither the connection nor the lease
	kubernetes bool  // see UseKubernetesRequests

	get    pb.RangeRequest
	put    pb.PutRequest
	delete pb.DeleteRangeRequest
	txn    transaction

	lease     *lease
	sequences map[string]int64 // last known value of each prefix's sequence counter
	campaign  int64            // create revision of the last Campaign's key; 0 if unknown

	queues map[string]queueState // by prefix; empty until a write to a queue gets no answer

	closing    sync.Once
	lifetime   context.Context // cancelled when the session ends
	leave      context.CancelFunc
	monitoring sync.WaitGroup
}

// newHandle returns a session value with the state that concurrent requests cannot share.
func newHandle(s *store, c *connection) *session {
	opened := &session{
		store: s, connection: c, client: c.client, at: c.at, kv: pb.NewKVClient(c.client.ActiveConnection()),
		guard:     driver.NewGuard(s.setup.Timeout, nil),
		get:       pb.RangeRequest{Serializable: s.setup.Reads == driver.Sequential},
		sequences: map[string]int64{},
	}
	opened.txn.init()
	config := kuberequest.Config{
		KV: opened.kv, Lease: pb.NewLeaseClient(c.client.ActiveConnection()), Leases: &s.leases,
		Serializable: opened.get.Serializable, Begin: opened.begin, End: opened.end,
	}
	if s.setup.External {
		config.LeaseID = opened.recordLease
	}
	opened.Requests = kuberequest.New(config)
	return opened
}

func newSession(s *store, c *connection) *session {
	opened := newHandle(s, c)
	opened.lease = &lease{session: opened}
	opened.lifetime, opened.leave = context.WithCancel(context.Background())
	opened.monitoring.Go(func() { kuberequest.Monitor(opened.lifetime, c.client.ActiveConnection(), &s.Incidents, c.at.String) })
	return opened
}

// transaction is a reusable conditional put. It is allocated once per session.
type transaction struct {
	pb.TxnRequest
	condition pb.Compare
	revision  pb.Compare_CreateRevision
	modified  pb.Compare_ModRevision
	put       pb.PutRequest
	read      pb.RangeRequest
	otherwise []*pb.RequestOp
}

func (t *transaction) init() {
	t.Compare = []*pb.Compare{&t.condition}
	t.Success = []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: &t.put}}}
	t.read.KeysOnly = true
	t.otherwise = []*pb.RequestOp{{Request: &pb.RequestOp_RequestRange{RequestRange: &t.read}}}
}

// create sets the key and value to put if the condition holds. A lease of 0 means none.
func (t *transaction) create(key, value []byte, lease int64) {
	t.condition.Key = key
	t.put.Key, t.put.Value = key, value
	t.put.Lease, t.put.IgnoreLease = lease, false
	t.Failure = nil
}

// change prepares a put of an existing key, which keeps its lease.
func (t *transaction) change(key, value []byte) {
	t.create(key, value, 0)
	t.put.IgnoreLease = true
}

// ifAbsent and ifPresent compare the key's create revision, which is 0 if the key is
// absent.
func (t *transaction) ifAbsent() *pb.TxnRequest {
	t.condition.Target, t.condition.Result = pb.Compare_CREATE, pb.Compare_EQUAL
	t.condition.TargetUnion = &t.revision
	return &t.TxnRequest
}

func (t *transaction) ifPresent() *pb.TxnRequest {
	t.ifAbsent()
	t.condition.Result = pb.Compare_GREATER
	return &t.TxnRequest
}

func (t *transaction) ifModifiedAt(revision int64) *pb.TxnRequest {
	t.condition.Target, t.condition.Result = pb.Compare_MOD, pb.Compare_EQUAL
	t.modified.ModRevision = revision
	t.condition.TargetUnion = &t.modified
	t.read.Key = t.condition.Key
	t.Failure = t.otherwise
	return &t.TxnRequest
}

func (s *session) Create(ctx context.Context, key, value []byte) error {
	return s.create(ctx, key, value, 0)
}

func (s *session) create(ctx context.Context, key, value []byte, lease int64) error {
	s.txn.create(key, value, lease)
	resp, err := s.commit(ctx, s.txn.ifAbsent())
	if err == nil && !resp.Succeeded {
		return driver.ErrExists
	}
	return err
}

func (s *session) Set(ctx context.Context, key, value []byte) error {
	s.txn.change(key, value)
	resp, err := s.commit(ctx, s.txn.ifPresent())
	if err == nil && !resp.Succeeded {
		return driver.ErrNotFound
	}
	return err
}

func (s *session) Put(ctx context.Context, key, value []byte) error {
	s.put.Key, s.put.Value = key, value
	_, err := s.kv.Put(s.begin(ctx), &s.put)
	return s.end(err)
}

func (s *session) Get(ctx context.Context, key []byte) ([]byte, error) {
	value, _, err := s.GetVersion(ctx, key)
	return value, err
}

// GetVersion returns the key's value, and its mod revision as the version.
func (s *session) GetVersion(ctx context.Context, key []byte) ([]byte, int64, error) {
	if s.kubernetes {
		return s.Current(ctx, key)
	}
	s.get.Key = key
	resp, err := s.kv.Range(s.begin(ctx), &s.get)
	if err := s.end(err); err != nil {
		return nil, 0, err
	}
	if len(resp.Kvs) == 0 {
		return nil, 0, driver.ErrNotFound
	}
	return resp.Kvs[0].Value, resp.Kvs[0].ModRevision, nil
}

func (s *session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (int64, error) {
	s.txn.change(key, value)
	resp, err := s.commit(ctx, s.txn.ifModifiedAt(version))
	switch {
	case err != nil:
		return 0, err
	case resp.Succeeded:
		return resp.Header.Revision, nil
	case len(resp.Responses[0].GetResponseRange().Kvs) == 0:
		return 0, driver.ErrNotFound
	}
	return 0, driver.ErrConflict
}

// SetAll updates all keys in one transaction if they all exist. The keys keep their
// leases.
func (s *session) SetAll(ctx context.Context, keys, values [][]byte) error {
	request := &pb.TxnRequest{}
	for i, key := range keys {
		request.Compare = append(request.Compare, &pb.Compare{
			Key: key, Target: pb.Compare_CREATE, Result: pb.Compare_GREATER, TargetUnion: &pb.Compare_CreateRevision{},
		})
		put := &pb.PutRequest{Key: key, Value: values[i], IgnoreLease: true}
		request.Success = append(request.Success, &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: put}})
	}
	resp, err := s.commit(ctx, request)
	if err == nil && !resp.Succeeded {
		return driver.ErrNotFound
	}
	return err
}

func (s *session) Delete(ctx context.Context, key []byte) error {
	s.delete.Key = key
	resp, err := s.kv.DeleteRange(s.begin(ctx), &s.delete)
	if err := s.end(err); err != nil {
		return err
	}
	if resp.Deleted == 0 {
		return driver.ErrNotFound
	}
	return nil
}

func (s *session) List(ctx context.Context, prefix []byte) ([]string, error) {
	request := &pb.RangeRequest{
		Key: prefix, RangeEnd: []byte(clientv3.GetPrefixRangeEnd(string(prefix))),
		KeysOnly: true, Serializable: s.get.Serializable,
	}
	resp, err := s.kv.Range(s.begin(ctx), request)
	if err := s.end(err); err != nil {
		return nil, err
	}
	keys := make([]string, 0, len(resp.Kvs))
	for _, kv := range resp.Kvs {
		keys = append(keys, string(kv.Key))
	}
	return keys, nil
}

// Sync makes a linearizable read of an absent key, which returns once the session's node
// has applied all previously committed writes.
func (s *session) Sync(ctx context.Context) error {
	_, err := s.kv.Range(s.begin(ctx), &pb.RangeRequest{Key: s.store.probeKey(), CountOnly: true})
	return s.end(err)
}

// Close ends the session and revokes its lease, which deletes its ephemeral keys.
func (s *session) Close() error { return s.disconnect(s.lease.revoke) }

// Abandon ends the session without revoking its lease, which is left to expire.
func (s *session) Abandon() error {
	return s.disconnect(func() error {
		s.store.abandoned.add(s.lease.leave())
		return nil
	})
}

// disconnect calls releaseLease and closes the session. Later calls do nothing.
func (s *session) disconnect(releaseLease func() error) error {
	var err error
	s.closing.Do(func() {
		defer s.guard.Release()
		if s.shared {
			s.leave()
			return
		}
		err = releaseLease()
		s.leave()
		s.monitoring.Wait()
		s.release()
	})
	return err
}

func (s *session) commit(ctx context.Context, request *pb.TxnRequest) (*pb.TxnResponse, error) {
	resp, err := s.kv.Txn(s.begin(ctx), request)
	return resp, s.end(err)
}

// begin is called before every request, and returns its context.
func (s *session) begin(ctx context.Context) context.Context {
	s.moves = s.connection.moves.Load()
	return s.guard.Begin(ctx)
}

// end is called after every request and returns its error, classified. After a timeout,
// the session switches to the next endpoint.
func (s *session) end(err error) error {
	over := s.guard.End()
	switch {
	case err == nil:
		return nil
	case errors.Is(over, driver.ErrTimeout):
		err = over
	default:
		err = classify(err)
	}
	if driver.Classify(err) == driver.Timeout {
		s.connection.move(s.moves)
	}
	return err
}
