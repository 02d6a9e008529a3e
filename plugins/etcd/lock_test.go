package etcd

import (
	"context"
	"errors"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/client/v3/concurrency"
	"google.golang.org/grpc"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestNativeLockAndElection(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	t.Parallel()
	setup := drivertest.Deploy(t, Driver(), driver.Setup{Timeout: time.Minute, Options: map[string]string{"sync": "false", "session-timeout": "60s"}}).Setup
	sessions := openAll(t, setup, 2)
	s, other := sessions[0], sessions[1]
	proposals := func() uint64 {
		status, err := s.client.Status(t.Context(), s.client.Endpoints()[0])
		if err != nil {
			t.Fatal(err)
		}
		return status.RaftIndex
	}

	const threads, each = 8, 5
	for _, op := range []sample.Op{sample.OpLock, sample.OpElection} {
		for _, native := range []bool{true, false} {
			before := proposals()
			o := run(t, setup, "/benchctl/"+op.String(), threads, 1, load.Phase{Name: "contend", Mix: only(op), Ops: each, Native: native})
			perLock := float64(proposals()-before-2*threads) / (threads * each) // excludes the proposals that grant and revoke leases
			t.Logf("%s, native %v: %.2f proposals each", op, native, perLock)
			// The generic recipe needs more proposals, partly because its threads start
			// with the same counter value.
			if native != (perLock < 2.1) || perLock < 2 {
				t.Errorf("%s, native %v: %.2f proposals each", op, native, perLock)
			}
			if checked := o.verdicts["mutual-exclusion"].Checked; native && checked != threads*each {
				t.Errorf("%s: mutual exclusion was verified for %d acquisitions", op, checked)
			}
		}
	}

	t.Run("excludes other contenders", func(t *testing.T) {
		prefix := []byte("/l/")
		first, err := s.Lock(t.Context(), prefix)
		if err != nil {
			t.Fatal(err)
		}
		library, err := concurrency.NewSession(other.client)
		if err != nil {
			t.Fatal(err)
		}
		defer library.Close()
		if err := concurrency.NewMutex(library, "/l").TryLock(t.Context()); !errors.Is(err, concurrency.ErrLocked) {
			t.Errorf("clientv3's Mutex: %v, want it to find the lock held", err)
		}
		for name, acquire := range map[string]func(context.Context, []byte) (int64, error){"lock": other.Lock, "campaign": other.Campaign} {
			brief, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
			if _, err := acquire(brief, prefix); err == nil {
				t.Errorf("%s succeeded while another session held the lock", name)
			}
			cancel()
		}
		if err := s.Unlock(t.Context(), prefix); err != nil {
			t.Fatal(err)
		}
		if second, err := other.Lock(t.Context(), prefix); err != nil || second <= first {
			t.Errorf("after the release: token %d after %d, %v", second, first, err)
		}
		if err := s.Unlock(t.Context(), prefix); !errors.Is(err, driver.ErrNotFound) {
			t.Errorf("a second release: %v", err)
		}
	})
}

// A node that was paused may execute a request long after the session has given up on it.
func TestLateWritesDoNotAffectALock(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	setup := drivertest.Deploy(t, Driver(), driver.Setup{Timeout: time.Minute, Options: map[string]string{"sync": "false", "session-timeout": "60s"}}).Setup
	sessions := openAll(t, setup, 2)
	s, other := sessions[0], sessions[1]
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	prefix := []byte("/l/")
	delayed := &delayingKV{KVClient: s.kv}
	s.kv = delayed
	if _, err := s.Lock(ctx, prefix); !errors.Is(err, driver.ErrUnavailable) {
		t.Fatalf("the delayed Lock: %v", err)
	}
	if err := s.Unlock(ctx, prefix); !errors.Is(err, driver.ErrUnavailable) {
		t.Fatalf("the delayed Unlock: %v", err)
	}
	s.kv = delayed.KVClient
	if err := s.Unlock(ctx, prefix); !errors.Is(err, driver.ErrNotFound) {
		t.Fatalf("the repeated Unlock: %v", err)
	}

	must(other.kv.Txn(ctx, delayed.put))
	must(other.Lock(ctx, prefix))
	must(nil, other.Unlock(ctx, prefix))

	must(s.Lock(ctx, prefix))
	must(other.kv.DeleteRange(ctx, delayed.delete))
	must(nil, s.Unlock(ctx, prefix))
}

// delayingKV keeps writes instead of sending them.
type delayingKV struct {
	pb.KVClient
	put    *pb.TxnRequest
	delete *pb.DeleteRangeRequest
}

func (d *delayingKV) Txn(_ context.Context, r *pb.TxnRequest, _ ...grpc.CallOption) (*pb.TxnResponse, error) {
	d.put = r
	return nil, rpctypes.ErrGRPCNoLeader
}

func (d *delayingKV) DeleteRange(_ context.Context, r *pb.DeleteRangeRequest, _ ...grpc.CallOption) (*pb.DeleteRangeResponse, error) {
	d.delete = &pb.DeleteRangeRequest{Key: r.Key}
	return nil, rpctypes.ErrGRPCNoLeader
}
