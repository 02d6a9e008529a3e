package kine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/kuberequest"
)

// session is one client. It builds every operation from the requests of kube-apiserver,
// because kine rejects all other transactions.
type session struct {
	*kuberequest.Requests

	store   *store
	client  *clientv3.Client
	kv      pb.KVClient
	guard   *driver.Guard
	release func() // gives up the client

	lastTick int64 // mod revision of the compaction key at the previous tick: see CompactHistory

	closing    sync.Once
	lifetime   context.Context // cancelled when the session ends
	leave      context.CancelFunc
	monitoring sync.WaitGroup
}

func (s *store) open(ctx context.Context, number int) (*session, error) {
	client, err := s.dial(ctx, number)
	if err != nil {
		return nil, err
	}
	opened := s.newHandle(client.Ctx(), client, func() {
		_ = client.Close() // the error only reports that the client is closed
	})
	endpoint := "" // gRPC does not reveal which of several endpoints it uses
	if len(s.setup.Endpoints) == 1 {
		endpoint = s.setup.Endpoints[0]
	}
	current := func() string { return endpoint }
	opened.monitoring.Go(func() { kuberequest.Monitor(opened.lifetime, client.ActiveConnection(), &s.Incidents, current) })
	return opened, nil
}

func (s *store) newHandle(parent context.Context, client *clientv3.Client, release func()) *session {
	conn := client.ActiveConnection()
	handle := &session{store: s, client: client, release: release, kv: pb.NewKVClient(conn), guard: driver.NewGuard(s.setup.Timeout, nil)}
	handle.lifetime, handle.leave = context.WithCancel(parent)
	handle.Requests = kuberequest.New(kuberequest.Config{
		KV: handle.kv, Lease: pb.NewLeaseClient(conn), Leases: &s.leases, Begin: handle.guard.Begin, End: handle.end,
	})
	return handle
}

// Share returns a handle that uses the session's connection.
func (s *session) Share() (driver.Session, error) {
	return s.store.newHandle(s.lifetime, s.client, func() {}), nil
}

func (s *session) Create(ctx context.Context, key, value []byte) error {
	_, err := s.CreateVersioned(ctx, key, value)
	return err
}

func (s *session) Get(ctx context.Context, key []byte) ([]byte, error) {
	value, _, err := s.Current(ctx, key)
	return value, err
}

// GetVersion returns the key's value, and its mod revision as the version.
func (s *session) GetVersion(ctx context.Context, key []byte) ([]byte, int64, error) {
	return s.Current(ctx, key)
}

func (s *session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (int64, error) {
	return s.Update(ctx, key, value, version)
}

func (s *session) Set(ctx context.Context, key, value []byte) error {
	return s.atCurrentVersion(ctx, key, func(version int64) (int64, error) { return s.Update(ctx, key, value, version) })
}

// Put updates the key, or creates it if it is absent. kine's own Put request is not atomic:
// it acknowledges a write that has lost a race.
func (s *session) Put(ctx context.Context, key, value []byte) error {
	for deadline := time.Now().Add(s.store.setup.Timeout); time.Now().Before(deadline); {
		if err := s.Set(ctx, key, value); !errors.Is(err, driver.ErrNotFound) {
			return err
		}
		if err := s.Create(ctx, key, value); !errors.Is(err, driver.ErrExists) {
			return err
		}
	}
	return driver.ErrTimeout
}

func (s *session) Delete(ctx context.Context, key []byte) error {
	return s.atCurrentVersion(ctx, key, func(version int64) (int64, error) { return s.DeleteVersion(ctx, key, version) })
}

// atCurrentVersion reads a key's version and makes a conditional write, as kube-apiserver
// does. A write that loses a race has no effect and returns the key's new version. The
// write is then retried with that version, until it succeeds or the timeout has passed.
func (s *session) atCurrentVersion(ctx context.Context, key []byte, write func(version int64) (int64, error)) error {
	deadline := time.Now().Add(s.store.setup.Timeout)
	_, version, err := s.Current(ctx, key)
	if err != nil {
		return err
	}
	for {
		version, err = write(version)
		if !errors.Is(err, driver.ErrConflict) {
			return err
		}
		if time.Now().After(deadline) {
			return driver.ErrTimeout
		}
	}
}

func (s *session) List(ctx context.Context, prefix []byte) ([]string, error) {
	found, err := s.keys(ctx, prefix, 0)
	if err != nil {
		return nil, err
	}
	keys := make([]string, 0, len(found))
	for _, kv := range found {
		keys = append(keys, string(kv.Key))
	}
	return keys, nil
}

// keys reads the first keys below prefix, without values. A limit of 0 means all keys.
func (s *session) keys(ctx context.Context, prefix []byte, limit int64) ([]*mvccpb.KeyValue, error) {
	resp, err := s.kv.Range(s.guard.Begin(ctx), &pb.RangeRequest{
		Key: prefix, RangeEnd: []byte(clientv3.GetPrefixRangeEnd(string(prefix))), KeysOnly: true, Limit: limit,
	})
	return resp.GetKvs(), s.end(err)
}

// Close ends the session.
func (s *session) Close() error {
	s.closing.Do(func() {
		s.leave()
		s.monitoring.Wait()
		s.guard.Release()
		s.release()
	})
	return nil
}

// end is called after every request and returns its error, classified.
func (s *session) end(err error) error {
	switch over := s.guard.End(); {
	case err == nil:
		return nil
	case errors.Is(over, driver.ErrTimeout):
		return over
	}
	return classify(err)
}

// noSpaceTexts are the out-of-space errors of SQLite, PostgreSQL, MySQL and etcd. kine passes
// on only their text.
var noSpaceTexts = []string{
	"database or disk is full",
	"No space left on device",
	"no space left on device",
	"SQLSTATE 53100",
	"Disk quota exceeded",
	"' is full",
	"database space exceeded",
}

func classify(err error) error {
	if text := err.Error(); slices.ContainsFunc(noSpaceTexts, func(full string) bool { return strings.Contains(text, full) }) {
		return driver.Classed(driver.Other, fmt.Errorf("%w: %w", driver.ErrNoSpace, rpctypes.Error(err)))
	}
	class := driver.Other
	switch status.Code(err) {
	case codes.Canceled:
		return context.Canceled
	case codes.Unavailable: // also kine's code for a failed SQL insert
		class = driver.Unavailable
	case codes.DeadlineExceeded:
		class = driver.Timeout
	}
	return driver.Classed(class, rpctypes.Error(err))
}
